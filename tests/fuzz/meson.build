# SPDX-License-Identifier: LGPL-2.1-or-later
# See README.md. fuzz-NAME.c: NAME : [what else it is compiled of, what it is linked with, how].
if get_option('fuzz')
  if not cc.links('''
      #include <stddef.h>
      int LLVMFuzzerTestOneInput(const unsigned char *data, size_t size);
      int LLVMFuzzerTestOneInput(const unsigned char *data, size_t size) { return data[0] && size; }''',
      args : '-fsanitize=fuzzer', name : 'clang has libFuzzer')
    error('the fuzz targets need clang and its libFuzzer: contrib/install-deps check, then CC=clang meson setup …')
  endif
  fuzz_targets = {
    'backup' : [[], disk, []],
    'cluster-cnf' : [[], disk, []],
    'config-yaml' : [[], disk, []],
    'database-index' : [[], disk, []],
    'endpoints' : [[], disk, []],
    'etcd' : [[], etcd, ['-Wl,--wrap=grpc_channel_transfer', '-Wl,--wrap=now_boot']],
    'history' : [[], disk, []],
    'wal-head' : [[], disk, []],
    'etcd-log' : [[], etcd, []],
    'installer-output' : [[], disk, []],
    'job' : [['../../src/dhetcdd/job.c'], kinds, []],
    'known-hosts' : [[], remote, []],
    'login-keys' : [[], disk, []],
    'last-words' : [[], remote, []],
    'listen-urls' : [[], basic, []],
    'log' : [['../../src/dhetcdd/job-steps.c'], [txn, protocol], []],
    'monit-output' : [[], hooks, []],
    'node-replies' : [['../../src/site/node-replies.c'], protocol, []],
    'package' : [[], disk, []],
    'port-test' : [[], hooks, []],
    'sshd' : [[], disk, []],
    'survey' : [[], inspect, []],
  }
  fuzz_all = []
  foreach name, parts : fuzz_targets
    fuzz_all += executable('fuzz-' + name, 'fuzz-@0@.c'.format(name), 'fuzz.c', parts[0],
      include_directories : src_inc,
      link_args : ['-fsanitize=fuzzer', parts[2]],
      dependencies : parts[1])
  endforeach
  alias_target('fuzz', fuzz_all)
endif
