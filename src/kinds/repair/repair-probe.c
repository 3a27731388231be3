/* SPDX-License-Identifier: LGPL-2.1-or-later */

#include "basic/error.h"
#include "engine/gather.h"
#include "engine/steps/steps.h"
#include "inspect/checks/check.h"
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

static int make_member(Host *h, const ViewMember *m, unsigned number) {
        if (m->learner || !m->endpoint || !m->peer_url)
                return 0;

        h->member_id = m->id;
        h->role = ROLE_MEMBER;
        h->number = number;
        h->name = strdup(m->name);
        h->peer_url = strdup(m->peer_url);
        h->client_url = strdup(m->endpoint);
        return h->name && h->peer_url && h->client_url ? 0 : -ENOMEM;
}

/* A dead learner is removed from the cluster; nothing is done on its host. */
static bool has_repair(const json_t *repairs, const Host *h) {
        json_t *repair;
        size_t i;

        json_array_foreach (repairs, i, repair)
                if (streq(json_get_string(repair, "host"), h->address) &&
                    !streq(json_get_string(repair, "id"), "dead-learner"))
                        return true;
        return false;
}

static int plan_hosts(Work *w, const View *v, const json_t *repairs) {
        unsigned number = 0;

        FOREACH_HOST (h, w, HOSTS_ALL) {
                const ViewMember *m = view_member_at(v, h->address);
                int r = m ? make_member(h, m, ++number) : 0;

                if (r < 0)
                        return r;

                host_set_lost(h, !host_facts_known(&h->facts) ||
                                         !(host_is_member(h) || h->this_host || has_repair(repairs, h)));
        }
        return work_set_voters(w);
}

/* ---- what ---- */

static int choose(Work *w, const View *v, json_t *repairs) {
        _cleanup_(findings_done) Findings findings = {};
        int r;

        r = checks_run(v, MOMENT_DOCTOR, /* baseline= */ NULL, &findings);
        if (r < 0)
                return r;

        for (const Finding *f = findings.first; f; f = f->next) {
                if (!f->fix)
                        continue;
                if (json_array_append_new(repairs, json_pack("{ss ss so}", "id", f->check->id, "host", f->host, "fix",
                                                             finding_fix_write(f->fix))) < 0)
                        return -ENOMEM;

                work_progress(w, "to be fixed: %s on %s: %s", f->check->id, f->host, f->evidence);
        }
        return 0;
}

static int repair_probe_apply(void *world, char **reterr) {
        _cleanup_json_ json_t *repairs = json_array();
        _cleanup_(view_done) View v = {};
        Work *w = world;
        int r;

        r = view_gather_installation(w, &v, reterr);
        if (r < 0)
                return r;
        if (v.cluster.source != LIST_OF_QUORUM)
                return fail(reterr, -EHOSTDOWN,
                            "nothing can be fixed without the cluster's member list (%s); see: dhetcd doctor",
                            v.cluster.error ?: "no quorum");

        r = choose(w, &v, repairs);
        if (r < 0)
                return r;
        if (json_array_size(repairs) == 0)
                return fail(reterr, -ENODATA, "nothing was found that is safe to fix; see: dhetcd doctor");

        w->roster.cluster_id = strdup(work_this_host(w)->facts.cluster_id ?: "-");
        if (!w->roster.cluster_id)
                return -ENOMEM;

        r = plan_hosts(w, &v, repairs);
        if (r < 0)
                return r;

        r = txn_remember(w->transaction, "repairs", TAKE_PTR(repairs), reterr);
        if (r < 0)
                return r;

        return work_save_plan(w, reterr);
}

const Step step_repair_probe = {
        .name = "repair-probe",
        .title = "Finding what can be fixed",
        .refuses = true,
        .apply = repair_probe_apply,
};
