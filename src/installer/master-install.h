/* SPDX-License-Identifier: LGPL-2.1-or-later */
#pragma once

/* Runs master_install.sh, and records that in the job log and in the host's record of an unfinished installation. */

#include "deephaven/installer.h"
#include "engine/work.h"

/* Waits for the site, and runs the script. An addition repeats the run once if an outage has ended it. With `expects`,
 * the script may fail at its check of the etcd members. Returns STEP_RESULT_SKIPPED, with the reason in *reterr, if the
 * script must not start. */
int install_run_script(Work *w, const Installer *i, bool expects, Error **reterr) _must_check_;

/* Returns why master_install.sh must not start now, or NULL. A worker that recovers the job never starts it, since that
 * worker may run on another host, or as a part of stopping the first worker. */
const char *install_find_run_obstacle(Work *w);

/* Returns whether an earlier installer run may have left Deephaven down, so that it is waiting for the last run. */
bool install_last_run_is_awaited(const Work *w);

/* Records that the installer directory was changed, although the script has not run yet. */
int install_note_preparation(const Work *w, Error **reterr) _must_check_;

/* Tells dhetcdd and the doctor that master_install.sh is no longer running. */
void install_note_script_ended(Work *w);
