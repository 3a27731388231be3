/* SPDX-License-Identifier: LGPL-2.1-or-later */

#include "basic/error.h"
#include "jobs/steps/steps.h"
#include "repair.h"

const json_t *repair_list(const Work *w) {
        return txn_recall(w->transaction, "repairs");
}

const json_t *repair_find(const Work *w, const char *id, const char *host) {
        json_t *entry;
        size_t i;

        json_array_foreach ((json_t *) repair_list(w), i, entry)
                if (streq(json_get_string(entry, "id"), id) && (!host || streq(json_get_string(entry, "host"), host)))
                        return entry;
        return NULL;
}

/* ---- the hosts ---- */

static int make_member(Host *h, const json_t *row, unsigned number) {
        const char *id = json_get_string(row, "id"), *endpoint = json_get_string(row, "endpoint");
        const char *peer_url = json_get_string(row, "peer_url"), *name = json_get_string(row, "name");

        if (!id || !endpoint || !peer_url || !name || streq(json_get_string(row, "role"), "learner"))
                return 0;
        h->member_id = strtoull(id, NULL, 16);
        h->role = h->member_id != 0 ? ROLE_MEMBER : ROLE_BYSTANDER;
        h->number = number;
        h->name = strdup(name);
        h->peer_url = strdup(peer_url);
        h->client_url = strdup(endpoint);
        return h->name && h->peer_url && h->client_url ? 0 : -ENOMEM;
}

static int plan_hosts(Work *w, const json_t *facts, const json_t *repairs) {
        const json_t *members = json_object_get(json_object_get(facts, "cluster"), "members");
        unsigned number = 0;

        FOREACH_HOST (h, w, HOSTS_ALL) {
                const json_t *row = json_find(members, "address", h->address);
                bool answers = h->facts.answer;
                json_t *repair;
                size_t i;
                int r;

                r = row ? make_member(h, row, ++number) : 0;
                if (r < 0)
                        return r;
                host_set_lost(h, !answers || !(host_is_member(h) || h->this_host));
                json_array_foreach ((json_t *) repairs, i, repair)
                        if (answers && streq(json_get_string(repair, "host"), h->address) &&
                            !streq(json_get_string(repair, "id"), "dead-learner"))
                                h->reach = REACH_ANSWERS;
        }
        return 0;
}

/* ---- what ---- */

static json_t *choose(Work *w, const json_t *findings) {
        json_t *repairs = json_array(), *f;
        size_t i;

        json_array_foreach ((json_t *) findings, i, f)
                if (json_is_true(json_object_get(f, "fixable"))) {
                        (void) json_array_append_new(repairs, json_pack("{sO sO sO}", "id", json_object_get(f, "id"),
                                                                        "host", json_object_get(f, "host"), "fix",
                                                                        json_object_get(f, "fix")));
                        work_progress(w, "to be fixed: %s on %s: %s", json_get_string(f, "id"),
                                      json_get_string(f, "host"), json_get_string(f, "evidence"));
                }
        return repairs;
}

/* Our own job is open too, and owns nothing yet. */
static void forget_own_job(Work *w) {
        json_t *jobs = (json_t *) work_this_host(w)->facts.open_jobs;

        for (size_t i = json_array_size(jobs); i > 0; i--)
                if (streq(json_get_string(json_array_get(jobs, i - 1), "job"), w->job))
                        (void) json_array_remove(jobs, i - 1);
}

static int save_repair_plan(Work *w, const json_t *facts, json_t *repairs, char **reterr) {
        int r;

        w->roster.cluster_id = strdup(work_this_host(w)->facts.cluster_id ?: "-");
        if (!w->roster.cluster_id)
                return -ENOMEM;
        r = plan_hosts(w, facts, repairs);
        if (r >= 0)
                r = work_set_voters(w);
        if (r >= 0)
                r = txn_remember(w->transaction, "repairs", json_incref(repairs), reterr);
        return r < 0 ? r : work_save_plan(w, reterr);
}

static int repair_probe_apply(void *world, char **reterr) {
        Work *w = world;
        _cleanup_json_ json_t *facts = NULL, *findings = NULL, *repairs = NULL;
        int r;

        r = doctor_gather(w, &facts, reterr);
        if (r < 0)
                return r;
        if (!streq(json_get_string(json_object_get(facts, "cluster"), "list"), "quorum"))
                return fail(reterr, -EHOSTDOWN,
                            "without the cluster's member list nothing can be fixed (%s); see: dhetcd doctor",
                            json_get_string(facts, "cluster_error") ?: "no quorum");
        forget_own_job(w);
        findings = doctor_examine(facts);
        repairs = findings ? choose(w, findings) : NULL;
        if (!repairs)
                return -ENOMEM;
        if (json_array_size(repairs) == 0)
                return fail(reterr, -ENODATA, "nothing was found that is safe to fix; see: dhetcd doctor");
        return save_repair_plan(w, facts, repairs, reterr);
}

const Step step_repair_probe = {
        .name = "repair-probe",
        .title = "Finding what can be fixed",
        .refuses = true,
        .apply = repair_probe_apply,
};
