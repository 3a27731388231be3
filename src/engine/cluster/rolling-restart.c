/* SPDX-License-Identifier: LGPL-2.1-or-later */

/* Members are restarted one at a time, the leader last and after it has handed over. */

#include "rolling-restart.h"

#include <inttypes.h>

#include "basic/advice.h"
#include "cluster.h"
#include "engine/forecast.h"
#include "engine/notes.h"

/* The voters right before a restart. */
typedef struct Voters {
        const Host *restarting;
        uint64_t cluster_id;
        size_t members; /* learners too */
        size_t listed;  /* dead ones too */
        size_t alive;   /* the restarting one too; counted only as far as the quorum needs them */
} Voters;

/* Fails if the restart would cost the quorum only because a voter that the job counts on does not answer. */
static int count_voters(Work *w, void *userdata, Error **reterr) {
        _cleanup_(etcd_members_freep) EtcdMembers *members = NULL;
        const Host *silent = NULL;
        Voters *v = userdata;
        size_t expected = 1;
        int r;

        r = cluster_members(w, &members, reterr);
        if (r < 0)
                return r;
        *v = (Voters){
                .restarting = v->restarting, .cluster_id = members->cluster_id, .members = members->n, .alive = 1
        };
        for (size_t i = 0; i < members->n; i++)
                v->listed += !members->items[i].learner;

        FOREACH_HOST (h, w, HOSTS_VOTERS) {
                _cleanup_(etcd_status_done) EtcdStatus status = {};

                if (h == v->restarting || !restart_stops_writes(v->listed, v->alive))
                        continue;
                expected++;
                r = etcd_status(w->etcd, h->client_url, ETCD_TIMEOUT, &status, NULL);
                if (r == -ECANCELED)
                        return r;
                if (r >= 0 && status.leader != 0)
                        v->alive++;
                else
                        silent = h;
        }
        if (silent && restart_stops_writes(v->listed, v->alive) && !restart_stops_writes(v->listed, expected))
                return fail(reterr, -EHOSTDOWN,
                            "%s is not restarted, because the quorum needs it while %s does not answer",
                            v->restarting->address, silent->address, advise_members());
        return 0;
}

/* Adds a restart to the note "restarts" of the job's log, where the report finds it after the journal is rotated. */
static int note_restart(Work *w, const char *step, const Host *h, size_t voters, bool outage, Error **reterr) {
        const RestartNote restart = {
                .host = h->address,
                .step = step,
                .from_usec = now_real(),
                .voters = (unsigned) voters,
                .outage = outage,
        };

        return NOTE_APPEND(w, job_notes, restarts, &restart, NULL, reterr);
}

/* Completes the open entries of one host, or with NULL those of all hosts that are not in `except`. */
static int note_rejoined(Work *w, const Host *h, char *const *except, Error **reterr) {
        const JobNotes notes = NOTES(w, job_notes);
        _cleanup_free_ RestartNote *restarts = xcalloc(notes.n_restarts + 1, sizeof(RestartNote));

        for (size_t i = 0; i < notes.n_restarts; i++) {
                restarts[i] = notes.restarts[i];
                if (restarts[i].until_usec != 0 || (h && !streq(restarts[i].host, h->address)))
                        continue;
                if (strv_contains(except, restarts[i].host))
                        continue;

                restarts[i].until_usec = now_real();
        }
        return NOTE_LIST(w, job_notes, restarts, restarts, notes.n_restarts, reterr);
}

/* Returns whether EarlyElection= is on, and this is the only member and can be told to elect itself. Where that cannot
 * be found out, the restart is merely slower. */
static bool can_elect_itself(Work *w, const Host *h, const Voters *voters) {
        _cleanup_(etcd_status_done) EtcdStatus status = {};

        if (!w->config->early_election || voters->members > 1)
                return false;
        return etcd_status(w->etcd, h->client_url, ETCD_TIMEOUT, &status, NULL) >= 0 &&
               early_election_applies(w, status.version);
}

/* Restarts one member, by RestartUnit where `stop_and_start` is NULL, and proves that it has rejoined the cluster. */
static int restart_member(Work *w, const char *step, Host *h, HostWork stop_and_start, Error **reterr) {
        Voters voters = { .restarting = h };
        ManageUnitRequest request = { .verb = "restart" };
        char cluster[17], member[17];
        uint64_t begun;
        int r;

        r = cluster_persist(w, count_voters, &voters, reterr);
        if (r < 0)
                return r;
        r = note_restart(w, step, h, voters.listed, restart_stops_writes(voters.listed, voters.alive), reterr);
        if (r < 0)
                return r;
        if (restart_stops_writes(voters.listed, voters.alive))
                work_progress_of(
                        w, h, &(Progress){ .phase = "outage" },
                        "writes pause while %s restarts, because the quorum (%zu of %zu) needs every running voter",
                        h->address, voters.listed / 2 + 1, voters.listed);

        begun = now_boot();
        if (!stop_and_start && can_elect_itself(w, h, &voters)) {
                (void) snprintf(cluster, sizeof(cluster), "%" PRIx64, voters.cluster_id);
                (void) snprintf(member, sizeof(member), "%" PRIx64, h->member_id);
                request.alone.cluster = cluster;
                request.alone.member = member;
        }
        work_progress_of(w, h, &(Progress){ .phase = "restarting", .unit = DH_ETCD_UNIT }, "restarting %s on %s",
                         DH_ETCD_UNIT, h->address);
        etcd_client_disconnect(w->etcd); /* else it takes a second longer to stop */
        if (stop_and_start)
                r = stop_and_start(w, h, reterr);
        else
                r = host_manage_unit(h->client, w->job, step, &request, w->config->step_timeout_usec, reterr);
        if (r < 0)
                return r;
        r = cluster_wait_caught_up(w, h, w->config->step_timeout_usec, reterr);
        if (r < 0)
                return r;
        work_progress_of(w, h, &(Progress){ .phase = "restarted", .unit = DH_ETCD_UNIT },
                         "%s rejoined the cluster after %.1f s", h->address,
                         (double) (now_boot() - begun) / USEC_PER_SEC);
        return note_rejoined(w, h, /* except= */ NULL, reterr);
}

/* Another voter that is in quorum now. */
static Host *successor_of(Work *w, const Host *leader) {
        FOREACH_HOST (h, w, HOSTS_VOTERS)
                if (h != leader && cluster_caught_up(w, h, CAUGHT_UP_MARGIN, NULL, NULL, NULL) > 0)
                        return h;
        return NULL;
}

int cluster_hand_over(Work *w, Host *leader, Error **reterr) {
        Host *next = successor_of(w, leader);
        int r;

        if (!next)
                return 0;

        work_progress(w, "moving the leader from %s to %s", leader->address, next->address);
        r = etcd_move_leader(w->etcd, leader->client_url, next->member_id, ETCD_TIMEOUT, reterr);
        if (r < 0)
                return r;

        return 1;
}

static int try_handover(Work *w, void *userdata, Error **reterr) {
        Host *member = userdata, *leader;
        int r;

        r = cluster_leader(w, &leader, reterr);
        if (r < 0 || leader != member)
                return r;

        r = cluster_hand_over(w, member, reterr);
        if (r != 0)
                return r;

        /* An addition has found all voters healthy. Other jobs may be repairing the voters that do not answer. */
        FOREACH_HOST (h, w, HOSTS_VOTERS)
                if (h != member && w->request->kind->adds)
                        return fail(reterr, -EHOSTDOWN,
                                    "the leader %s is not restarted, because no other voter is ready to take over",
                                    member->address, advise_members());
        return 0;
}

/* The member may have lost the lead by itself meanwhile, which is as good; or nobody leads for a moment. */
static int take_lead_from(Work *w, Host *member, Error **reterr) {
        return work_retry(w, &(Retry){ .timeout = LEADER_TIMEOUT }, try_handover, member, reterr);
}

/* Another member may have become the leader since the order was chosen. */
static int restart_follower(Work *w, const char *step, Host *h, HostWork stop_and_start, Error **reterr) {
        int r;

        r = take_lead_from(w, h, reterr);
        if (r < 0)
                return r;

        return restart_member(w, step, h, stop_and_start, reterr);
}

static int find_leader(Work *w, void *ret, Error **reterr) {
        return cluster_leader(w, ret, reterr);
}

int cluster_rolling_stop(Work *w, const char *step, bool (*wanted)(Work *w, const Host *h), HostWork stop_and_start,
                         Error **reterr) {
        Host *leader;
        int r;

        r = work_wait_out(w, find_leader, &leader, reterr);
        if (r < 0)
                return r;

        FOREACH_HOST (h, w, HOSTS_VOTERS) {
                if (h == leader || (wanted && !wanted(w, h)))
                        continue;
                r = restart_follower(w, step, h, stop_and_start, reterr);
                if (r < 0)
                        return r;
        }

        if (wanted && !wanted(w, leader))
                return 0;
        return restart_follower(w, step, leader, stop_and_start, reterr);
}

int cluster_rolling_restart(Work *w, const char *step, bool (*wanted)(Work *w, const Host *h), Error **reterr) {
        return cluster_rolling_stop(w, step, wanted, /* stop_and_start= */ NULL, reterr);
}

static int restart_unit(Work *w, Host *h, Error **reterr) {
        return host_unit_verb(h->client, w->job, w->step->name, "restart", w->config->step_timeout_usec, reterr);
}

bool cluster_has_open_restart(const Work *w, const char *step) {
        const JobNotes notes = NOTES(w, job_notes);

        FOREACH_ITEM (restart, &notes, restarts)
                if (restart->until_usec == 0 && (!step || streq(restart->step, step)))
                        return true;
        return false;
}

int cluster_note_outage(Work *w, Error **reterr) {
        const Host *first = roster_next(&w->roster, HOSTS_MEMBERS, NULL);
        int r;

        if (cluster_has_open_restart(w, w->step->name))
                return 0;

        /* It is one outage, so only one of the restarts counts as its cause. */
        FOREACH_HOST (h, w, HOSTS_MEMBERS) {
                r = note_restart(w, w->step->name, h, work_members(w), h == first, reterr);
                if (r < 0)
                        return r;
        }
        return 0;
}

int cluster_note_running(Work *w, char *const *except, Error **reterr) {
        if (!cluster_has_open_restart(w, /* step= */ NULL))
                return 0;

        return note_rejoined(w, /* h= */ NULL, except, reterr);
}

int cluster_restart_together(Work *w, Error **reterr) {
        int r;

        r = cluster_note_outage(w, reterr);
        if (r < 0)
                return r;

        work_progress_of(w, NULL, &(Progress){ .phase = "outage" },
                         "the cluster is unavailable while all members restart");
        etcd_client_disconnect(w->etcd);
        r = on_hosts(w, is_member, restart_unit, reterr);
        if (r < 0)
                return r;

        return cluster_note_running(w, /* except= */ NULL, reterr);
}
