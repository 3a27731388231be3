# SPDX-License-Identifier: LGPL-2.1-or-later
# Prints the options of dhetcd, given src/cli/options.c and src/kinds/*/traits.[ch].
/^static const Option own_options/,/^};/s/^ *{ "\([a-z-]*\)",.*/\1/p
s/.*JOB_\(FLAG\|VALUE\)("\([a-z-]*\)".*/\2/p
