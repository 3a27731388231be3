/* SPDX-License-Identifier: LGPL-2.1-or-later */

/* Page, step 7, its end: every member is healthy, all have the same data, and Deephaven's clients work. */

#include "verify.h"

#include "basic/error.h"
#include "engine/cluster/cluster.h"
#include "engine/cluster/data-check.h"
#include "engine/gather.h"
#include "engine/judge.h"
#include "engine/recover/lost-host.h"
#include "steps.h"

#define FAILED_CHECKS "failed-checks" /* a note in the log */
#define ROUND_PAUSE (2 * USEC_PER_SEC)

static int gather_outcome(Work *w, View *v, char **reterr) {
        int r;

        view_set_job(v, w);
        r = view_gather_members(w, v, reterr);
        if (r < 0)
                return r;

        r = view_gather_facts_and_metrics(w, v);
        if (r < 0)
                return r;

        /* A new node that stays silent is given up when the retries have run out. */
        FOREACH_HOST (h, w, HOSTS_PRESENT)
                if (!h->this_host)
                        h->reach = host_is_unreachable(view_host(v, h->address)->error_code) ? REACH_SILENT
                                                                                             : REACH_ANSWERS;

        return view_gather_survey_and_data(w, w->request->kind->adds ? SURVEY_KNOWN_LOGINS : 0, v);
}

int verify_outcome(Work *w, Moment moment, char **reterr) {
        uint64_t deadline = 0;

        for (;;) {
                _cleanup_(view_done) View v = {};
                _cleanup_free_ char *why = NULL;
                int r;

                r = gather_outcome(w, &v, reterr);
                if (r < 0)
                        return r;

                r = judge_obstacles(w, &v, moment, reterr);
                if (r < 0)
                        return r;

                r = judge(w, &v, moment, &why);
                if (r >= 0 || r == -ENOMEM)
                        return r;

                if (deadline == 0) {
                        deadline = now_boot() + HOST_UNREACHABLE_USEC;
                        work_progress(w, "checking again for %u s: %s", HOST_UNREACHABLE_SECONDS, error_text(why, r));
                } else if (now_boot() >= deadline)
                        return txn_remember(w->transaction, FAILED_CHECKS, json_string(error_text(why, r)), reterr);

                r = work_sleep(w, ROUND_PAUSE);
                if (r < 0)
                        return r;
        }
}

char *verify_failure(const Work *w) {
        const char *why = json_string_value(txn_recall(w->transaction, FAILED_CHECKS));

        if (!why)
                return NULL;
        if (w->request->kind->nodes_max == 0)
                return format("the job has done what was requested, but a check now fails: %s", why);
        return format("the members were changed as requested, but a check now fails: %s", why);
}

static int verify_apply(void *world, char **reterr) {
        _cleanup_(etcd_members_freep) EtcdMembers *members = NULL;
        Work *w = world;
        int r;

        r = cluster_members(w, &members, reterr);
        if (r < 0)
                return r;

        r = cluster_check_members(w, members, /* with_new= */ true, reterr);
        if (r < 0)
                return r;

        FOREACH_HOST (h, w, HOSTS_VOTERS) {
                r = cluster_wait_caught_up(w, h, w->config->step_timeout_usec, reterr);
                if (r < 0)
                        return r;
        }

        r = cluster_forget_probe(w, reterr);
        if (r < 0)
                return r;

        r = data_check(w, reterr);
        if (r < 0)
                return r;

        return verify_outcome(w, MOMENT_VERIFY, reterr);
}

const Step step_verify = {
        .name = "verify",
        .title = "Verifying members and data",
        .asks = CHANGES_THIS_HOST | CHANGES_MEMBERS | CHANGES_NEW,
        .apply = verify_apply,
};
