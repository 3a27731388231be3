# SPDX-License-Identifier: LGPL-2.1-or-later
# dhetcd-setup: what "dhetcd setup" and the packages' scripts do on one host, as root and outside of dhetcdd.
executable('dhetcd-setup',
  'action.c', 'authorize.c', 'configure.c', 'connections.c', 'dhetcd-setup.c', 'earlier-login.c', 'identify.c',
  'removal.c', 'revoke.c', 'site-text.c', 'survey.c', 'try-peers.c',
  c_args : '-DDHETCD_DATA_DIR="@0@"'.format(prefix / get_option('datadir') / 'dhetcd'),
  dependencies : [remote, disk],
  install : true,
  install_dir : libexec)
