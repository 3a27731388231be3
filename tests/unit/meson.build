# SPDX-License-Identifier: LGPL-2.1-or-later
cmocka = dependency('cmocka', required : get_option('tests'))
libssl = dependency('libssl', required : get_option('tests'))
if not cmocka.found() or not libssl.found()
  message('no unit tests: they need cmocka (contrib/install-deps check)')
else
  # test-NAME.c tests src/*/NAME.c: NAME : [what else it is compiled of, what it is linked with].
  unit_tests = {
    'authorities' : [[], disk],
    'calendar' : [['../../src/cli/verbs/calendar.c'], basic],
    'cluster-cnf' : [[], disk],
    'config' : [[], basic],
    'config-settings' : [[], disk],
    'config-yaml' : [[], disk],
    'config-yaml-edit' : [[], disk],
    'data-directory' : [[], disk],
    'data-place' : [[], disk],
    'doctor' : [[], jobs],
    'etcd-client' : [['etcd-node.c'], etcd],
    'etcd-endpoint' : [[], etcd],
    'fs' : [[], basic],
    'grpc' : [['fake-grpc-server.c'], [etcd, libssl]],
    'host-connection' : [[], [remote, declare_dependency(link_args : '-Wl,--wrap=sd_bus_start')]],
    'host-history' : [[], txn],
    'installer' : [[], disk],
    'installer-output' : [[], disk],
    'job-steps' : [['../../src/dhetcdd/job-steps.c'], basic],
    'known-hosts' : [[], remote],
    'live' : [['../../src/cli/live.c', '../../src/cli/table.c', '../../src/cli/output.c', '../../src/cli/pager.c'], basic],
    'metrics' : [['../../src/dhetcdd/job.c', '../../src/dhetcdd/job-queue.c', '../../src/dhetcdd/metrics.c'], txn],
    'package' : [[], disk],
    'pager' : [['../../src/cli/pager.c'], basic],
    'plan' : [[], jobs],
    'polkit' : [[], bus],
    'preflight-host' : [[], jobs],
    'queue' : [['../../src/dhetcdd/job.c', '../../src/dhetcdd/job-queue.c'], txn],
    'report' : [['../../src/cli/job-text.c', '../../src/cli/report/report.c', '../../src/cli/report/report-gaps.c',
      '../../src/cli/report/report-svg.c', '../../src/cli/table.c',
      '../../src/cli/output.c', '../../src/cli/pager.c'], basic],
    'record-format' : [[], [txn, disk]],
    'rescue-snapshot' : [[], jobs],
    'schedule' : [[], disk],
    'snapshot' : [['snapshot-fixture.c'], txn],
    'snapshot-damage' : [['snapshot-fixture.c'], txn],
    'snapshot-diff' : [['snapshot-fixture.c'], txn],
    'snapshot-mounts' : [['snapshot-fixture.c'], txn],
    'ssh-command' : [[], remote],
    'string-util' : [[], basic],
    'table' : [['../../src/cli/table.c', '../../src/cli/output.c', '../../src/cli/pager.c'], basic],
    'text-diff' : [[], basic],
    'untrusted-path' : [[], disk],
    'txn' : [['txn-world.c'], txn],
    'txn-back' : [['txn-world.c'], txn],
    'txn-log' : [[], txn],
    'unit-run' : [[], [bus, dependency('threads')]],
    'unpacked' : [[], disk],
  }
  foreach name, parts : unit_tests
    test(name,
      executable('test-' + name, 'test-@0@.c'.format(name), parts[0],
        c_args : '-DSOURCE_DIR="@0@"'.format(meson.project_source_root()),
        include_directories : src_inc,
        dependencies : [parts[1], cmocka]),
      suite : 'unit', timeout : 300)
  endforeach
endif
