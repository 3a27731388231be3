/* SPDX-License-Identifier: LGPL-2.1-or-later */

/* What is known before a defragmentation: which members gain by it, and that the quorum and their disks allow it. A
 * dead member is left out. */

#include <inttypes.h>

#include "basic/advice.h"
#include "defrag.h"
#include "engine/cluster/cluster.h"
#include "engine/notes.h"
#include "inspect/certificate-dates.h"
#include "inspect/checks/subjects.h"

#define GAIN_MIN (16 * MIB) /* and a tenth of the database */
#define ROOM_MARGIN (16 * MIB)
#define LITTLE_GAIN "no member needs defragmenting"

static int leave_out_dead(Work *w, Examined *x, Error **reterr) {
        View *v = &x->view;

        if (etcd_alarms_contain(&v->cluster.alarms, ETCD_ALARM_CORRUPT)) {
                _cleanup_free_ Error *text = view_explain_alarms(v, /* by_address= */ true);

                return fail_with(reterr, -EUCLEAN, text);
        }

        FOREACH_HOST (h, w, HOSTS_MEMBERS) {
                const ViewMember *m = view_member_by_id(v, h->member_id);

                if (member_works(m) && m->lag <= VOTER_LAG_MAX)
                        continue;
                if (member_answers(m))
                        return fail(reterr, -EHOSTDOWN, "member %s does not keep up with the leader", h->address,
                                    advise_doctor());
                if (h->this_host)
                        return fail(reterr, -EHOSTDOWN, "this host's member does not answer: %s", m->error,
                                    advise_text("Run the command on another member"), advise_doctor());
                host_set_lost(h, true);
                h->spared = true;
        }
        return 0;
}

/* The pages that a compaction has freed count as unused only after the next write, which NOSPACE forbids. So a full
 * database is defragmented whatever it reports. */
static bool is_worth_it(const Work *w, const Host *h, const ViewMember *m) {
        uint64_t size = m->status.db_size, used = m->status.db_size_in_use;

        if (w->request->force || w->request->options.compact || !fits_quota(size, member_quota(m, &h->facts)))
                return true;
        return size >= used + GAIN_MIN && size - used >= size / 10;
}

/* The new database lies beside the old one, while etcd is stopped. Nobody knows its size before a compaction; if it
 * does not fit then, the member keeps the old one. */
static int check_room(const Work *w, const Host *h, const ViewMember *m, Error **reterr) {
        uint64_t needed = ROOM_MARGIN + (w->request->options.compact ? 0 : m->status.db_size_in_use);
        int64_t free_bytes = h->facts.data_directory.free_bytes;

        if (h->this_host && h->facts.state_with_data)
                needed += m->status.db_size; /* the backup */
        if (free_bytes < 0)
                return fail(reterr, -ENODATA, "%s: the free disk space could not be checked", h->address,
                            advise_doctor());
        if ((uint64_t) free_bytes >= needed)
                return 0;

        return fail(reterr, -ENOSPC,
                    "%s: %" PRId64 " MiB are free beside etcd's data, and %" PRIu64
                    " MiB are needed to defragment a copy of the database",
                    h->address, free_bytes / (int64_t) MIB, needed / MIB, advise_text("Free some space on that host"),
                    advise_on(h->address, "For details, run", "df -h %s",
                              h->facts.data_directory.path ?: DH_ETCD_DATA_PARENT),
                    room_hint(&h->facts));
}

static void warn_if_full(Work *w, const Host *h, const ViewMember *m) {
        uint64_t quota = member_quota(m, &h->facts);

        if (!w->request->options.compact && !fits_quota(m->status.db_size_in_use, quota))
                work_event(w, EVENT_CHECK_WARNING, LOG_WARNING, h,
                           "%s reports %" PRIu64 " MiB in use, and its quota is %" PRIu64 " MiB", h->address,
                           m->status.db_size_in_use / MIB, quota / MIB,
                           advise("To free space by permanently discarding old revisions", "dhetcd defrag --compact"));
}

/* Returns how many members are to be defragmented. The others are marked as spared. */
static int choose_members(Work *w, const View *v, Error **reterr) {
        int chosen = 0;

        FOREACH_HOST (h, w, HOSTS_MEMBERS) {
                const ViewMember *m = view_member_by_id(v, h->member_id);
                int r;

                h->spared = !is_worth_it(w, h, m);
                if (h->spared)
                        continue;

                r = check_room(w, h, m, reterr);
                if (r < 0)
                        return r;

                warn_if_full(w, h, m);
                chosen++;
        }
        return chosen;
}

/* One or two voters cannot spare a member in any case, and the plan announces their outage. */
static int check_quorum(Work *w, Error **reterr) {
        size_t voters = work_members(w), alive = 0;
        const Host *dead = NULL;

        FOREACH_HOST (h, w, HOSTS_ALL)
                if (host_is_lost(h))
                        dead = h;
                else
                        alive += host_is_member(h);
        if (!dead || !restart_stops_writes(voters, alive))
                return 0;

        return fail(reterr, -EHOSTDOWN,
                    "member %s does not answer, so the quorum needs all of the other %zu, and none can be stopped",
                    dead->address, alive, advise("To find out why it is down, run", "dhetcd doctor"),
                    advise("If it is permanently lost", "dhetcd remove %s", dead->address));
}

static int check_hosts(Work *w, Examined *x, Error **reterr) {
        int chosen, r;

        r = examine_require_hosts(w, x, reterr);
        if (r < 0)
                return r;

        chosen = choose_members(w, &x->view, reterr);
        if (chosen < 0)
                return chosen;
        if (chosen == 0 && x->view.cluster.alarms.n_items == 0) {
                w->needless = LITTLE_GAIN;
                return note_summary(
                        w, reterr, "nothing was changed, because no database would shrink by at least 10%% and 16 MiB");
        }

        if (chosen == 0)
                return 0;
        return check_quorum(w, reterr);
}

/* Open connections may be all that keeps a member in the cluster, and its restart ends them. */
static int check_rejoining(Work *w, Examined *x, Error **reterr) {
        _cleanup_(findings_done) Findings findings = {};
        bool stops_any = false;

        FOREACH_HOST (h, w, HOSTS_MEMBERS)
                stops_any = stops_any || !h->spared;
        if (!stops_any)
                return 0;

        FOREACH_HOST (h, w, HOSTS_MEMBERS)
                if (work_members(w) > 1 && member_has_expired(&h->facts, 0))
                        return fail(reterr, -EKEYEXPIRED,
                                    "%s has an expired certificate, so a member that is stopped could not rejoin",
                                    h->address, advise("Run", "dhetcd renew"));

        checks_run(&x->view, MOMENT_MAINTENANCE, /* baseline= */ NULL, &findings);

        for (const Finding *f = findings.first; f; f = f->next)
                if (streq(f->check->id, "trust-missing") || streq(f->check->id, "peer-unreachable"))
                        return fail(reterr, f->error, "%s: %s. A member that is stopped might not serve again", f->host,
                                    f->evidence, advise_doctor());
        return 0;
}

const Examination defrag_examination = {
        .moment = MOMENT_MAINTENANCE,
        .check_members = leave_out_dead,
        .check_hosts = check_hosts,
        .conclude = check_rejoining,
};
