# SPDX-License-Identifier: LGPL-2.1-or-later
subdir('unit')
subdir('crash')
subdir('fuzz')
subdir('simulation')
