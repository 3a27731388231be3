/* SPDX-License-Identifier: LGPL-2.1-or-later */
#pragma once

/* Who can write the vendor's scripts, which run as root, on this host. */

#include "basic/error.h"

/* Returns 0 if only root can change the scripts, or dhetcd.conf accepts that others can; else -EPERM, and *reterr says
 * who can and what to do. */
int vendor_scripts_check(Error **reterr) _must_check_;

/* The same regardless of dhetcd.conf, and without a hint. */
int vendor_scripts_check_owners(Error **reterr) _must_check_;

#define TRUST_SCRIPTS_COMMAND "dhetcd setup --trust-script-owner"

/* Suggests the command that accepts such scripts on all members and on the new `nodes`, which are addresses. `member`
 * is the host on which to run it, or NULL for this host. */
Advice *advise_script_trust(const char *member, char *const *nodes) _must_check_;

/* For the scripts and the installer. tput(1) fails without colors, and RHEL's ncurses-base knows this terminal. */
#define SCRIPT_TERMINAL "TERM=xterm"

/* Begins the line that dhetcd adds to a script's output for a question that Answer= does not cover. */
#define DIALOG_UNANSWERED "dhetcd: Unanswered question: "
