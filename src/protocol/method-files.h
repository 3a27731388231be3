/* SPDX-License-Identifier: LGPL-2.1-or-later */
#pragma once

/* What a call is asked, and what it answers, as JSON: {"job", "step", "timeout", …} and {"answer": {…}}, or {"error":
 * errno, "why": s}. dhetcdd and dhetcd-host hand it to each other by descriptors, and to a transient unit by two files
 * in host/JOB/calls. */

#include <stdint.h>

#include "basic/json-util.h"

/* In host/JOB, for root alone, until the host is released. */
#define PACKAGE_FOLDER "package" /* the delivered package */
#define PACKAGE_NAME "dh_etcd_config.tgz"
#define CALLS_FOLDER "calls"   /* the newest request of each method in each step, and what came of it */
#define COPIES_FOLDER "copies" /* what a call works on */
#define WORK_FOLDER "work"     /* where a script of the vendor is run that needs none */
/* The same, until the job is undone there. */
#define NOTES_FOLDER "notes"
#define SNAPSHOTS_FOLDER "snapshots" /* by step, until the job is forgotten: a rollback needs them */

typedef struct MethodFiles {
        char *request, *result;
        char *standby; /* a socket, while the unit waits for its call */
} MethodFiles;

int method_files(const char *job, const char *step, const char *method, MethodFiles *ret) _must_check_;
void method_files_done(MethodFiles *f);

/* Extracts the answer or the error from a result. */
int method_answer(const json_t *result, json_t **ret, char **reterr) _must_check_;
/* How long the scripts and units of a request may take, in microseconds. */
uint64_t method_timeout(const json_t *request);

/* Write to and read from a file descriptor. Reading starts at the beginning, and returns -ENODATA if nothing was
 * written. */
int method_write_fd(int fd, const json_t *v, char **reterr) _must_check_;
int method_read_fd(int fd, json_t **ret, char **reterr) _must_check_;
