# SPDX-License-Identifier: LGPL-2.1-or-later
kind_traits += files('traits.c')
kind_sources += files(
  'examine.c',
  'plan.c',
  'restore-data.c',
  'restore-start.c',
  'restore-swap.c',
  'restore-try.c',
  'restore-unpack.c',
  'state.c',
)
