# SPDX-License-Identifier: LGPL-2.1-or-later
kind_traits += files('traits.c')
kind_sources += files(
  'compact.c',
  'defrag-members.c',
  'disarm.c',
  'examine.c',
  'plan.c',
  'state.c',
)
