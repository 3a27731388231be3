# SPDX-License-Identifier: LGPL-2.1-or-later
# dhetcd-host: what a host does to itself. Each method is a function NAME_run(), mostly in a file of its own. May use basic,
# bus, disk, vendor, and of txn the snapshots.
host_request = declare_dependency(
  link_with : static_library('host-request', 'request.c',
    include_directories : src_inc,
    dependencies : [basic, bus]))
executable('dhetcd-host',
  'admin-user.c', 'chown-data.c', 'command.c', 'configure.c', 'data.c', 'describe.c', 'dhetcd-host.c',
  'edit-config.c', 'enable.c', 'examine.c', 'generate.c', 'manage-unit.c', 'method.c', 'places.c', 'proxy.c', 'run-unit.c',
  'script-output.c', 'script.c', 'set-timer.c', 'stage.c', 'stop.c', 'take-snapshot.c', 'try-connect.c', 'undo.c',
  'unit-files.c', 'unpack.c',
  c_args : '-DDHETCD_LIBEXEC_DIR="@0@"'.format(libexec),
  include_directories : src_inc,
  dependencies : [basic, bus, disk, txn, host_request],
  install : true,
  install_dir : libexec)
