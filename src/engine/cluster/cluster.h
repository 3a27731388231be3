/* SPDX-License-Identifier: LGPL-2.1-or-later */
#pragma once

/* What several steps ask of the etcd cluster. All errors say endpoint or host. */

#include "engine/retry.h"
#include "inspect/view.h"

#define CAUGHT_UP_MARGIN 10U /* entries: what a healthy voter may lag under load between two questions */

/* Retries after transient errors for up to 15 s, as calls to a briefly unreachable host do. Returns 0 or more, or the
 * last error. */
int cluster_persist(Work *w, Attempt ask, void *userdata, Error **reterr) _must_check_;

/* The voter that leads, as all voters that answer say. -EHOSTDOWN where none does, or they disagree. */
int cluster_leader(Work *w, Host **ret, Error **reterr) _must_check_;

/* The linearizable member list, from any voter that answers. It has everything that was asked before: a change whose
 * answer was lost may still be in the leader's log, uncommitted, and a read alone does not wait for it; so one more
 * entry, as with cluster_mark(), comes after it first. Which of the job's nodes have a vote is known from it on. */
int cluster_members(Work *w, EtcdMembers **ret, Error **reterr) _must_check_;

/* A change of members, asked of one voter. */
typedef int (*ClusterCall)(Work *w, const Host *voter, void *userdata, Error **reterr);

/* The call to the leader and, where it refuses it as "unhealthy cluster" (-EHOSTDOWN), to each other voter that is
 * not `but` (may be NULL), the node that it is about; the leader's error where all refuse. A voter checks its own
 * connections only, and etcd 3.5 may take a connected peer for lost until it is restarted: a dial that times out after
 * the streams are up again says so last (server/etcdserver/api/rafthttp/pipeline.go), and nothing corrects it. */
int cluster_change(Work *w, const Host *but, ClusterCall call, void *userdata, Error **reterr) _must_check_;

/* Notes that a membership change was requested, now or by a worker that has died, and may still take effect. */
void cluster_note_late(Work *w);
/* Waits until such a change has taken effect or never will. Call it before the member list decides whether a job is
 * completed or rolled back. */
int cluster_wait_late(Work *w, Error **reterr) _must_check_;

/* Whether a member is in quorum now: answers, knows a leader, and has applied what the leader had committed before it
 * was asked, but for the margin. 1 yes; 0 no, with why in *reterr; -ECANCELED. An addition gets -EHOSTUNREACH
 * if it has waited in vain for the member's host. */
int cluster_caught_up(Work *w, const Host *h, uint64_t margin, uint64_t *ret_index, uint64_t *ret_leader_index,
                      Error **reterr) _must_check_;

/* Makes the leader write one more raft entry, which changes nothing, and gives an index at or after it: whoever has
 * applied that is not merely near, but connected now. (etcd passes each Alarm request through raft, GET too:
 * server/etcdserver/v3_server.go.) */
int cluster_mark(Work *w, uint64_t *ret_index, Error **reterr) _must_check_;

/* Waits until it is caught up. -ETIMEDOUT with the last reason. */
int cluster_wait_caught_up(Work *w, const Host *h, uint64_t timeout, Error **reterr) _must_check_;

/* Returns the key that the job writes to test the cluster. Caller frees. */
char *cluster_probe_key(const Work *w);
/* A write at this member that the quorum acknowledges, read back and deleted again. */
int cluster_prove_write(Work *w, const Host *h, Error **reterr) _must_check_;
/* Deletes the key that cluster_prove_write() leaves if a worker dies or an answer is lost. */
int cluster_forget_probe(Work *w, Error **reterr) _must_check_;

/* Compares the member list with the plan: every member of it a voter with its peer URL; `with_new`: the job's nodes,
 * too; and no other. */
int cluster_check_members(Work *w, const EtcdMembers *m, bool with_new, Error **reterr) _must_check_;

/* Whether the cluster lacks a quorum while one of its living voters restarts. Dead ones count among `voters`. */
static inline bool restart_stops_writes(size_t voters, size_t alive) {
        return alive <= voters / 2 + 1;
}

/* Restarts the members that `wanted` selects (NULL: all), one at a time, the leader last and, where there are other
 * voters, only after it has handed over; each has rejoined the cluster before the next is restarted. `step` names the
 * calls. */
int cluster_rolling_restart(Work *w, const char *step, bool (*wanted)(Work *w, const Host *h),
                            Error **reterr) _must_check_;

/* Moves the leadership to another voter that has caught up. Returns 1, or 0 if there is no such voter. */
int cluster_hand_over(Work *w, Host *leader, Error **reterr) _must_check_;
