/* SPDX-License-Identifier: LGPL-2.1-or-later */

#include "trial.h"

DEFINE_RECORD(TrialInput, trial_input,
        FIELD_RECORD(request, try_member_request),
        FIELD(timeout),
        FIELD(program, .required = true),
        FIELD(config, .required = true),
        FIELD(user, .required = true),
        FIELD(group),
        FIELD(groups),
        FIELD(environment),
        FIELD(client_url),
        FIELD(server_name),
        FIELD(trust),
        FIELD(cert_file),
        FIELD(key_file),
        FIELD(peer_url));

DEFINE_RECORD(TrialAnswer, trial_answer,
        FIELD(started, .required = true),
        FIELD(error),
        FIELD(why),
        FIELD(rejection),
        FIELD(untried),
        FIELD(revision),
        FIELD(alarms),
        FIELD(survey),
        FIELD(represents_unit),
        FIELD(database_index, .empty = EMPTY_OMIT),
        FIELD(applied_index, .empty = EMPTY_OMIT));
