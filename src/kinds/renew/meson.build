# SPDX-License-Identifier: LGPL-2.1-or-later
kind_traits += files('traits.c')
kind_sources += files(
  'examine.c',
  'first-phase.c',
  'outside-clients.c',
  'partial.c',
  'plan.c',
  'renew-backup.c',
  'renew-finish.c',
  'renew-generate.c',
  'renew-prepare.c',
  'renew-swap.c',
  'renew-trust.c',
  'renew-try.c',
  'running-processes.c',
  'state.c',
)
