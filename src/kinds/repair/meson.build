# SPDX-License-Identifier: LGPL-2.1-or-later
kind_traits += files('traits.c')
kind_sources += files(
  'plan.c',
  'repair-config.c',
  'repair-learner.c',
  'repair-lock.c',
  'repair-owner.c',
  'repair-probe.c',
  'repair-verify.c',
)
