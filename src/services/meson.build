# SPDX-License-Identifier: LGPL-2.1-or-later
# Queries and starts Deephaven's services.
services_sources = files(
  'ask.c',
  'compare.c',
  'conclude.c',
  'first-job.c',
  'hands-off.c',
  'login.c',
  'restarts.c',
  'start-facts.c',
  'start.c',
  'unasked.c',
  'watch.c',
)
# dhetcdd shares these rules, but none of the rest.
may_act = declare_dependency(
  link_with : static_library('may-act', 'may-act.c', c_args : path_args, dependencies : protocol))
services = declare_dependency(
  link_with : static_library('services', services_sources, c_args : path_args, dependencies : site),
  dependencies : [may_act, site])
