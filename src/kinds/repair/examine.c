/* SPDX-License-Identifier: LGPL-2.1-or-later */

#include "basic/advice.h"
#include "engine/gather.h"
#include "engine/notes.h"
#include "inspect/checks/check.h"
#include "repair.h"

/* ---- the hosts ---- */

static void make_member(Host *h, const ViewMember *m, unsigned number) {
        if (m->learner || !m->endpoint || !m->peer_url)
                return;

        h->member_id = m->id;
        h->role = ROLE_MEMBER;
        h->number = number;
        h->name = xstrdup(m->name);
        h->peer_url = xstrdup(m->peer_url);
        h->client_url = xstrdup(m->endpoint);
}

/* A dead learner is removed from the cluster; nothing is done on its host. */
static bool has_repair(const Work *w, const Host *h) {
        const RepairNotes notes = NOTES(w, repair_notes);

        FOREACH_ITEM (repair, &notes, repairs)
                if (streq(repair->host, h->address) && !streq(repair->id, "dead-learner"))
                        return true;
        return false;
}

static void plan_hosts(Work *w, const View *v) {
        unsigned number = 0;

        FOREACH_HOST (h, w, HOSTS_ALL) {
                const ViewMember *m = view_member_at(v, h->address);

                if (m)
                        make_member(h, m, ++number);

                host_set_lost(h,
                              !host_facts_known(&h->facts) || !(host_is_member(h) || h->this_host || has_repair(w, h)));
        }
}

/* ---- the findings ---- */

static int gather_as_doctor(Work *w, Examined *x, Error **reterr) {
        View *v = &x->view;
        int r;

        r = view_gather_installation(w, v, reterr);
        if (r < 0)
                return r;

        if (v->cluster.source != LIST_OF_QUORUM)
                return fail(reterr, -EHOSTDOWN, "nothing can be fixed without the cluster's member list (%s)",
                            v->cluster.error ?: PLAIN("no quorum"), advise_doctor());

        return repair_gather_clients(w, v, reterr);
}

static int choose_repairs(Work *w, Examined *x, Error **reterr) {
        _cleanup_(findings_done) Findings findings = {};
        int r;

        checks_run(&x->view, MOMENT_DOCTOR, /* baseline= */ NULL, &findings);

        for (const Finding *f = findings.first; f; f = f->next) {
                if (!f->fix)
                        continue;

                const Repair repair = { f->check->id, f->host, *f->fix };
                r = NOTE_APPEND(w, repair_notes, repairs, &repair, NULL, reterr);
                if (r < 0)
                        return r;

                work_progress(w, "to be fixed: %s on %s: %s", f->check->id, f->host, f->evidence->text);
        }
        plan_hosts(w, &x->view);
        return 0;
}

/* A host that does not answer has no part in the job. */
static int name_cluster(Work *w, Examined *x, Error **reterr) {
        roster_set_cluster_id(&w->roster, x->own.cluster_id ?: "-");
        return 0;
}

static int require_repairs(Work *w, Examined *x, Error **reterr) {
        if (NOTES(w, repair_notes).n_repairs == 0)
                return fail(reterr, -ENODATA, "nothing was found that is safe to fix", advise_doctor());
        return 0;
}

const Examination repair_examination = {
        .moment = MOMENT_DOCTOR,
        .flags = EXAMINE_MENDS,
        .list_members = gather_as_doctor,
        .choose_hosts = choose_repairs,
        .check_hosts = name_cluster,
        .judge = require_repairs,
};
