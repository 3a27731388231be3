/* SPDX-License-Identifier: LGPL-2.1-or-later */

/* Whether etcd serves at the end of a job that has no step which verifies that. */

#include "conclude.h"

#include "engine/gather.h"
#include "engine/left-to-do.h"
#include "engine/notes.h"
#include "protocol/next-steps.h"
#include "systemd/host-state.h"

/* A member that the job has found dead, or has gone on without, is no news. */
static bool is_silent(const Work *w, const ViewMember *m) {
        const Host *h = work_find_host(w, m->address);

        if (m->learner || m->skipped || !member_address(m) || member_works(m) || member_runs_without_status(m))
                return false;
        return !h || (host_votes(h) && !host_is_lost(h) && !host_leaves(h) && !h->member_down);
}

/* Returns the state of an EtcdTrouble, or NULL if all is well. */
static const char *ask_cluster(Work *w, View *v) {
        _cleanup_(host_facts_done) HostFacts own = {};

        if (view_open(w, &own, NULL) < 0 || view_gather_cluster(w, &own, v, NULL) < 0 || view_login_is_refused(v))
                return ETCD_UNKNOWN;
        if (v->cluster.source != LIST_OF_QUORUM)
                return ETCD_DOWN;

        FOREACH_VIEW_MEMBER (m, v)
                if (is_silent(w, m))
                        return ETCD_DEGRADED;
        return NULL;
}

void etcd_note_trouble(Work *w) {
        const EtcdTrouble *earlier = NOTES(w, job_notes).etcd_trouble; /* says why the job has not started a member */
        uint64_t deadline = now_boot() + (w->plan->decides_without_etcd ? 0 : ROLLBACK_VERIFY_TIMEOUT);
        const char *command = job_has_run_installer(w) ? START_ETCD_COMMAND : "dhetcd doctor";
        _cleanup_(view_done) View v = {};
        EtcdTrouble trouble = {};

        w->etcd = etcd_client_free(w->etcd); /* a rollback and the installer both change the root client's files */
        do
                trouble.state = host_goes_down() ? ETCD_UNKNOWN : ask_cluster(w, &v);
        while (trouble.state && !streq(trouble.state, ETCD_UNKNOWN) && now_boot() < deadline &&
               work_sleep(w, VERIFY_INTERVAL) >= 0);

        if (!trouble.state && !earlier)
                return;

        /* The installer's host may be outside the cluster, and have no root client. */
        if (streq(trouble.state, ETCD_UNKNOWN) && (earlier || !txn_is_back(w->transaction)))
                return;

        trouble.members = pool_calloc(&v.pool, v.cluster.n_members, sizeof(ProcessNote));
        FOREACH_VIEW_MEMBER (m, &v) {
                ProcessNote note = { m->address, "etcd", "it does not serve", command };

                if (!trouble.members || streq(trouble.state, ETCD_UNKNOWN) || !is_silent(w, m))
                        continue;
                for (size_t i = 0; earlier && i < earlier->n_members; i++)
                        if (streq(earlier->members[i].host, m->address))
                                note = earlier->members[i];

                work_event(w, EVENT_CHECK_WARNING, LOG_WARNING, NULL, "etcd on %s: %s", note.host, note.status);
                trouble.members[trouble.n_members++] = note;
        }
        (void) (NOTE(w, job_notes, etcd_trouble, trouble.state ? &trouble : NULL, NULL) < 0);
}
