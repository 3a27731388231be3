/* SPDX-License-Identifier: LGPL-2.1-or-later */

#include "script-trial.h"

#include "basic/advice.h"
#include "generate.h"
#include "nodes.h"
#include "protocol/probe.h"

#define PROBE_TRIAL_TIMEOUT (60 * USEC_PER_SEC) /* dhetcdd ends a probe after 150 s */

/* This host is preferred, because the job runs the generator here. */
static Host *choose_member(const Work *w) {
        Host *chosen = NULL;

        FOREACH_HOST (h, w, HOSTS_MEMBERS)
                if (h->reach == REACH_ANSWERS && (!chosen || h->this_host))
                        chosen = h;
        return chosen;
}

static uint64_t trial_timeout(const Work *w) {
        if (!w->transaction && w->config->step_timeout_usec > PROBE_TRIAL_TIMEOUT)
                return PROBE_TRIAL_TIMEOUT;
        return w->config->step_timeout_usec;
}

/* Returns as host_try_scripts() does. */
static int call_member(Work *w, const Host *member, TryScriptsAnswer *ret, Error **reterr) {
        _cleanup_(membership_record_done) MembershipRecord membership = {};
        _cleanup_strv_ char **nodes = package_nodes(w);
        _cleanup_free_ char *number = format("%u", place_in_package(w, member));

        nodes_membership(w, NODES_DURING_JOB, &membership);

        /* The packager may compare its number with the host's address, so it gets the member's own. */
        const TryScriptsRequest request = {
                .generate = &(GenerateRequest){ .servers = nodes,
                                                .cluster_id = w->roster.cluster_id,
                                                .membership = &membership },
                .number = number,
        };
        return host_try_scripts(member->client, w->job, w->step ? w->step->name : NULL, &request, trial_timeout(w), ret,
                                reterr);
}

/* The job runs the packager only on the new nodes, so a site may have set WritePaths= only there. */
static bool new_nodes_allow_more(const Work *w, const Host *member) {
        if (member->facts.scripts_write_elsewhere)
                return false;

        FOREACH_HOST (node, w, HOSTS_NEW)
                if (!node->facts.scripts_write_elsewhere)
                        return false;
        return true;
}

/* Returns why the script may work in the job after all, or NULL if it will fail. */
static const char *find_doubt(const Work *w, const Host *member, const TryScriptsAnswer *answer, bool may_be_replaced) {
        if (may_be_replaced)
                return "the installer may install other scripts";
        if (answer->timed_out && (answer->of_packager || trial_timeout(w) < w->config->step_timeout_usec))
                return "the job gives the script more time";
        if (!answer->certain)
                return "the trial ran it on a member, without systemd, monit or a network";
        if (answer->of_packager && new_nodes_allow_more(w, member))
                return "only the new nodes have WritePaths=";
        return NULL;
}

int script_trial_pass(Work *w, bool may_be_replaced, Error **reterr) {
        _cleanup_(try_scripts_answer_done) TryScriptsAnswer answer = {};
        _cleanup_free_ Error *why = NULL;
        const Host *member = choose_member(w);
        const char *doubt;
        int r;

        if (w->needless || !member || !roster_next(&w->roster, HOSTS_NEW, NULL))
                return 0;

        if (w->transaction)
                work_progress(w, "trying the Deephaven scripts on copies on %s", member->address);

        r = call_member(w, member, &answer, &why);
        if (r == 0)
                return 0;
        if (r == -EREMOTEIO || r == -EINVAL || r == -ETIMEDOUT || r == -EBUSY) {
                work_event(w, EVENT_CHECK_WARNING, LOG_WARNING, member, SCRIPT_TRIAL " has no result: %s",
                           CAUSE(why, r));
                return 0;
        }
        if (r < 0)
                return fail_with(reterr, r, why);

        doubt = find_doubt(w, member, &answer, may_be_replaced);
        if (!doubt)
                return fail(reterr, -EUCLEAN, SCRIPT_TRIAL " failed on %s", why);

        work_event(w, EVENT_CHECK_WARNING, LOG_WARNING, member,
                   SCRIPT_TRIAL " failed on %s. This does not stop the job, because %s", why, doubt);
        return 0;
}
