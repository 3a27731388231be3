# SPDX-License-Identifier: LGPL-2.1-or-later
basic_sources = files(
  'advice.c',
  'alloc.c',
  'certificates.c',
  'config-lists.c',
  'config-values.c',
  'config.c',
  'digest.c',
  'env-file.c',
  'error-draft.c',
  'error-read.c',
  'error.c',
  'event.c',
  'firewall.c',
  'fs.c',
  'json-file.c',
  'listen-urls.c',
  'node-name.c',
  'pool.c',
  'problem.c',
  'process.c',
  'record-array.c',
  'record.c',
  'remote-error.c',
  'replaceable.c',
  'service-account.c',
  'string-util.c',
  'tcp-table.c',
  'text-diff.c',
  'threads.c',
  'time-of-day.c',
  'untrusted-path.c',
  'xattr.c',
)
if get_option('failpoints')
  basic_sources += files('failpoint.c')
endif
basic = declare_dependency(
  link_with : static_library('basic', basic_sources,
    include_directories : src_inc,
    dependencies : [libsystemd, libcrypto, jansson, inih, dependency('threads')]),
  include_directories : src_inc,
  dependencies : [libsystemd, libcrypto, jansson, inih, dependency('threads')])
