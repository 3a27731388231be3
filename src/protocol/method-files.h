/* SPDX-License-Identifier: LGPL-2.1-or-later */
#pragma once

/* dhetcdd and dhetcd-host hand the request and the result of a call to each other by descriptors, and to a transient
 * unit by two files in host/JOB/calls. */

#include <stdint.h>

#include "basic/json-util.h"
#include "basic/problem.h"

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
} MethodFiles;

MethodFiles method_files(const char *job, const char *step, const char *method);
void method_files_done(MethodFiles *f);

typedef struct MethodResult {
        Pool *pool;
        const json_t *answer;
        int error; /* a negative errno, or 0 with an answer */
        const char *why;
        const Error *problem; /* the data of `why` */
} MethodResult;
DECLARE_RECORD(MethodResult, method_result);

/* Extracts the answer or the error from a result. */
int method_answer(const json_t *result, json_t **ret, Error **reterr) _must_check_;

/* Write to and read from a file descriptor. Reading starts at the beginning, and returns -ENODATA if nothing was
 * written. */
int method_write_fd(int fd, const json_t *v, Error **reterr) _must_check_;
int method_read_fd(int fd, json_t **ret, Error **reterr) _must_check_;
