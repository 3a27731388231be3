/* SPDX-License-Identifier: LGPL-2.1-or-later */

#include "quorum.h"

#include <inttypes.h>

#include "basic/advice.h"
#include "basic/error.h"
#include "cluster.h"
#include "engine/gather.h"
#include "inspect/alarm-text.h"

bool quorum_peer_answers(Work *w, const char *peer_url) {
        return inspect_peer_answers(INSPECTOR(w), peer_url);
}

bool quorum_peer_keeps_answering(Work *w, const char *peer_url) {
        const unsigned per_second = 4, seconds = 3;

        for (unsigned i = 0; i < seconds * per_second; i++) {
                if (!quorum_peer_answers(w, peer_url))
                        return false;
                if (work_sleep(w, USEC_PER_SEC / per_second) < 0)
                        break;
        }
        return true;
}

int quorum_watch(Work *w, View *v) {
        return inspect_quorum(INSPECTOR(w), v);
}

/* ---- advice ---- */

static Advice *advise_start(const char *address) {
        return advise_on(address, "Boot the host if it is off, then run", "systemctl start " DH_ETCD_UNIT);
}

/* Returns NULL if there is no member. */
static Advice *advise_starts(char *const *addresses) {
        Advice *all = NULL;

        STRV_FOREACH (address, addresses)
                all = advice_join(all, advise_start(*address));
        return all;
}

/* The rescue is to be run on this host if it is a survivor, else on the first one that answers. */
static Error *advice_on_lost_quorum(Work *w, const View *v) {
        const Host *this = work_this_host(w);
        _cleanup_strv_ char **silent = NULL;
        _cleanup_free_ char *lost = NULL;
        const char *on = NULL;

        FOREACH_VIEW_MEMBER (m, v) {
                if (!m->silent && (!on || (this && streq(m->address, this->address))))
                        on = member_label(m);
                if (m->silent)
                        strv_append(&silent, member_label(m));
        }
        lost = strv_join(silent, ", ");
        return error_new("The quorum is lost: %zu of %zu members answer", view_voters_alive(v), view_voters(v),
                         advise_text("Bring %s back", lost), advise_starts(silent),
                         advise_on(on,
                                   on ? "If a member is permanently lost, run"
                                      : "If a member is permanently lost, run on the member with the newest data",
                                   "dhetcd rescue %s", w->job));
}

static bool is_silent(const View *v, const Host *h) {
        const ViewMember *m = view_member_at(v, h->address);

        return m && m->silent;
}

/* etcd changes no members where too few of them would be connected then. */
static Error *advice_on_silent(Work *w, const View *v) {
        FOREACH_HOST (h, w, HOSTS_ALL) {
                Advice *without = NULL;

                if (host_is_lost(h) && is_silent(v, h))
                        return error_new("%s does not answer", h->address,
                                         advise("Bring that member back, or remove it from the cluster",
                                                "etcdctl.sh member remove %" PRIx64, h->member_id));
                if (host_is_lost(h) || (h->reach != REACH_SILENT && !is_silent(v, h)))
                        continue;
                if (!h->this_host)
                        without = advise("If it is permanently lost", "dhetcd recover --without=%s %s", h->address,
                                         w->job);
                return error_new("%s does not answer", h->address, advise_start(h->address), without);
        }
        return NULL;
}

/* Who takes a job over gets no member list without a quorum; but each member knows whether it votes. */
static bool votes(Work *w, const Host *h) {
        _cleanup_(etcd_status_done) EtcdStatus status = {};

        return host_votes(h) ||
               (h->joins > 0 && h->client_url &&
                etcd_status(w->etcd, h->client_url, LIVENESS_TIMEOUT, &status, NULL) >= 0 && !status.learner);
}

/* The last line of a stuck job contains only its first cause. A retry does not log the outage again. */
static void log_outage(Work *w, const View *v) {
        if (w->transaction && txn_stuck_since(w->transaction) == 0)
                work_event(w, EVENT_SERVICES_DOWN, LOG_ERR, NULL, "Deephaven's etcd is down: %zu of %zu members answer",
                           view_voters_alive(v), view_voters(v));
}

static const char *address_in_plan(uint64_t member_id, const void *userdata) {
        const Work *w = userdata;

        FOREACH_HOST (h, w, HOSTS_ALL)
                if (h->member_id == member_id)
                        return h->address;
        return NULL;
}

/* Explains the cluster's active alarms. Returns 1 if there are any, 0 if not, or an error of etcd-client.h. */
static int alarms_find(Work *w, Error **ret, Error **reterr) {
        _cleanup_(etcd_status_done) EtcdStatus s = {};
        EtcdAlarms alarms;
        Host *leader;
        int r;

        r = cluster_leader(w, &leader, reterr);
        if (r < 0)
                return r;
        r = etcd_alarms(w->etcd, leader->client_url, ETCD_TIMEOUT, &alarms, reterr);
        if (r < 0 || alarms.n_items == 0)
                return r;
        r = etcd_status(w->etcd, leader->client_url, ETCD_TIMEOUT, &s, reterr);
        if (r < 0)
                return r;
        *ret = alarms_explain(&alarms, s.revision, address_in_plan, w);
        return 1;
}

Error *quorum_advice(Work *w) {
        _cleanup_(view_done) View v = {};
        Error *alarms = NULL;

        if (!w->etcd)
                return NULL;

        FOREACH_HOST (h, w, HOSTS_ALL) {
                ViewMember *m;

                if (!votes(w, h))
                        continue;
                m = view_assume_member(&v, h->name, h->peer_url, h->client_url);
                (void) snprintf(m->address, sizeof(m->address), "%s", h->address);
        }

        if (v.cluster.n_members == 1) { /* a single voter needs no rescue to start */
                if (inspect_liveness(INSPECTOR(w), v.cluster.members, /* try_peer_port= */ false) < 0)
                        return NULL;
                if (v.cluster.members->silent)
                        log_outage(w, &v);
        } else if (v.cluster.n_members > 1) {
                if (quorum_watch(w, &v) < 0)
                        return NULL;
                if (view_quorum_is_lost(&v)) {
                        log_outage(w, &v);
                        return advice_on_lost_quorum(w, &v);
                }
        }

        return alarms_find(w, &alarms, NULL) > 0 ? alarms : advice_on_silent(w, &v);
}
