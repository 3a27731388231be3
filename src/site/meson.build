# SPDX-License-Identifier: LGPL-2.1-or-later
# The Deephaven installation as a job reaches it: the installer's directory, its programs and its ssh logins.
site_sources = files(
  'cnf-status.c',
  'effects.c',
  'folder.c',
  'installer-ssh.c',
  'job-site.c',
  'member-query.c',
  'node-queries.c',
  'node-replies.c',
  'old-node.c',
  'program-end.c',
  'program.c',
  'state.c',
)
site = declare_dependency(
  link_with : static_library('site', site_sources, c_args : path_args, dependencies : engine),
  dependencies : engine)
