# SPDX-License-Identifier: LGPL-2.1-or-later
# Decides what the operator should do next, and formats that advice.
guidance_sources = files(
  'client-servers.c',
  'field.c',
  'job-command.c',
  'job-outcome.c',
  'next-steps-repeat.c',
  'next-steps-services.c',
  'next-steps-site.c',
  'next-steps-text.c',
  'next-steps.c',
  'situation.c',
  'tasks.c',
)
guidance_needs = [disk]
guidance = declare_dependency(
  link_with : static_library('guidance', guidance_sources, dependencies : guidance_needs),
  dependencies : guidance_needs)
