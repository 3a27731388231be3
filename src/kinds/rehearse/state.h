/* SPDX-License-Identifier: LGPL-2.1-or-later */
#pragma once

#include "engine/notes.h"

typedef struct RehearsalProblem {
        const char *text;
        bool preflight;    /* the addition's preflight would refuse the job for it */
        unsigned prevents; /* the first Trial that cannot be made because of it */
        bool uninstalled;  /* a new node lacks etcd or Deephaven, which the installer brings */
} RehearsalProblem;
DECLARE_RECORD_PART(RehearsalProblem, rehearsal_problem);

typedef struct RehearseNotes {
        const RehearsalProblem *problems;
        size_t n_problems;
        unsigned client_port;   /* of the scratch cluster */
        uint64_t link_rate;     /* from the leader's host to the slowest new node, in bytes a second; 0: unknown */
        const json_t *measured; /* { STEP: microseconds } */
} RehearseNotes;
DECLARE_RECORD_PART(RehearseNotes, rehearse_notes);
