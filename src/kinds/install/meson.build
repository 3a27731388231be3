# SPDX-License-Identifier: LGPL-2.1-or-later
kind_traits += files('traits.c')
kind_sources += files(
  'examination.c',
  'folder.c',
  'install-steps.c',
  'installer-ssh.c',
  'outcome.c',
  'plan.c',
  'run-installer.c',
  'state.c',
)
