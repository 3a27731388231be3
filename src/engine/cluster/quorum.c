/* SPDX-License-Identifier: LGPL-2.1-or-later */

#include "quorum.h"

#include <inttypes.h>

#include "alarm.h"
#include "basic/error.h"
#include "cluster.h"

#define ASK_TIMEOUT (3 * USEC_PER_SEC)
#define ROUNDS 4U
#define ROUND_PAUSE (2 * USEC_PER_SEC) /* an election takes one second, and two in a bad network */

/* The peer port asks for a certificate that the worker does not have, and so shows that the member is there. */
bool quorum_peer_answers(Work *w, const char *peer_url) {
        int r = etcd_has_leader_metric(w->etcd, peer_url, ASK_TIMEOUT, NULL);

        return r >= 0 || !cluster_may_pass(r) || r == -ECONNRESET;
}

int quorum_read_sign(Work *w, const char *endpoint, MemberSign *ret, char **reterr) {
        _cleanup_free_ char *why = NULL;
        int r;

        *ret = SIGN_UNKNOWN;
        r = etcd_has_leader_metric(w->etcd, endpoint, ASK_TIMEOUT, &why);
        if (r == -ECANCELED || cluster_may_pass(r))
                return fail(reterr, r, "%s", error_text(why, r));
        if (r >= 0)
                *ret = r > 0 ? SIGN_LEADER : SIGN_NO_LEADER;
        return 0;
}

int quorum_ask_member(Work *w, ViewMember *m, bool try_peer_port) {
        int r;

        if (!m->endpoint)
                return 0;

        free(TAKE_PTR(m->error));
        r = quorum_read_sign(w, m->endpoint, &m->sign, &m->error);
        if (r == -ECANCELED)
                return r;
        if (r < 0) {
                m->silent = !(try_peer_port && m->peer_url && quorum_peer_answers(w, m->peer_url));
                return 0;
        }
        m->silent = false;

        /* A learner never forgets its leader. Only a voter with a quorum answers a request that goes through raft. */
        if (m->vote_unknown && m->sign == SIGN_LEADER && try_peer_port) {
                _cleanup_free_ char *alarms = NULL;

                m->vote_unknown = etcd_alarms(w->etcd, m->endpoint, ASK_TIMEOUT, &alarms, NULL) < 0;
        }
        return 1;
}

int quorum_watch(Work *w, View *v) {
        for (unsigned round = 1;; round++) {
                int r;

                FOREACH_VIEW_MEMBER (m, v) {
                        r = quorum_ask_member(w, m, /* try_peer_port= */ round == ROUNDS);
                        if (r < 0)
                                return r;
                }
                if (round == ROUNDS || view_majority_is_alive(v))
                        return 0;

                r = work_sleep(w, ROUND_PAUSE);
                if (r < 0)
                        return r;
        }
}

/* ---- advice ---- */

/* The rescue is to be run on this host if it is a survivor, else on the first one that answers. */
static char *advice_on_lost_quorum(Work *w, const View *v) {
        const Host *this = work_this_host(w);
        _cleanup_strv_ char **silent = NULL;
        _cleanup_free_ char *lost = NULL;
        const char *on = NULL;

        FOREACH_VIEW_MEMBER (m, v) {
                if (!m->silent && (!on || (this && streq(m->address, this->address))))
                        on = member_label(m);
                if (m->silent && strv_append(&silent, member_label(m)) < 0)
                        return NULL;
        }
        lost = strv_join(silent, ", ");
        return format("The quorum is lost: %zu of %zu members answer. Bring %s back (boot the host, then: systemctl "
                      "start " DH_ETCD_UNIT "). If a member is permanently lost, run on %s: dhetcd rescue %s",
                      view_voters_alive(v), view_voters(v), lost ?: "the others",
                      on ?: "the member with the newest data", w->job);
}

static bool is_silent(const View *v, const Host *h) {
        const ViewMember *m = view_member_at(v, h->address);

        return m && m->silent;
}

/* etcd changes no members where too few of them would be connected then. */
static char *advice_on_silent(Work *w, const View *v) {
        FOREACH_HOST (h, w, HOSTS_ALL) {
                _cleanup_free_ char *without = NULL;

                if (host_is_lost(h) && is_silent(v, h))
                        return format("%s does not answer. Bring it back, or remove it from the cluster: etcdctl.sh "
                                      "member remove %" PRIx64,
                                      h->address, h->member_id);
                if (host_is_lost(h) || (h->reach != REACH_SILENT && !is_silent(v, h)))
                        continue;
                if (!h->this_host)
                        without = format(". If it is permanently lost: dhetcd recover --without=%s %s", h->address,
                                         w->job);
                return format("%s does not answer. Bring it back (boot the host, then: systemctl start " DH_ETCD_UNIT
                              ")%s",
                              h->address, without ?: "");
        }
        return NULL;
}

/* Who takes a job over gets no member list without a quorum; but each member knows whether it votes. */
static bool votes(Work *w, const Host *h) {
        _cleanup_(etcd_status_done) EtcdStatus status = {};

        return host_votes(h) ||
               (h->joins > 0 && h->client_url && etcd_status(w->etcd, h->client_url, ASK_TIMEOUT, &status, NULL) >= 0 &&
                !status.learner);
}

char *quorum_advice(Work *w) {
        _cleanup_(view_done) View v = {};
        char *alarms = NULL;

        if (!w->etcd)
                return NULL;

        FOREACH_HOST (h, w, HOSTS_ALL) {
                ViewMember *m;

                if (!votes(w, h))
                        continue;
                if (view_assume_member(&v, h->name, h->peer_url, h->client_url, &m) < 0)
                        return NULL;
                (void) snprintf(m->address, sizeof(m->address), "%s", h->address);
        }

        if (v.cluster.n_members == 1) { /* a single voter needs no rescue to start */
                if (quorum_ask_member(w, v.cluster.members, /* try_peer_port= */ false) < 0)
                        return NULL;
        } else if (v.cluster.n_members > 1) {
                if (quorum_watch(w, &v) < 0)
                        return NULL;
                if (view_quorum_is_lost(&v))
                        return advice_on_lost_quorum(w, &v);
        }

        return alarms_find(w, &alarms, NULL) > 0 ? alarms : advice_on_silent(w, &v);
}
