# SPDX-License-Identifier: LGPL-2.1-or-later
basic_sources = files(
  'config.c', 'error.c', 'event.c', 'job-kind.c', 'names/node-name.c',
  'process.c', 'string-util.c', 'text-diff.c', 'time-of-day.c',
  'files/digest.c', 'files/fs.c', 'files/json-file.c', 'files/replaceable.c', 'files/untrusted-path.c', 'files/xattr.c',
  'files/unix-socket.c', 'tls/certificates.c')
if get_option('failpoints')
  basic_sources += files('failpoint.c')
endif
basic = declare_dependency(
  link_with : static_library('basic', basic_sources,
    include_directories : src_inc,
    dependencies : [libsystemd, libcrypto, jansson, inih]),
  include_directories : src_inc,
  dependencies : [libsystemd, libcrypto, jansson, inih])
