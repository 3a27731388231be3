/* SPDX-License-Identifier: LGPL-2.1-or-later */

#include "cluster.h"

#include <inttypes.h>

#include "basic/advice.h"
#include "engine/notes.h"
#include "engine/retry.h"
#include "engine/work.h"

#define TIMEOUT_MEMORY (180 * USEC_PER_SEC)

/* ---- the history of the voters ---- */

/* Adds an entry to the voter history in the job's log if this member list differs from the last one in the number of
 * voters, or of those that the job has found dead. The report draws the fault tolerance from it.
 * Never fails the job. */
static void voter_history_note(Work *w, const EtcdMembers *members) {
        VoterCount count = { .usec = now_real() };
        const VoterCount *last;
        JobNotes notes;

        /* A probe has no log, and a worker that runs no step sees the cluster as later jobs have left it. */
        if (!w->transaction || (!w->step && w->revert != REVERT_GOES))
                return;

        for (const EtcdMember *m = members->items; m < members->items + members->n; m++) {
                const Host *h = work_find_member(w, m->id);

                count.voters += !m->learner;
                count.dead += !m->learner && h && host_is_lost(h);
        }

        notes = NOTES(w, job_notes);
        last = notes.n_voter_history > 0 ? notes.voter_history + notes.n_voter_history - 1 : NULL;
        if (last && last->voters == count.voters && last->dead == count.dead)
                return;

        (void) (NOTE_APPEND(w, job_notes, voter_history, &count, NULL, NULL) < 0);
}

/* ---- who is there ---- */

int cluster_persist(Work *w, Attempt ask, void *userdata, Error **reterr) {
        const Retry retry = {
                .timeout = HOST_UNREACHABLE_USEC,
                .interval = USEC_PER_SEC,
                .is_transient = etcd_error_is_transient,
                .announce = true,
        };

        return work_retry(w, &retry, ask, userdata, reterr);
}

/* After a restore, members that were left out may run again as another cluster, with the same URLs and member IDs. */
static int check_identity(const Work *w, const Host *h, uint64_t cluster_id, Error **reterr) {
        if (w->roster.etcd_cluster_id == 0 || cluster_id == w->roster.etcd_cluster_id)
                return 0;

        return fail(reterr, -EUCLEAN, "%s answers for cluster %" PRIx64 " instead of %" PRIx64, h->address, cluster_id,
                    w->roster.etcd_cluster_id, advise_doctor());
}

static bool is_timeout(int result) {
        return result == -ETIMEDOUT || result == -EHOSTUNREACH;
}

/* Records whether a request to this member has timed out. Each request to a lost member costs a timeout, during which
 * Deephaven may be down. Requests that any voter can answer therefore go to the other voters first. */
static void note_reply(Host *h, int result) {
        h->etcd_timed_out = is_timeout(result) ? now_boot() : 0;
}

static bool has_just_timed_out(const Host *h) {
        return h->etcd_timed_out > 0 && now_boot() < h->etcd_timed_out + TIMEOUT_MEMORY;
}

static int status_of(Work *w, const Host *h, EtcdStatus *ret, Error **reterr) {
        int r;

        r = etcd_status(w->etcd, h->client_url, ETCD_TIMEOUT, ret, reterr);
        if (r < 0)
                return r;

        return check_identity(w, h, ret->cluster_id, reterr);
}

/* A new node, or the member that is removed, may have taken the job over from the only member that stays. That host
 * stays fenced when it returns, but its etcd may be the only one that can answer. Returns that member, or NULL. */
static Host *fenced_only_member(const Work *w) {
        Host *found = NULL;

        FOREACH_HOST (h, w, HOSTS_ALL) {
                if (h->joins > 0 || !host_is_member(h) || (h->this_host && host_leaves(h)))
                        continue;
                if (!host_is_lost(h) || !streq(h->address, w->taken_over_from))
                        return NULL;
                found = h;
        }
        return found;
}

/* Asks either the voters that have just timed out, or the others. A voter that has timed out after `since` is not
 * asked again. Updates *leader, and *last with the newest failure. */
static int ask_for_leader(Work *w, bool timed_out, uint64_t since, uint64_t *leader, Error **last, Error **reterr) {
        FOREACH_HOST (h, w, HOSTS_VOTERS) {
                _cleanup_(etcd_status_done) EtcdStatus s = {};
                _cleanup_free_ Error *why = NULL;
                int r;

                if (has_just_timed_out(h) != timed_out || h->etcd_timed_out > since)
                        continue;

                r = status_of(w, h, &s, &why);
                if (r == -ECANCELED)
                        return r;

                note_reply(h, r);
                if (r < 0 || s.leader == 0) {
                        free(*last);
                        *last = r < 0 ? TAKE_PTR(why) : error_new("%s has no leader", h->client_url);
                        continue;
                }
                if (*leader != 0 && s.leader != *leader)
                        return fail(reterr, -EHOSTDOWN, "members do not agree on a leader: %" PRIx64 " and %" PRIx64,
                                    *leader, s.leader);
                *leader = s.leader;
        }
        return 0;
}

int cluster_leader(Work *w, Host **ret, Error **reterr) {
        _cleanup_free_ Error *last = NULL;
        uint64_t leader = 0, began = now_boot();
        int r;

        r = ask_for_leader(w, /* timed_out= */ false, began, &leader, &last, reterr);
        if (r < 0)
                return r;

        if (leader == 0) {
                r = ask_for_leader(w, /* timed_out= */ true, began, &leader, &last, reterr);
                if (r < 0)
                        return r;
        }

        if (leader == 0 && fenced_only_member(w)) {
                _cleanup_(etcd_status_done) EtcdStatus s = {};

                if (status_of(w, fenced_only_member(w), &s, NULL) >= 0)
                        leader = s.leader;
        }
        if (leader == 0)
                return fail(reterr, -EHOSTDOWN, "no member has a leader: %s", last ?: PLAIN("none answered"));
        *ret = work_find_member(w, leader);
        if (!*ret)
                return fail(reterr, -EHOSTDOWN, "the leader %" PRIx64 " is not one of the job's members", leader);
        return 0;
}

static int members_of(Work *w, const Host *voter, EtcdMembers **ret, Error **reterr) {
        _cleanup_(etcd_members_freep) EtcdMembers *members = NULL;
        int r;

        r = etcd_alarms(w->etcd, voter->client_url, ETCD_TIMEOUT, /* ret= */ NULL, reterr);
        if (r < 0)
                return r;

        r = etcd_member_list(w->etcd, voter->client_url, /* linearizable= */ true, ETCD_TIMEOUT, &members, reterr);
        if (r < 0)
                return r;

        r = check_identity(w, voter, members->cluster_id, reterr);
        if (r < 0)
                return r;

        voter_history_note(w, members);
        *ret = TAKE_PTR(members);
        FOREACH_HOST (h, w, HOSTS_NEW) {
                const EtcdMember *m = h->member_id != 0 ? etcd_members_find_id(*ret, h->member_id) : NULL;

                host_set_promoted(h, m && !m->learner);
        }
        return 0;
}

/* The order in which the hosts are queried for the member list. Hosts that are not known as voters are included,
 * because a new node may have been promoted since the job last read the list. */
typedef enum SourceRank { SOURCE_VOTER, SOURCE_SLOW_VOTER, SOURCE_OTHER, _SOURCE_END } SourceRank;

static SourceRank rank_as_source(const Host *h) {
        if (!host_votes(h))
                return SOURCE_OTHER;
        return has_just_timed_out(h) ? SOURCE_SLOW_VOTER : SOURCE_VOTER;
}

int cluster_members(Work *w, EtcdMembers **ret, Error **reterr) {
        _cleanup_free_ Error *last = NULL;
        uint64_t began = now_boot();
        int result = -EHOSTDOWN;

        for (SourceRank source = 0; source < _SOURCE_END; source++)
                FOREACH_HOST (h, w, HOSTS_PRESENT) {
                        _cleanup_free_ Error *why = NULL;
                        int r;

                        /* Who takes a job over does not know yet which of the new nodes are members. */
                        if (h->number == 0 || (h->member_id == 0 && !w->taken_over_from))
                                continue;
                        if (rank_as_source(h) != source || h->etcd_timed_out > began)
                                continue;

                        r = members_of(w, h, ret, &why);
                        note_reply(h, r);
                        if (r >= 0 || r == -ECANCELED)
                                return r;
                        if (source == SOURCE_OTHER)
                                continue;
                        result = r;
                        free(last);
                        last = TAKE_PTR(why);
                }

        if (fenced_only_member(w) && members_of(w, fenced_only_member(w), ret, NULL) >= 0)
                return 0;

        return fail(reterr, result, "no member returns the member list: %s", CAUSE(last, result));
}

int cluster_change(Work *w, const Host *but, ClusterCall call, void *userdata, Error **reterr) {
        _cleanup_free_ Error *first = NULL;
        Host *leader;
        int r;

        r = cluster_leader(w, &leader, reterr);
        if (r < 0)
                return r;
        if (leader == but)
                return fail(reterr, -EAGAIN, "%s has just become the leader", leader->address);

        r = call(w, leader, userdata, &first);
        if (r >= 0)
                return r;
        if (r != -EHOSTDOWN)
                return fail_with(reterr, r, first);

        FOREACH_HOST (h, w, HOSTS_VOTERS) {
                int k;

                if (h == leader || h == but)
                        continue;
                k = call(w, h, userdata, NULL);
                if (k == -ECANCELED)
                        return k;
                if (k == -ETIMEDOUT || k == -ECONNRESET)
                        cluster_note_late(w); /* it may have handed it on */
                if (k < 0)
                        continue;
                work_progress(w, "%s carried it out; the leader %s wrongly considers a member lost", h->address,
                              leader->address);
                return k;
        }
        return fail_with(reterr, r, first);
}

void cluster_note_late(Work *w) {
        w->late_since = now_boot();
}

int cluster_wait_late(Work *w, Error **reterr) {
        uint64_t until = w->late_since + LATE_REQUEST + 2 * roster_election_timeout(&w->roster), now = now_boot();

        if (w->late_since == 0)
                return 0;
        if (now < until)
                work_progress(w, "waiting %u s, because an unanswered request to etcd may still take effect",
                              (unsigned) ((until - now) / USEC_PER_SEC) + 1);
        while (now_boot() < until) {
                int r = work_sleep(w, POLL_INTERVAL);

                if (r < 0)
                        return fail(reterr, r, "%s", strerror(-r));
        }
        return 0;
}

static int check_member(const EtcdMembers *m, const Host *h, Error **reterr) {
        const EtcdMember *found = etcd_members_find_id(m, h->member_id);

        if (!found && etcd_members_find_peer(m, h->peer_url))
                return fail(reterr, -EUCLEAN, "%s has become a member anew, with another ID", h->address);
        if (!found)
                return fail(reterr, -ENOENT, "%s is no longer in the member list", h->address);
        if (found->learner)
                return fail(reterr, -EUCLEAN, "%s is a learner in the member list, not a voter", h->address);
        if (strv_length(found->peer_urls) != 1 || !streq(found->peer_urls[0], h->peer_url))
                return fail(reterr, -EUCLEAN, "%s has a peer URL other than %s in the member list", h->address,
                            h->peer_url);
        return 0;
}

int cluster_check_members(Work *w, const EtcdMembers *m, bool with_new, Error **reterr) {
        size_t expected = 0;

        FOREACH_HOST (h, w, HOSTS_ALL) {
                int r;

                if (h->role == ROLE_LEFT) { /* it has left, or is dead and about to */
                        expected += !with_new && etcd_members_find_id(m, h->member_id);
                        continue;
                }
                if (h->number == 0 || (h->joins > 0 && !with_new))
                        continue;
                if (host_is_lost(h) && !etcd_members_find_peer(m, h->peer_url))
                        continue; /* somebody has taken it out of the cluster */
                r = check_member(m, h, reterr);
                if (r < 0)
                        return r;
                expected++;
        }
        if (m->n != expected)
                return fail(reterr, -EUCLEAN, "the member list has %zu members instead of %zu", m->n, expected,
                            advise("For details, run", "etcdctl.sh member list"));
        return 0;
}

/* ---- how far they are ---- */

/* Checks that the host of a member that does not answer is still reachable. etcd may need minutes to load a large
 * database, and the job waits for that. It waits for an unreachable host only as for any short fault, because Deephaven
 * may be down. */
static int check_host_is_up(Work *w, const Host *h, Error **reterr) {
        _cleanup_(host_facts_done) HostFacts facts = {};
        _cleanup_free_ Error *why = NULL;
        int r;

        if (work_patience(w) == 0 || host_is_lost(h))
                return 0;

        r = host_describe(h->client, CALL_TIMEOUT, &facts, &why);
        if (r == -ECANCELED || (r == -EHOSTUNREACH && w->waited_in_vain))
                return fail_with(reterr, r, why);
        return 0;
}

int cluster_caught_up(Work *w, const Host *h, uint64_t margin, uint64_t *ret_index, uint64_t *ret_leader_index,
                      Error **reterr) {
        _cleanup_(etcd_status_done) EtcdStatus leader_status = {}, s = {};
        Host *leader;
        int r;

        r = cluster_leader(w, &leader, reterr);
        if (r < 0)
                return r == -ECANCELED ? r : 0;

        /* The leader is asked first: what it had then, the other must have now. */
        r = etcd_status(w->etcd, leader->client_url, ETCD_TIMEOUT, &leader_status, reterr);
        if (r < 0)
                return r == -ECANCELED ? r : 0;

        r = status_of(w, h, &s, reterr);
        if (r == -ECANCELED)
                return r;
        if (is_timeout(r))
                return check_host_is_up(w, h, reterr);
        if (r < 0)
                return 0;

        if (ret_index)
                *ret_index = s.raft_applied_index;
        if (ret_leader_index)
                *ret_leader_index = leader_status.raft_index;

        if (s.member_id != h->member_id) {
                (void) fail(reterr, -EUCLEAN, "%s answers as member %" PRIx64 " instead of %" PRIx64, h->client_url,
                            s.member_id, h->member_id);
                return 0;
        }
        if (s.leader != leader->member_id) {
                (void) fail(reterr, -EHOSTDOWN, "%s has no leader yet", h->client_url);
                return 0;
        }
        if (s.raft_applied_index + margin < leader_status.raft_index) {
                (void) fail(reterr, -EAGAIN, "%s has applied %" PRIu64 " of %" PRIu64 " entries", h->client_url,
                            s.raft_applied_index, leader_status.raft_index);
                return 0;
        }
        return 1;
}

int cluster_mark(Work *w, uint64_t *ret_index, Error **reterr) {
        _cleanup_(etcd_status_done) EtcdStatus s = {};
        Host *leader;
        int r;

        r = cluster_leader(w, &leader, reterr);
        if (r >= 0)
                r = etcd_alarms(w->etcd, leader->client_url, ETCD_TIMEOUT, /* ret= */ NULL, reterr);
        if (r >= 0)
                r = etcd_status(w->etcd, leader->client_url, ETCD_TIMEOUT, &s, reterr);
        if (r >= 0)
                *ret_index = s.raft_applied_index;
        return r;
}

static int has_caught_up(Work *w, void *host, Error **reterr) {
        return cluster_caught_up(w, host, CAUGHT_UP_MARGIN, NULL, NULL, reterr);
}

int cluster_wait_caught_up(Work *w, const Host *h, uint64_t timeout, Error **reterr) {
        int r;

        r = work_poll(w, &(Poll){ .until = now_boot() + timeout }, has_caught_up, (Host *) h, reterr);
        if (r < 0)
                return r;
        if (r == 0)
                return fail_prefix(reterr, -ETIMEDOUT, "%s has not caught up with the leader within %" PRIu64 " s",
                                   h->address, timeout / USEC_PER_SEC);
        return 0;
}

/* ---- a write ---- */

char *cluster_probe_key(const Work *w) {
        return format("dhetcd/probe/%s", w->job);
}

int cluster_prove_write(Work *w, const Host *h, Error **reterr) {
        _cleanup_free_ char *key = cluster_probe_key(w);
        int r;

        r = etcd_put_and_read(w->etcd, h->client_url, key, w->job, ETCD_TIMEOUT, reterr);
        return r < 0 ? r : etcd_delete(w->etcd, h->client_url, key, ETCD_TIMEOUT, reterr);
}

int cluster_forget_probe(Work *w, Error **reterr) {
        _cleanup_free_ char *key = cluster_probe_key(w);
        Host *leader;
        int r = cluster_leader(w, &leader, reterr);

        return r < 0 ? r : etcd_delete(w->etcd, leader->client_url, key, ETCD_TIMEOUT, reterr);
}
