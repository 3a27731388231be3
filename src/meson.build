# SPDX-License-Identifier: LGPL-2.1-or-later
path_args = ['-DDHETCD_BIN_DIR="@0@"'.format(prefix / get_option('bindir')), '-DDHETCD_LIBEXEC_DIR="@0@"'.format(libexec)]

protoc = [find_program('protoc-c', 'protoc'), '--c_out=@OUTDIR@', '--proto_path=@CURRENT_SOURCE_DIR@', '@INPUT@']

# A folder may use only those before it.
subdir('basic')
subdir('protocol')
subdir('txn')
subdir('deephaven')
subdir('disk')
subdir('guidance')
subdir('systemd')
subdir('remote')
subdir('etcd')
subdir('inspect')
subdir('engine')
subdir('site')
subdir('services')
subdir('installer')
subdir('hooks')
subdir('kinds')
subdir('host')
subdir('survey')
subdir('worker')
subdir('dhetcdd')
subdir('monitor')
subdir('setup')
subdir('cli')
