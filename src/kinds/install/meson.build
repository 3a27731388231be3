# SPDX-License-Identifier: LGPL-2.1-or-later
kind_traits += files('traits.c')
kind_sources += files(
  'cnf-members.c',
  'examination.c',
  'folder.c',
  'install-steps.c',
  'installer-ssh.c',
  'may-run.c',
  'members.c',
  'node-queries.c',
  'node-replies.c',
  'obstacles.c',
  'old-node.c',
  'outcome.c',
  'plan.c',
  'processes.c',
  'program-end.c',
  'run-installer.c',
  'run-script.c',
  'runs.c',
  'state.c',
  'undo-cnf.c',
)
