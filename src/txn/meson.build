# SPDX-License-Identifier: LGPL-2.1-or-later
# May use basic. No bus, no network.
txn_sources = files(
  'file-change.c', 'snapshot.c', 'replace-files.c', 'snapshot-diff.c', 'tree.c', 'undo-preview.c',
  'txn.c', 'txn-log.c', 'txn-progress.c')
if get_option('failpoints')
  txn_sources += files('txn-failpoints.c')
endif
txn_lib = static_library('txn', txn_sources,
  include_directories : src_inc,
  dependencies : [basic, libcrypto, jansson])
txn = declare_dependency(link_with : txn_lib, dependencies : basic)
