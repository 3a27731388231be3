# SPDX-License-Identifier: LGPL-2.1-or-later
dhetcd_worker = executable('dhetcd-worker', 'dhetcd-worker.c', 'election.c', 'prove.c', 'terminal.c', dialog_sources,
  dependencies : kinds,
  install : true,
  install_dir : libexec)
