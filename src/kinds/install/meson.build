# SPDX-License-Identifier: LGPL-2.1-or-later
kind_traits += files('traits.c')
kind_sources += files(
  'cnf-status.c',
  'install-steps.c',
  'left-to-do.c',
  'plan.c',
  'run-installer.c',
)
