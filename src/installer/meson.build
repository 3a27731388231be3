# SPDX-License-Identifier: LGPL-2.1-or-later
# Checks and runs the Deephaven installer.
installer_sources = files(
  'cnf-members.c',
  'examination.c',
  'install-steps.c',
  'leftovers.c',
  'master-install.c',
  'members.c',
  'obstacles.c',
  'outcome.c',
  'pending.c',
  'program-watch.c',
  'repetition.c',
  'run-count.c',
  'service-baseline.c',
  'start-rules.c',
  'undo-cnf.c',
)
installer = declare_dependency(
  link_with : static_library('installer', installer_sources, c_args : path_args, dependencies : services),
  dependencies : services)
