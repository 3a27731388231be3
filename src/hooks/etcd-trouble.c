/* SPDX-License-Identifier: LGPL-2.1-or-later */

#include "etcd-trouble.h"

#include "engine/cluster/rolling-restart.h"
#include "engine/gather.h"
#include "engine/notes.h"
#include "site/effects.h"
#include "site/member-query.h"
#include "site/node-queries.h"
#include "systemd/host-state.h"

/* A member that the job has found dead, or has gone on without, is no news. */
static bool is_silent(const Work *w, const View *v, const ViewMember *m) {
        const Host *h = work_find_host(w, m->address);

        if (m->learner || m->skipped || !member_address(m) || member_works(m) || member_runs_without_status(m))
                return false;

        /* Without a quorum, a member that answers is only waiting for the others. */
        if (v->cluster.source != LIST_OF_QUORUM && m->health == MEMBER_NO_LEADER)
                return false;
        return !h || (host_votes(h) && !host_is_lost(h) && !host_leaves(h) && !h->member_down);
}

/* These return the state of an EtcdTrouble, or NULL if all is well, and list the voters that do not serve. For
 * those that accept connections, such as one with an untrusted certificate, `errors` maps the address to the error. */
static const char *ask_etcd(Work *w, char ***silent, json_t *errors) {
        _cleanup_(host_facts_done) HostFacts own = {};
        _cleanup_(view_done) View v = {};

        if (view_gather_cluster(w, &own, &v, NULL) < 0 || view_login_is_refused(&v))
                return ETCD_UNKNOWN;

        FOREACH_VIEW_MEMBER (m, &v)
                if (is_silent(w, &v, m))
                        strv_append(silent, m->address);

        if (v.cluster.source != LIST_OF_QUORUM)
                return ETCD_DOWN;

        FOREACH_VIEW_MEMBER (m, &v)
                if (m->error && m->endpoint && !m->silent)
                        (void) json_object_set_new(errors, m->address, json_string(error_first_cause(m->error, 0)));
        return *silent ? ETCD_DEGRADED : NULL;
}

static const char *ask_other_host(Work *w, char ***silent) {
        _cleanup_(cluster_status_done) ClusterStatus cluster = {};

        if (install_query_cluster(w, &cluster) < 0)
                return ETCD_UNKNOWN;

        /* Without a quorum, a running member has no status, and is reported as having no leader. */
        FOREACH_ITEM (m, &cluster, members) {
                if (streq(m->role, "learner") || m->answers || streq(m->health, "no leader"))
                        continue;
                strv_append(silent, m->address);
        }

        if (cluster.lost)
                return ETCD_DOWN;
        return *silent ? ETCD_DEGRADED : NULL;
}

static const char *ask_cluster(Work *w, char ***silent, json_t *errors) {
        (void) json_object_clear(errors);
        strv_free(TAKE_PTR(*silent));
        if (host_goes_down())
                return ETCD_UNKNOWN;
        if (cluster_is_queried_elsewhere(w))
                return ask_other_host(w, silent);
        return ask_etcd(w, silent, errors);
}

/* If the job has already waited for a host in vain, a missing member is no reason to keep Deephaven down for longer.
 * It is still asked twice, so that one lost reply is not reported as a dead member. */
static bool may_pass(const Work *w, const char *state, unsigned n_queries) {
        if (!state || streq(state, ETCD_UNKNOWN))
                return false;
        return streq(state, ETCD_DOWN) || !w->waited_in_vain || n_queries < 2;
}

void etcd_note_trouble(Work *w) {
        const EtcdTrouble *earlier = NOTES(w, job_notes).etcd_trouble; /* says why the job has not started a member */
        uint64_t deadline = now_boot() + (w->plan->decides_without_etcd ? 0 : ROLLBACK_VERIFY_TIMEOUT);
        const char *command = job_has_run_installer(w) ? START_ETCD_COMMAND : "dhetcd doctor";
        _cleanup_(pool_freep) Pool *pool = NULL;
        _cleanup_strv_ char **silent = NULL;
        _cleanup_json_ json_t *errors = json_object();
        EtcdTrouble trouble = {};
        unsigned n_queries = 0;

        w->etcd = etcd_client_free(w->etcd); /* a rollback and the installer both change the root client's files */
        do
                trouble.state = ask_cluster(w, &silent, errors);
        while (may_pass(w, trouble.state, ++n_queries) && now_boot() < deadline && work_sleep(w, VERIFY_INTERVAL) >= 0);

        /* A pause of writes is over only when a quorum has answered. */
        if (!trouble.state || streq(trouble.state, ETCD_DEGRADED))
                (void) (cluster_note_running(w, silent, NULL) < 0);

        if (!trouble.state && !earlier)
                return;

        /* The installer's host may be outside the cluster, and have no way to query it. */
        if (streq(trouble.state, ETCD_UNKNOWN) && (earlier || !txn_is_back(w->transaction)))
                return;

        trouble.members = pool_calloc(&pool, strv_length(silent), sizeof(ProcessNote));
        STRV_FOREACH (address, silent) {
                ProcessNote note = { *address, "etcd", "it does not serve", command };
                const char *error = json_get_string(errors, *address);

                if (streq(trouble.state, ETCD_UNKNOWN))
                        continue;
                if (error)
                        note = (ProcessNote){ *address, "etcd", error, "dhetcd doctor", .condition = SERVICE_FAILING };
                for (size_t i = 0; earlier && i < earlier->n_members; i++)
                        if (streq(earlier->members[i].host, *address))
                                note = earlier->members[i];

                work_event(w, EVENT_CHECK_WARNING, LOG_WARNING, NULL, "etcd on %s: %s", note.host, note.status);
                trouble.members[trouble.n_members++] = note;
        }
        (void) (NOTE(w, job_notes, etcd_trouble, trouble.state ? &trouble : NULL, NULL) < 0);
}
