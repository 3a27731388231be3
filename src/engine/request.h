/* SPDX-License-Identifier: LGPL-2.1-or-later */
#pragma once

/* What the operator asked for, with the defaults of the configuration applied. No step changes it. */

#include <stdbool.h>
#include <stdint.h>

#include "basic/config.h"
#include "basic/json-util.h"
#include "protocol/job-kind.h"

typedef struct Request {
        const JobKind *kind;
        char **nodes; /* in the order in which they are added */
        char *old;    /* the address of the member that the job takes out; NULL: none */
        bool wait, restart_always, move_data_aside, require_odd, force;
        bool compact;          /* a defragmentation discards the history first */
        bool resumes;          /* a renewal goes on after its first phase */
        bool pauses;           /* a renewal ends after its first phase */
        uint64_t wait_timeout; /* for the hosts' locks; microseconds */
        uint64_t deadline;     /* CLOCK_REALTIME: what is not promoted by then is rolled back; 0: none */
        struct {
                bool confirmed, others_are_off;
                char *job;      /* the stuck job that ends with the rescue; NULL: none */
                char *snapshot; /* of a job, or a file; NULL: this member's own data */
        } rescue;               /* also of a restore, and of the verification of a backup */
        struct {
                char *dir;    /* the folder of the vendor's installer */
                bool expects; /* it runs up to the failure that the vendor's page expects */
        } install;
} Request;

/* Reads "nodes" and "options" of a job's record or a probe's request. `source` names that object in errors. */
int request_parse(const JobKind *kind, const json_t *object, const char *source, const Config *config, Request **ret,
                  char **reterr) _must_check_;
Request *request_free(Request *request);
DEFINE_CLEANUP(Request *, request_free)

/* Returns the position of an address among the nodes that the job adds, from 1; 0 if it is not one of them. */
unsigned request_position_of(const Request *request, const char *address);
