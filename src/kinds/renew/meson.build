# SPDX-License-Identifier: LGPL-2.1-or-later
kind_traits += files('traits.c')
kind_sources += files(
  'first-phase.c',
  'outside-clients.c',
  'plan.c',
  'renew-finish.c',
  'renew-prepare.c',
  'renew-probe.c',
  'renew-swap.c',
  'renew-trust.c',
)
