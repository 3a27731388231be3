/* SPDX-License-Identifier: LGPL-2.1-or-later */
#pragma once

/* Finds out which paths a script changes, and which ones its sandbox refuses. A script that works on the host itself
 * shares its folders with other programs, and no file shows who wrote it. So the script's calls that change a path stop
 * for a tracer, which appends that path to a log. */

#include <stdbool.h>

#include "basic/error.h"
#include "basic/cleanup.h"

#define WRITE_TRACE_REFUSED "dhetcd: The sandbox has refused a write to "

/* Forks. Returns 0 in the process that is to execute the script, which runs untraced where the kernel forbids tracing.
 * Returns 1 in the tracer once that process has ended, with the status of waitpid(2). `log` may be NULL. */
int write_trace_fork(const char *log, int *ret_status) _must_check_;

typedef struct WriteTrace {
        bool traced;
        char **own;    /* only the script has changed these paths */
        char **shared; /* somebody else has changed these too */
} WriteTrace;

void write_trace_done(WriteTrace *t);

/* A log that does not exist is that of a script that was not traced. */
int write_trace_read(const char *log, WriteTrace *ret, Error **reterr) _must_check_;
