/* SPDX-License-Identifier: LGPL-2.1-or-later */
#pragma once

#include "deephaven/installer-output.h"
#include "engine/work.h"

/* One program of the installer, as the owner of its folder. Nobody here knows what it does: it changes this host and
 * others, by ssh and sudo, and so runs in no sandbox. It ends with its worker. */
typedef struct Program {
        const char *name; /* of its unit, and in messages: one of program_names */
        const char *user, *dir;
        uid_t uid; /* of that user */
        const char *const *argv;
        uint64_t deadline; /* CLOCK_BOOTTIME, microseconds; then it is ended */
} Program;

#define PROGRAM_CNF "cluster-cnf"
#define PROGRAM_JAR "installer-jar"
#define PROGRAM_SCRIPT "master-install"

/* Runs the program to its end, sending each line to the journal and to `output`. Returns -EREMOTEIO if it failed,
 * -ECANCELED, or -ETIME if it timed out and was stopped; other errors mean that it was not run. */
int program_run(Work *w, const Program *p, InstallerOutput *output, char **reterr) _must_check_;

/* Whether somebody wants the job to end. The end of its window is for the nodes, and cuts no installer short. */
bool program_is_canceled(const Work *w);

/* Ends what a worker that has died has left running. */
int program_stop_all(Work *w, char **reterr) _must_check_;
