# SPDX-License-Identifier: LGPL-2.1-or-later
# The Deephaven installer, and what a job reports about Deephaven's processes and installation.
installer_sources = files(
  'cnf-members.c',
  'every-node.c',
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
  'program-end.c',
  'run-installer.c',
  'run-script.c',
  'runs.c',
  'state.c',
  'undo-cnf.c',
)
installer = declare_dependency(
  link_with : static_library('installer', installer_sources, c_args : path_args, dependencies : engine),
  dependencies : engine)
