/* SPDX-License-Identifier: LGPL-2.1-or-later */

#include "state.h"

DEFINE_RECORD(RehearsalProblem, rehearsal_problem,
        FIELD(text),
        FIELD(preflight),
        FIELD(prevents),
        FIELD(uninstalled, .empty = EMPTY_OMIT));

DEFINE_RECORD(RehearseNotes, rehearse_notes,
        FIELD_LIST(problems, rehearsal_problem),
        FIELD(client_port, .key = "scratch-port"),
        FIELD(link_rate, .key = "link-rate"),
        FIELD(measured));
