/* SPDX-License-Identifier: LGPL-2.1-or-later */
#pragma once

/* What the operator asked for, with the defaults of the configuration applied. Only work_drop_members() changes it. */

#include "basic/config.h"
#include "guidance/job-command.h"
#include "protocol/job-kind.h"
#include "protocol/job-record.h"

typedef struct Request {
        Pool *pool;
        const JobKind *kind;
        char *const *nodes; /* in the order in which they are added; NULL: none */
        char *const *named; /* the same, with those that the job has found to be members already */
        char *const *units; /* as in JobOrder */
        JobOptions options;
        uint64_t queued_usec;

        /* These follow from the options, the job's record and the configuration. */
        const char *old; /* the address of the member that the job removes; NULL: none */
        bool move_data_aside, force;
        bool adds_rest;        /* some of its nodes may have become members since the job was planned */
        uint64_t wait_timeout; /* for the hosts' locks; microseconds */
} Request;

/* `source` names the order in errors. */
int request_parse(const JobKind *kind, const JobOrder *order, const char *source, const Config *config, Request **ret,
                  Error **reterr) _must_check_;
Request *request_free(Request *request);
DEFINE_CLEANUP(Request *, request_free)

/* The result borrows from the request. `extra` is as in JobCommand. */
JobCommand request_to_command(const Request *request, const char *extra);

/* Returns the command that requests this job again. `extra` is as in JobCommand. Caller frees. */
char *request_command(const Request *request, const char *extra);

/* As advise_on(), with request_command(). */
Advice *advise_option(const Request *request, const char *host, const char *extra, const char *purpose);

/* Takes these addresses out of `nodes`. Returns -EINVAL if none would be left. */
int request_drop_nodes(Request *request, char *const *dropped) _must_check_;

/* Returns the position of an address among the nodes that the job adds, from 1; 0 if it is not one of them. */
unsigned request_position_of(const Request *request, const char *address);
