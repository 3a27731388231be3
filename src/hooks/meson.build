# SPDX-License-Identifier: LGPL-2.1-or-later
# What every job does about Deephaven, and the operator's next steps.
hooks_sources = files(
  'client-servers.c',
  'etcd-trouble.c',
  'hooks.c',
  'left-to-do.c',
  'rollback-clients.c',
  'server-endpoints.c',
  'verify-again.c',
)
hooks = declare_dependency(
  link_with : static_library('hooks', hooks_sources, c_args : path_args, dependencies : installer),
  dependencies : installer)
