# SPDX-License-Identifier: LGPL-2.1-or-later
kind_traits += files('traits.c')
kind_sources += files(
  'former-backups.c',
  'plan.c',
)
