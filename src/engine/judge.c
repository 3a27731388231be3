/* SPDX-License-Identifier: LGPL-2.1-or-later */

#include "judge.h"

#include "basic/advice.h"

#define MESSAGES_MAX 8U /* in one refusal */

void view_set_job(View *v, const Work *w) {
        const Host *old = work_old_member(w);

        v->job.id = w->job;
        v->job.vendor_cluster_id = w->roster.cluster_id;
        v->job.leaving = old ? old->member_id : 0;
        v->job.move_data_aside = w->request->move_data_aside;
        v->job.request = request_to_command(w->request, /* extra= */ NULL);
        v->job.force = w->request->force;
        w->lookup.hooks->describe_job(w, v);
}

static bool sets_baseline(Moment moment) {
        return moment == MOMENT_PREFLIGHT || moment == MOMENT_REMOVAL || moment == MOMENT_MAINTENANCE;
}

static int collect_refusals(const Findings *findings, Moment moment, Error **reterr) {
        unsigned n = 0;
        int result = 0;

        for (const Finding *f = findings->first; f; f = f->next) {
                _cleanup_free_ Error *message = NULL;

                if (!finding_refuses(f, moment))
                        continue;
                if (++n > MESSAGES_MAX)
                        return fail(reterr, result, "%s", reterr ? *reterr : NULL,
                                    advise("For more findings, run", "dhetcd doctor"));

                message = finding_to_message(f);
                result = fail_also(reterr, result, f->error, message);
        }
        return result;
}

static int refuse(const View *v, Moment moment, const json_t *baseline, Error **reterr) {
        _cleanup_(findings_done) Findings findings = {};

        checks_run(v, moment, baseline, &findings);

        return collect_refusals(&findings, moment, reterr);
}

int judge_refusals(Work *w, const View *v, Moment moment, Error **reterr) {
        return refuse(v, moment, w->roster.baseline, reterr);
}

int judge_obstacles(Work *w, const View *v, Moment moment, Error **reterr) {
        return refuse(v, moment, /* baseline= */ NULL, reterr);
}

bool judge_refuses_only_for(const Work *w, const View *v, Moment moment, const char *id) {
        _cleanup_(findings_done) Findings findings = {};
        bool found = false;

        checks_run(v, moment, w->roster.baseline, &findings);

        for (const Finding *f = findings.first; f; f = f->next) {
                if (!finding_refuses(f, moment))
                        continue;
                if (!streq(f->check->id, id))
                        return false;
                found = true;
        }
        return found;
}

bool judge_refusals_are_isolated(const Work *w, const View *v, Moment moment) {
        _cleanup_(findings_done) Findings findings = {};

        checks_run(v, moment, w->roster.baseline, &findings);

        for (const Finding *f = findings.first; f; f = f->next)
                if (finding_refuses(f, moment) && !finding_is_isolated(f))
                        return false;
        return true;
}

int judge(Work *w, const View *v, Moment moment, Error **reterr) {
        const json_t *baseline = sets_baseline(moment) ? NULL : w->roster.baseline;
        _cleanup_(findings_done) Findings findings = {};
        int r;

        checks_run(v, moment, baseline, &findings);

        r = collect_refusals(&findings, moment, reterr);
        if (r < 0)
                return r;

        for (const Finding *f = findings.first; f; f = f->next) {
                _cleanup_free_ Error *message = NULL;

                if (baseline && f->known)
                        continue;

                message = finding_to_message(f);
                work_event(w, EVENT_CHECK_WARNING, LOG_WARNING, work_find_host(w, f->host), "%s",
                           message ?: f->evidence);
        }

        if (sets_baseline(moment)) {
                json_decref(w->roster.baseline);
                w->roster.baseline = TAKE_PTR(findings.baseline);
        }
        return 0;
}
