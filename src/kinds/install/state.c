/* SPDX-License-Identifier: LGPL-2.1-or-later */

#include "state.h"

/* clang-format off */
DEFINE_RECORD(InstallOptions, install_options,
        FIELD(dir, .key = "installer-dir"),
        FIELD(no_ssh_check, .key = "no-ssh-check"),
        FIELD(announced_version, .key = "announced-version"),
        FIELD(expect));

DEFINE_RECORD(InstallNotes, install_notes,
        FIELD(complete, .key = "installer-complete"),
        FIELD(cnf_original, .key = "cnf-original"),
        FIELD(cnf_edited, .key = "cnf-edited"),
        FIELD(undone_step, .key = "undone-step"),
        FIELD(runs, .key = "installer-runs"));
/* clang-format on */
