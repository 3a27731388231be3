# SPDX-License-Identifier: LGPL-2.1-or-later
# dhetcd-monitor: turns findings and failed units into notifications and metrics.
executable('dhetcd-monitor', 'dhetcd-monitor.c', 'doctor-metrics.c', 'finding-news.c', 'notification-text.c',
  'overdue.c',
  dependencies : [traits, remote, guidance],
  install : true,
  install_dir : libexec)
