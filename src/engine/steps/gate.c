/* SPDX-License-Identifier: LGPL-2.1-or-later */

#include "gate.h"

#include "engine/gather.h"
#include "engine/judge.h"
#include "engine/retry.h"

typedef struct Gate {
        Moment moment;
        SurveyFlags flags;
} Gate;

static int try_gate(Work *w, void *userdata, Error **reterr) {
        const Gate *gate = userdata;
        _cleanup_(view_done) View v = {};
        int r;

        view_set_job(&v, w);
        r = view_gather_members(w, &v, reterr);
        if (r < 0)
                return r;

        r = view_gather_hosts(w, DETAIL_FACTS, &v);
        if (r < 0)
                return r;

        r = judge_refusals(w, &v, gate->moment, reterr);
        if (r < 0)
                return r;

        r = view_gather_survey(w, gate->flags | SURVEY_KNOWN_LOGINS, &v);
        if (r < 0)
                return r;

        return judge(w, &v, gate->moment, reterr);
}

int gate_pass(Work *w, Moment moment, SurveyFlags survey, Error **reterr) {
        const Retry retry = { .timeout = GATE_TIMEOUT, .interval = USEC_PER_SEC, .announce = true };

        return work_retry(w, &retry, try_gate, &(Gate){ moment, survey }, reterr);
}
