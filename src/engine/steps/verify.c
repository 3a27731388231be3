/* SPDX-License-Identifier: LGPL-2.1-or-later */

/* Page, step 7, its end: every member is healthy, all have the same data, and Deephaven's clients work. */

#include "verify.h"

#include <assert.h>

#include "basic/advice.h"
#include "engine/cluster/data-check.h"
#include "engine/member-stop.h"
#include "engine/notes.h"
#include "engine/recover/lost-host.h"
#include "engine/retry.h"

static int gather_outcome(Work *w, SurveyFlags survey, View *v, Error **reterr) {
        int r;

        view_set_job(v, w);
        r = view_gather_members(w, v, reterr);
        if (r < 0)
                return r;

        r = view_query_metrics(w, v);
        if (r < 0)
                return r;

        r = view_gather_hosts(w, DETAIL_FACTS, v);
        if (r < 0)
                return r;

        /* A new node that stays silent is given up when the retries have run out. */
        FOREACH_HOST (h, w, HOSTS_PRESENT)
                if (!h->this_host)
                        h->reach = host_is_unreachable(view_host(v, h->address)->error_code) ? REACH_SILENT
                                                                                             : REACH_ANSWERS;

        r = view_compare_data(w, v);
        if (r < 0)
                return r;

        return view_gather_survey(w, survey, v);
}

static int note_tolerance(Work *w, const View *v, Error **reterr) {
        const ToleranceNote note = { (unsigned) view_voters(v), (unsigned) view_fault_tolerance(v) };
        const JobKind *kind = w->request->kind;

        if (!kind->adds && !kind->removes)
                return 0;
        return NOTE(w, job_notes, tolerance, &note, reterr);
}

typedef struct Verdict {
        const Verification *how;
        View view;
        int obstacle; /* the error that has kept the last attempt from judging the cluster, or 0 */
        Error *why;   /* of that obstacle */
} Verdict;

static void verdict_done(Verdict *verdict) {
        view_done(&verdict->view);
        free(verdict->why);
}

static int gather_without_obstacles(Work *w, void *userdata, Error **reterr) {
        Verdict *verdict = userdata;
        int r;

        view_done(&verdict->view);
        verdict->view = (View){};
        r = gather_outcome(w, verdict->how->survey, &verdict->view, reterr);
        if (r < 0)
                return r;

        return judge_obstacles(w, &verdict->view, verdict->how->moment, reterr);
}

/* Fails for new findings. An obstacle ends the attempts, and is left to the caller. */
static int judge_outcome(Work *w, void *userdata, Error **reterr) {
        Verdict *verdict = userdata;

        verdict->obstacle = work_wait_out(w, gather_without_obstacles, verdict, &verdict->why);
        if (verdict->obstacle < 0)
                return 0;

        return judge(w, &verdict->view, verdict->how->moment, reterr);
}

/* Fails if the cluster cannot be judged yet. Otherwise *ret_found names the new findings that last, or stays NULL. */
int verify_find_lasting(Work *w, const Verification *how, Error **ret_found, Error **reterr) {
        const Retry retry = { .timeout = HOST_UNREACHABLE_USEC, .interval = VERIFY_INTERVAL, .announce = true };
        _cleanup_(verdict_done) Verdict verdict = { .how = how };
        _cleanup_free_ Error *found = NULL;
        int r;

        r = work_retry(w, &retry, judge_outcome, &verdict, &found);
        if (verdict.obstacle < 0)
                return fail_with(reterr, verdict.obstacle, verdict.why);
        if (r == -ECANCELED || r == -ESHUTDOWN)
                return r;
        if (r < 0)
                *ret_found = error_copy(CAUSE(found, r));

        return note_tolerance(w, &verdict.view, reterr);
}

int verify_apply(Work *w, Error **reterr) {
        const Verification *how = w->plan->verification;
        _cleanup_free_ Error *found = NULL;
        int r;

        assert(how);

        if (how->before) {
                r = how->before(w, reterr);
                if (r < 0)
                        return r;
        }

        r = data_check(w, reterr);
        if (r < 0)
                return r;

        r = verify_find_lasting(w, how, &found, reterr);
        if (r < 0)
                return r;

        if (found) {
                r = NOTE_ERROR(w, engine_notes, failed_checks, found, reterr);
                if (r < 0)
                        return r;
        }

        member_check_dependents(w);
        if (!how->after)
                return 0;
        return how->after(w, reterr);
}

static int find_lasting_after_rollback(Work *w, void *ret_found, Error **reterr) {
        int r;

        r = work_open_etcd(w, reterr); /* the root client has its old files again */
        if (r < 0)
                return r;

        return verify_find_lasting(w, &(Verification){ .moment = MOMENT_SHRUNK }, ret_found, reterr);
}

int verify_rollback(Work *w, Error **reterr) {
        const Retry retry = { .timeout = ROLLBACK_VERIFY_TIMEOUT, .interval = VERIFY_INTERVAL, .announce = true };
        _cleanup_free_ Error *found = NULL, *why = NULL;
        int r;

        /* A node that has taken the job over has just lost its root client. */
        if (work_this_host(w)->joins > 0) {
                work_event(w, EVENT_CHECK_WARNING, LOG_WARNING, NULL,
                           "This host has left the cluster, and cannot check it",
                           advise("On a member, run", "dhetcd doctor"));
                return 0;
        }

        work_progress(w, "verifying members, data and clients");
        r = work_retry(w, &retry, find_lasting_after_rollback, &found, &why);
        if (r == -ESHUTDOWN)
                return r;

        if (r < 0)
                (void) fail_with(&found, r, why);
        if (!found)
                return NOTE(w, engine_notes, failed_checks_of_rollback, NULL, reterr);
        return NOTE_ERROR(w, engine_notes, failed_checks_of_rollback, found, reterr);
}

static Error *describe_failed_checks(const Work *w, const char *done, const char *noted) {
        _cleanup_free_ Error *found = notes_error(w, noted);

        if (error_advises(found, "dhetcd doctor"))
                return error_new("%sa check now fails: %s", done, found);
        return error_new("%sa check now fails: %s", done, found, advise_doctor());
}

Error *verify_failure(const Work *w) {
        const EngineNotes notes = NOTES(w, engine_notes);

        if (notes.given_up)
                return notes_error(w, notes.given_up);
        if (notes.failed_checks_of_rollback)
                return describe_failed_checks(w, "", notes.failed_checks_of_rollback);
        if (!notes.failed_checks || txn_is_back(w->transaction))
                return NULL;
        if (w->request->kind->nodes_max == 0)
                return describe_failed_checks(w, "the job has done what was requested, but ", notes.failed_checks);
        return describe_failed_checks(w, "the members were changed as requested, but ", notes.failed_checks);
}
