# SPDX-License-Identifier: LGPL-2.1-or-later
kind_traits += files('traits.c')
kind_sources += files(
  'examine.c',
  'plan.c',
  'repair-clients.c',
  'repair-config.c',
  'repair-learner.c',
  'repair-mounts.c',
  'repair-owner.c',
  'repair-try.c',
  'repair-verify.c',
  'state.c',
)
