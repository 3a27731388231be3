/* SPDX-License-Identifier: LGPL-2.1-or-later */

#include "quorum.h"

#include <inttypes.h>

#include "alarm.h"
#include "basic/error.h"
#include "cluster.h"

#define ASK_TIMEOUT (3 * USEC_PER_SEC)
#define ROUNDS 4U
#define ROUND_PAUSE (2 * USEC_PER_SEC) /* an election takes one second, and two in a bad network */

void quorum_done(Quorum *q) {
        for (size_t i = 0; i < q->n; i++) {
                free(q->voters[i].address);
                free(q->voters[i].client_url);
                free(q->voters[i].peer_url);
                free(q->voters[i].why);
        }
        free(q->voters);
        *q = (Quorum){};
}

int quorum_add(Quorum *q, const char *address, const char *client_url, const char *peer_url) {
        QuorumVoter *grown = reallocarray(q->voters, q->n + 1, sizeof(QuorumVoter)), *v;

        if (!grown)
                return -ENOMEM;
        q->voters = grown;
        v = q->voters + q->n++;
        *v = (QuorumVoter){ .answer = QUORUM_UNCLEAR,
                            .address = strdup(address),
                            .client_url = strdup(client_url),
                            .peer_url = strdup(peer_url) };
        return v->address && v->client_url && v->peer_url ? 0 : -ENOMEM;
}

/* It asks us for a certificate that we do not have, and so shows that it is there. */
bool quorum_peer_answers(Work *w, const char *peer_url) {
        int r = etcd_has_leader_metric(w->etcd, peer_url, ASK_TIMEOUT, NULL);

        return r >= 0 || !cluster_may_pass(r) || r == -ECONNRESET;
}

static int query_voter(Work *w, QuorumVoter *v) {
        int r;

        free(v->why);
        v->why = NULL;
        r = etcd_has_leader_metric(w->etcd, v->client_url, ASK_TIMEOUT, &v->why);
        if (r == -ECANCELED)
                return r;
        if (r < 0)
                v->answer = cluster_may_pass(r) ? QUORUM_SILENT : QUORUM_UNCLEAR;
        else
                v->answer = r > 0 ? QUORUM_LEADER : QUORUM_NO_LEADER;
        return 0;
}

int quorum_ask(Work *w, Quorum *q) {
        q->alive = q->silent = 0;
        q->leader = false;
        for (size_t i = 0; i < q->n; i++) {
                QuorumVoter *v = q->voters + i;
                int r = query_voter(w, v);

                if (r < 0)
                        return r;
                q->leader = q->leader || v->answer == QUORUM_LEADER;
                q->silent += v->answer == QUORUM_SILENT;
                q->alive += v->answer != QUORUM_SILENT;
        }
        return 0;
}

int quorum_is_lost(Work *w, Quorum *q) {
        for (unsigned round = 0; round < ROUNDS; round++) {
                int r;

                r = round > 0 ? work_sleep(w, ROUND_PAUSE) : 0;
                if (r >= 0)
                        r = quorum_ask(w, q);
                if (r < 0)
                        return r;
                if (q->alive >= q->n / 2 + 1)
                        return 0;
        }
        for (size_t i = 0; i < q->n; i++)
                if (q->voters[i].answer == QUORUM_SILENT && quorum_peer_answers(w, q->voters[i].peer_url)) {
                        q->voters[i].answer = QUORUM_UNCLEAR;
                        q->silent--;
                        q->alive++;
                }
        return q->alive < q->n / 2 + 1 && !q->leader;
}

const char *quorum_words(const QuorumVoter *v) {
        static const char *const words[] = {
                [QUORUM_SILENT] = "does not answer",
                [QUORUM_NO_LEADER] = "answers, and knows no leader",
                [QUORUM_LEADER] = "answers, and knows a leader",
                [QUORUM_UNCLEAR] = "answers, but not as it should",
        };

        return words[v->answer];
}

/* Where the rescue is to be run: here, where this is a survivor, else on the first one that answers. */
static char *advice_of(Work *w, const Quorum *q) {
        const Host *this = work_this_host(w);
        _cleanup_strv_ char **silent = NULL;
        _cleanup_free_ char *lost = NULL;
        const char *on = NULL;

        for (size_t i = 0; i < q->n; i++) {
                const QuorumVoter *v = q->voters + i;

                if (v->answer != QUORUM_SILENT && (!on || (this && streq(v->address, this->address))))
                        on = v->address;
                if (v->answer == QUORUM_SILENT && strv_append(&silent, v->address) < 0)
                        return NULL;
        }
        lost = strv_join(silent, ", ");
        return format("The quorum is lost: %zu of %zu members answer. Bring %s back (boot it; there: systemctl "
                      "start " DH_ETCD_UNIT "). Where a lost one never comes back, run on %s: dhetcd rescue %s",
                      q->alive, q->n, lost ?: "the others", on ?: "the member with the newest data", w->job);
}

static bool is_silent(const Quorum *q, const Host *h) {
        for (size_t i = 0; i < q->n; i++)
                if (streq(q->voters[i].address, h->address))
                        return q->voters[i].answer == QUORUM_SILENT;
        return false;
}

/* etcd changes no members where too few of them would be connected then. */
static char *advice_on_silent(Work *w, const Quorum *q) {
        FOREACH_HOST (h, w, HOSTS_ALL) {
                _cleanup_free_ char *without = NULL;

                if (host_is_lost(h) && is_silent(q, h))
                        return format("%s does not answer. Bring it back, or take it out of the cluster: "
                                      "etcdctl.sh member remove %" PRIx64,
                                      h->address, h->member_id);
                if (host_is_lost(h) || (h->reach != REACH_SILENT && !is_silent(q, h)))
                        continue;
                if (!h->this_host)
                        without = format(". Where it never comes back: dhetcd recover --without=%s %s", h->address,
                                         w->job);
                return format("%s does not answer. Bring it back (boot it; there: systemctl start " DH_ETCD_UNIT ")%s",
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
        _cleanup_(quorum_done) Quorum q = {};
        char *alarms = NULL;
        int lost;

        if (!w->etcd)
                return NULL;
        FOREACH_HOST (h, w, HOSTS_ALL)
                if (votes(w, h) && quorum_add(&q, h->address, h->client_url, h->peer_url) < 0)
                        return NULL;
        lost = q.n > 1 ? quorum_is_lost(w, &q) : quorum_ask(w, &q); /* a single voter needs no rescue to start */
        if (lost != 0)
                return lost > 0 ? advice_of(w, &q) : NULL;
        return alarms_find(w, &alarms, NULL) > 0 ? alarms : advice_on_silent(w, &q);
}
