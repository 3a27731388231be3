# SPDX-License-Identifier: LGPL-2.1-or-later
executable('dhetcd',
  'client.c', 'dhetcd.c', 'follow.c', 'job-text.c', 'journal-follow.c', 'live.c', 'offers.c', 'options.c', 'output.c',
  'nodes/node-names.c', 'pager.c', 'password-agent.c', 'nodes/rehearsal.c', 'table.c', 'v0/v0.c',
  'report/report-gaps.c', 'report/report-svg.c', 'report/report-tolerance.c', 'report/report.c',
  'verbs/backup/backup-export.c', 'verbs/backup/backup-request.c', 'verbs/backup/verb-backup.c',
  'verbs/backup/verb-restore.c',
  'verbs/calendar.c', 'verbs/verb-cancel.c', 'verbs/verb-cluster.c', 'verbs/verb-cnf.c',
  'verbs/verb-config.c', 'verbs/verb-doctor.c', 'verbs/verb-list.c', 'verbs/verb-plan.c', 'verbs/verb-report.c',
  'verbs/verb-schedule.c', 'verbs/verb-show.c', 'verbs/verb-start.c', 'verbs/verb-trust.c',
  include_directories : src_inc,
  dependencies : [basic, remote, disk, libsystemd, jansson],
  install : true)
