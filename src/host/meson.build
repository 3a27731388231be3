# SPDX-License-Identifier: LGPL-2.1-or-later
# dhetcd-host: what a host does to itself. Each method is a function NAME_run(), mostly in a file of its own. May use basic,
# bus, disk, deephaven, and of txn the snapshots.
host_request = declare_dependency(
  link_with : static_library('host-request', 'request.c',
    include_directories : src_inc,
    dependencies : [basic, bus]))
executable('dhetcd-host',
  'command.c', 'dhetcd-host.c', 'edit-config.c', 'method.c', 'places.c', 'stage.c', 'stop.c', 'unit-files.c',
  'clients/client-edit.c', 'clients/client-folder.c', 'clients/client-future.c', 'clients/client-keep.c',
  'clients/member-trust.c',
  'maintain/defrag-copy.c', 'maintain/defrag.c', 'maintain/key-pair.c', 'maintain/renew-prepare.c',
  'maintain/renew-retire.c', 'maintain/renew.c',
  'methods/admin-user.c', 'methods/configure.c', 'methods/describe.c', 'methods/enable.c', 'methods/examine.c',
  'methods/generate.c', 'methods/manage-unit.c', 'methods/own-data.c', 'methods/prepare-data.c',
  'methods/script-output.c', 'methods/set-timer.c', 'methods/take-snapshot.c',
  'methods/undo.c', 'methods/unpack.c',
  'reach/survey-again.c', 'reach/survey.c', 'reach/try-connect.c',
  'scripts/data-folders.c', 'scripts/elsewhere.c',
  'scripts/script-failure.c', 'scripts/script.c', 'scripts/transfer-watch.c',
  'restore/block.c', 'restore/restore-clients.c', 'restore/restore-data.c',
  'settings/adopt-settings.c', 'settings/read-settings.c',
  'unit/run-unit.c', 'unit/standby.c', 'unit/writable.c',
  c_args : '-DDHETCD_LIBEXEC_DIR="@0@"'.format(libexec),
  include_directories : src_inc,
  dependencies : [basic, bus, disk, txn, host_request, host_requests],
  install : true,
  install_dir : libexec)
install_data('methods/read-users', install_dir : libexec, install_mode : 'rwxr-xr-x')
