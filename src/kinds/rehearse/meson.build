# SPDX-License-Identifier: LGPL-2.1-or-later
kind_traits += files('traits.c')
kind_sources += files(
  'estimate.c',
  'plan.c',
  'problems.c',
  'scratch.c',
  'state.c',
  'unready.c',
)
