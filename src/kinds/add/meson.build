# SPDX-License-Identifier: LGPL-2.1-or-later
kind_traits += files('traits.c')
kind_sources += files(
  'add-learner.c',
  'gate.c',
  'generate-package.c',
  'learner.c',
  'plan.c',
  'preflight-roster.c',
  'preflight-wait.c',
  'preflight.c',
  'promote-wait.c',
  'promote.c',
  'shared-settings.c',
  'start.c',
  'sync.c',
  'trust-new-ca.c',
  'unpack-package.c',
)
