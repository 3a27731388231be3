/* SPDX-License-Identifier: LGPL-2.1-or-later */
#pragma once

/* Start it before you depend on it. A list of checks is never complete, so each member's own etcd is started in a
 * private network, with its settings, certificates and account, and is asked what the verification will ask. */

#include "engine/work.h"

typedef enum TrialFault {
        TRIAL_DOES_NOT_START,
        TRIAL_DAMAGED, /* it does not start because of its data */
        TRIAL_EMPTY,   /* its own data has never had a key */
        TRIAL_FULL,
        TRIAL_DATABASE_AHEAD, /* it ignores requests, because its database is ahead of its log */
        TRIAL_OTHER,
} TrialFault;

/* A kind's share. Without any of it, every member is tried with empty data. */
typedef struct Trial {
        bool (*wanted)(const Work *w, const Host *h);
        bool start_only; /* before a member is stopped that will start as it is now */
        bool unlocked;   /* with start_only: needs no lock, and only warns unless the unit would certainly fail too */

        const char *staged_by; /* the step that has staged the data */
        uint64_t staged_bytes;
        bool (*has_own_data)(const Work *w, const Host *h);
        const json_t *passwords; /* { FOLDER: ClientLogin } that the client folders will get */
        int64_t revision;        /* the least that the data must have */
        bool needs_keys;         /* its data will be the only copy; requires `advice` */
        bool writes, shrinks;    /* as etcd_make_writable() and a write */

        /* Returns a sentence with the kind's way out, or NULL. Caller frees. */
        Error *(*advice)(const Work *w, const Host *h, TrialFault fault);
} Trial;

/* Fails with etcd's words and the next command. With the option "force", client folders and peers are not tried. */
int trial_pass(Work *w, const Trial *trial, Error **reterr) _must_check_;

/* For Plan.is_refusal, where nothing that is in use is changed before the trial. */
bool trial_has_failed(const Work *w);
