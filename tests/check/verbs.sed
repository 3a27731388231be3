# SPDX-License-Identifier: LGPL-2.1-or-later
# Prints the verbs of dhetcd, given src/cli/dhetcd.c and src/kinds/*/traits.c.
/^static const Verb own_verbs/,/^};/s/^ *{ "\([a-z-]*\)", [0-9].*/\1/p
s/.*\.synopsis = "\([a-z-]*\).*/\1/p
