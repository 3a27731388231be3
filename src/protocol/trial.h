/* SPDX-License-Identifier: LGPL-2.1-or-later */
#pragma once

/* The trial of a member: what the method TryMember hands to "dhetcd-survey trial", and the answer of both. */

#include "host-requests.h"

/* The unit has a tmpfs of its own here. */
#define TRIAL_DIR "/run/dhetcd"
#define TRIAL_DATA_DIR TRIAL_DIR "/data"

typedef struct TrialInput {
        Pool *pool;
        TryMemberRequest request;
        uint64_t timeout; /* for the start, and for each question that reads all data */

        const char *program;      /* the etcd binary */
        const char *config;       /* the text of config.yaml */
        const char *user, *group; /* as the unit has them; the group may be NULL */
        char *const *groups, *const *environment;

        const char *client_url, *server_name;
        const char *trust;                /* PEM, for the client port */
        const char *cert_file, *key_file; /* of the root client; NULL: it has none */
        const char *peer_url;             /* NULL: the peer port is not tried */
} TrialInput;
DECLARE_RECORD(TrialInput, trial_input);

typedef struct TrialAnswer {
        Pool *pool;
        bool started;
        int error;             /* of the start or of the root client; -EDQUOT: the database is full */
        const char *why;       /* in etcd's words */
        const char *rejection; /* why etcd has last rejected a connection */
        const char *untried;   /* why the root client could not be tried */
        int64_t revision;
        const char *alarms;   /* that the data came with */
        const json_t *survey; /* a SurveyAnswer */
        bool represents_unit; /* dh-etcd.service would fail to start in the same way */

        /* Both are raft indexes, and 0 if unknown. */
        uint64_t database_index; /* the last entry that the member's own database contained before the start */
        uint64_t applied_index;  /* the last entry of the log that etcd had applied when a request timed out */
} TrialAnswer;
DECLARE_RECORD(TrialAnswer, trial_answer);
