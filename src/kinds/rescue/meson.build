# SPDX-License-Identifier: LGPL-2.1-or-later
kind_traits += files('traits.c')
kind_sources += files(
  'examine.c',
  'plan.c',
  'rescue-alone.c',
  'rescue-config.c',
  'rescue-data.c',
  'rescue-raft.c',
  'rescue-release.c',
  'rescue-report.c',
  'rescue-start.c',
  'rescue-stop.c',
  'rescue-try.c',
  'rescue-verify.c',
  'state.c',
)
