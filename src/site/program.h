/* SPDX-License-Identifier: LGPL-2.1-or-later */
#pragma once

#include "deephaven/installer.h"
#include "engine/work.h"
#include "program-end.h"

/* One program of the installer, as the owner of its folder. Nobody here knows what it does: it changes this host and
 * others, by ssh and sudo, and so runs in no sandbox. It ends with its worker, and with all that it has started,
 * unless it exits by itself. The end of the job's window is for the nodes, and cuts no program short. */
typedef struct Program {
        const char *name; /* of its unit: one of those below, or NULL for a check, whose output is not logged */
        const Installer *installer;
        const char *const *argv;
        uint64_t deadline; /* CLOCK_BOOTTIME, microseconds; then it is ended */

        const char *input; /* standard input of a check, for what other users must not see in its arguments; or NULL */

        /* For a check that has to answer also after a cancellation, and in a recovery. All of its output is kept. */
        bool is_query;

        /* Called every PROGRAM_TICK with the output so far, and with the time since the last of it. If it returns true,
         * the program is ended as if it had timed out. May be NULL. */
        bool (*on_tick)(void *userdata, const ProgramEnd *end, uint64_t silence);
        void *userdata;
        uint64_t long_silence; /* After this time, on_tick also gets a line that the program has not finished. */
} Program;

#define PROGRAM_TICK (5 * USEC_PER_SEC)

#define PROGRAM_CNF "cluster-cnf"
#define PROGRAM_JAR "installer-jar"
#define PROGRAM_SCRIPT "master-install"

/* Runs the program to its end, and sends each line to the journal. Returns -EREMOTEIO if it failed, -ECANCELED, or
 * -ETIME if it timed out and was stopped; other errors mean that it was not run. */
int program_run(Work *w, const Program *p, ProgramEnd *ret, Error **reterr) _must_check_;

/* Returns the socket of the caller's ssh agent, if the job has one and the caller owns the folder; else NULL. */
const char *program_ssh_agent(const Work *w, const Installer *i);

/* Ends what a worker that has died has left running. */
int program_stop_all(Work *w, Error **reterr) _must_check_;
