/* SPDX-License-Identifier: LGPL-2.1-or-later */
#pragma once

/* The vendor's scripts. Nobody here knows what they do, so they are run where they can do little: as a transient unit
 * of their own, dhetcd-exec-JOB-STEP-SCRIPT.service, in which only what they are for, and the vendor's own
 * logs, can be written. A link of another account leads them to nothing else. */

#include "host/stage.h"

typedef struct Script {
        const char *name; /* "generate", …: of the unit */
        const char *const *argv;
        const char *package;   /* the file is in its working directory, for every account; NULL: that is empty */
        const Stage *stage;    /* it sees the copies in place of the host's configuration */
        bool installs_unit;    /* it may change unit files and etcd's configuration on the host itself */
        const bool *timed_out; /* is set by a caller that stops the script's unit for being late; may be NULL */
} Script;

/* Runs the script. Returns 0 if it succeeded. */
int script_run(const Call *c, const Script *s, Error **reterr) _must_check_;

/* Runs "config_packager.sh etcd ACTION [NUMBER]" on the copies, with the job's package. */
int script_run_packager(const Call *c, const Stage *stage, const char *action, const char *number,
                        Error **reterr) _must_check_;

/* If this process has run a script, its last lines become the evidence of the message. A script that reports success
 * may still be the cause of a failure. */
void script_add_evidence(Error **error);

/* Returns whether the last script of this process was really started, so that its result says something about the
 * script. *ret_lines receives its last lines, which are borrowed and may be NULL. */
bool script_has_run(char *const **ret_lines);

/* "dhetcd-host exec", the main process of a script's unit. Where one mount is denied, systemd 239 silently starts a
 * unit without any. So the script is executed only if etcd's data, on the file system `live_device`, is hidden.
 * Returns an exit status. */
int script_exec(const char *live_device, char *const *argv);
