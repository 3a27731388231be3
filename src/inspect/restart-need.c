/* SPDX-License-Identifier: LGPL-2.1-or-later */

#include "restart-need.h"

#include <assert.h>

#include "protocol/job-kind.h"

#define MEASURED_MARGIN (2 * USEC_PER_SEC) /* allows for the delay of the replies that contain the hosts' times */
#define UNMEASURED_MARGIN (60 * USEC_PER_SEC)

/* ---- the history ---- */

static void follow_member(View *v, const HistoryEntry *entry, ViewMember *m) {
        bool adds = streq(entry->kind, "add") || streq(entry->kind, "grow") || job_is_replacement(entry->kind);
        bool is_member = entry_has_member(entry, m->address);

        if (!is_member && m->joined.usec > 0)
                m->joined = (MemberJoin){ .absent_usec = entry->usec };
        if (!is_member || m->joined.usec > 0)
                return;

        m->joined.usec = entry->usec;
        m->joined.by_job = adds && strv_contains(entry->nodes, m->address);
        m->joined.host = pool_strdup(&v->pool, entry->host);
}

static bool is_affected(const HistoryEntry *entry, const EntryHost *host, RestartReason reason) {
        if (reason == RESTART_ABANDON)
                return host->abandoned && streq(host->left_by, entry->job);
        return host->member && host->missed == 0;
}

static void add_change(View *v, const HistoryEntry *entry, RestartReason reason, bool doubtful) {
        _cleanup_strv_ char **hosts = NULL;
        ClusterChange *change = v->changes + v->n_changes;

        FOREACH_ITEM (host, entry, hosts)
                if (is_affected(entry, host, reason))
                        strv_append(&hosts, host->address);
        if (reason == RESTART_ABANDON && !hosts) /* The job only ended the wait for a former member. */
                return;

        *change = (ClusterChange){
                .reason = reason,
                .doubtful = doubtful,
                .job = pool_strdup(&v->pool, entry->job),
                .host = pool_strdup(&v->pool, entry->host ?: ""),
                .usec = entry->ca_usec ?: entry->usec,
                .hosts = pool_texts(&v->pool, hosts),
        };

        v->n_changes++;
}

static ClusterChange *find_first_phase(const View *v) {
        FOREACH_ITEM (change, v, changes)
                if (change->reason == RESTART_COMING_CA)
                        return change;
        return NULL;
}

/* Releases up to 1.7.0 do not record whether the CA is new, or whether a job continues a first phase. */
static void follow_renewal(View *v, const HistoryEntry *entry) {
        bool pauses = entry->unfinished && streq(entry->unfinished->job, entry->job);
        ClusterChange *first = find_first_phase(v);
        bool continues = first && !pauses && (!entry->ca || streq(entry->ca, ENTRY_CA_OF_FIRST_PHASE));

        if (continues) {
                first->reason = RESTART_NEW_CA;
                first->doubtful = first->doubtful && !entry->ca;
                first->completed_by = pool_strdup(&v->pool, entry->job);
        }

        /* A second phase has a time of its own only if it had to distribute the CA again. */
        if (streq(entry->ca, ENTRY_CA_KEPT) || (continues && entry->ca_usec == 0))
                return;
        add_change(v, entry, pauses ? RESTART_COMING_CA : RESTART_NEW_CA, !streq(entry->ca, ENTRY_CA_NEW));
}

/* A job can have several entries. The first one is closest to the moment of the change. */
static void follow_job(View *v, const HistoryEntry *entry) {
        if (streq(entry->kind, "renew"))
                follow_renewal(v, entry);
        else if (streq(entry->kind, "restore"))
                add_change(v, entry, RESTART_RESTORE, /* doubtful= */ false);
        else if (streq(entry->kind, "rescue"))
                add_change(v, entry, RESTART_RESCUE, /* doubtful= */ false);
        else if (streq(entry->kind, "abandon"))
                add_change(v, entry, RESTART_ABANDON, /* doubtful= */ false);
        else if (job_is_replacement(entry->kind))
                /* The new member may have the address of the old one, and still need another CA. */
                add_change(v, entry, RESTART_ADDITION, /* doubtful= */ true);
}

static void drop_obsolete_changes(View *v, const HistoryEntry *entry) {
        const char *unfinished = entry->unfinished ? entry->unfinished->job : NULL;
        size_t kept = 0;

        FOREACH_ITEM (change, v, changes) {
                bool undone = entry->back && streq(change->job, entry->job);
                bool given_up = change->reason == RESTART_COMING_CA && !streq(change->job, unfinished);

                if (!undone && !given_up)
                        v->changes[kept++] = *change;
        }
        v->n_changes = kept;
}

void view_follow_history(View *v, const History *history) {
        char previous_job[JOB_ID_DIGITS + 1] = "";

        FOREACH_VIEW_MEMBER (m, v)
                m->joined = (MemberJoin){};

        v->n_changes = 0;
        v->changes = pool_calloc(&v->pool, history->n, sizeof(ClusterChange));

        for (unsigned number = 1; number <= history->n; number++) {
                _cleanup_(history_entry_done) HistoryEntry entry = {};

                if (history_get(history, number, &entry) < 0)
                        continue;

                FOREACH_VIEW_MEMBER (m, v)
                        follow_member(v, &entry, m);

                if (!entry.back && !streq(entry.job, previous_job))
                        follow_job(v, &entry);
                drop_obsolete_changes(v, &entry);
                (void) snprintf(previous_job, sizeof(previous_job), "%s", entry.job);
        }
}

void view_read_history(View *v) {
        _cleanup_(history_done) History history = {};

        (void) (history_load(HISTORY_PATH, &history, NULL) < 0);
        view_follow_history(v, &history);
}

/* ---- clocks ---- */

/* A time from the history, converted to the clock of a node. */
typedef struct LocalTime {
        uint64_t usec; /* 0: unknown */
        uint64_t margin;
} LocalTime;

static const DeephavenFacts *find_node(const View *v, const char *host) {
        for (size_t i = 0; host && view_node(v, i); i++)
                if (streq(view_node(v, i)->host, host))
                        return view_node(v, i);
        return NULL;
}

/* The history has the time of the job's host. If both hosts have just reported their time, the difference between their
 * clocks is known. Otherwise only events that are far apart can be ordered. */
static LocalTime time_on_node(const View *v, const DeephavenFacts *node, const char *host, uint64_t usec) {
        const DeephavenFacts *source = find_node(v, host);

        if (usec == 0)
                return (LocalTime){};
        if (!source || source->now_usec == 0 || node->now_usec == 0)
                return (LocalTime){ usec, source == node ? 0 : UNMEASURED_MARGIN };
        if (usec > source->now_usec) /* The clock was set back since then. */
                return (LocalTime){};
        if (source == node)
                return (LocalTime){ usec, 0 };
        return (LocalTime){ usec + (uint64_t) node->clock_offset - (uint64_t) source->clock_offset, MEASURED_MARGIN };
}

static bool is_before(uint64_t usec, LocalTime time) {
        return usec > 0 && usec + time.margin < time.usec;
}

static bool is_after(uint64_t usec, LocalTime time) {
        return time.usec > 0 && usec > time.usec + time.margin;
}

/* ---- the decision ---- */

typedef enum Knowledge { KNOWS_NOT, MAY_KNOW, KNOWS } Knowledge;

static Knowledge knows_member(const View *v, const DeephavenFacts *node, const DeephavenProcess *process,
                              const ViewMember *m) {
        const ViewMember *leaving = v->job.leaving ? view_member_by_id(v, v->job.leaving) : NULL;
        LocalTime joined = time_on_node(v, node, m->joined.host, m->joined.usec), latest_start = joined;
        uint64_t began = process->began_usec;

        /* Files that list the leaving member also list an older one. */
        if (leaving && leaving->joined.by_job && m->joined.usec > 0 && m->joined.usec <= leaving->joined.usec)
                return KNOWS;
        if (began == 0)
                return MAY_KNOW;

        /* An addition writes its entry some time after it has changed the client files. */
        latest_start.margin = process->outdated ? 0 : UNMEASURED_MARGIN;
        if (m->joined.by_job && began >= m->joined.absent_usec && is_before(began, latest_start))
                return KNOWS_NOT;
        if (m->joined.by_job && !view_member_at(v, node->host)) /* Only the installer updates its files. */
                return MAY_KNOW;
        return !process->outdated || is_after(began, joined) ? KNOWS : MAY_KNOW;
}

static void add_reason(RestartNeed *need, RestartReason reason, Knowledge knowledge) {
        if (knowledge != KNOWS)
                need->possible |= reason;
        if (knowledge == KNOWS_NOT)
                need->certain |= reason;
}

static void judge_members(const View *v, const DeephavenFacts *node, const DeephavenProcess *process,
                          RestartNeed *need) {
        Knowledge most = KNOWS_NOT;

        for (size_t i = 0; i < v->cluster.n_members; i++) {
                const ViewMember *m = v->cluster.members + i;
                Knowledge knowledge;

                if (m->learner || (v->job.leaving && m->id == v->job.leaving))
                        continue;

                knowledge = knows_member(v, node, process, m);
                if (knowledge > most)
                        most = knowledge;
                if (m->joined.by_job)
                        add_reason(need, RESTART_ADDITION, knowledge);
                if (knowledge == KNOWS_NOT && i < 64)
                        need->unknown_members |= UINT64_C(1) << i;
        }

        /* Without a list of voters, nothing shows that the process is cut off. */
        if (view_voters(v) == 0)
                most = MAY_KNOW;
        add_reason(need, RESTART_NO_MEMBER, most);
}

static Knowledge started_after(const View *v, const DeephavenProcess *process, const ClusterChange *change,
                               LocalTime time) {
        /* The job that has just made the change has restarted no process since. */
        if (process->began_usec == 0)
                return streq(change->job, v->job.id) ? KNOWS_NOT : MAY_KNOW;
        if (is_before(process->began_usec, time))
                return KNOWS_NOT;
        return is_after(process->began_usec, time) ? KNOWS : MAY_KNOW;
}

const CaCheck *node_ca_check(const DeephavenFacts *node, const ClusterChange *change) {
        if (change->reason == RESTART_COMING_CA)
                return node->coming_ca;
        return change->reason == RESTART_NEW_CA ? node->serving_ca : NULL;
}

static bool job_has_updated_files(const ClusterChange *change, const DeephavenFacts *node) {
        return streq(change->host, node->host) || strv_contains(change->hosts, node->host);
}

/* Returns whether the client files of the node have the CA of the change. Their content decides. If that is unknown,
 * their times can show that a CA is missing, but not that it is there, since an old package may have been unpacked. */
static Knowledge files_know_ca(const View *v, const DeephavenFacts *node, const ClusterChange *change) {
        LocalTime time = time_on_node(v, node, change->host, change->usec);
        const CaCheck *check = node_ca_check(node, change);

        if (check)
                return strv_length(check->lacking) > 0 ? KNOWS_NOT : KNOWS;
        if (job_has_updated_files(change, node))
                return KNOWS;
        if (is_before(node->clients_changed_usec, time))
                return KNOWS_NOT;

        /* After a replacement, the installer writes the files of the other hosts. */
        if (change->reason == RESTART_ADDITION && is_after(node->clients_changed_usec, time))
                return KNOWS;
        return MAY_KNOW;
}

const ClusterChange *node_missed_ca(const View *v, const DeephavenFacts *node) {
        const ClusterChange *missed = NULL;

        FOREACH_ITEM (change, v, changes) {
                if (!(change->reason & RESTART_ANY_CA) || (change->doubtful && !node_ca_check(node, change)))
                        continue;
                if (files_know_ca(v, node, change) == KNOWS_NOT)
                        missed = change;
        }
        return missed;
}

static Knowledge knows_ca(const View *v, const DeephavenFacts *node, const DeephavenProcess *process,
                          const ClusterChange *change) {
        Knowledge by_start = started_after(v, process, change, time_on_node(v, node, change->host, change->usec));
        Knowledge files = files_know_ca(v, node, change);

        if (files == KNOWS_NOT)
                return KNOWS_NOT;
        if (files == KNOWS && process->dated && !process->outdated)
                return KNOWS;

        /* The process has read earlier files. Only where the job has updated them is it known since when they have had
         * the CA; its second phase rewrites them again to drop the old one. */
        if (by_start == KNOWS && !job_has_updated_files(change, node))
                return MAY_KNOW;
        return by_start;
}

static Knowledge knows_change(const View *v, const DeephavenFacts *node, const DeephavenProcess *process,
                              const ClusterChange *change) {
        bool doubtful = change->doubtful;
        Knowledge knowledge;

        if (change->reason & (RESTART_ADDITION | RESTART_ANY_CA))
                knowledge = knows_ca(v, node, process, change);
        else
                knowledge = started_after(v, process, change, time_on_node(v, node, change->host, change->usec));

        /* A process on any other host may have used either side of the split. */
        if (change->reason == RESTART_ABANDON && !strv_contains(change->hosts, node->host))
                doubtful = true;
        return knowledge == KNOWS_NOT && doubtful ? MAY_KNOW : knowledge;
}

/* monit may watch one of Deephaven's services through a program or a port, and then knows no process ID. */
static bool may_use_etcd(const DeephavenProcess *process) {
        if (process->other_type)
                return process_is_alive(process) && process_name_is_deephavens(process->name);
        return process_is_client(process);
}

bool node_may_run_clients(const DeephavenFacts *node) {
        FOREACH_ITEM (process, node, processes)
                if (may_use_etcd(process) && process_name_is_deephavens(process->name))
                        return true;
        return node->error;
}

RestartNeed process_needs_restart(const View *v, const DeephavenFacts *node, const DeephavenProcess *process) {
        RestartNeed need = {};

        assert(v && node && process);

        if (!may_use_etcd(process) || process->reinstalled)
                return need;

        if (!process->other_type)
                judge_members(v, node, process, &need);
        FOREACH_ITEM (change, v, changes)
                add_reason(&need, change->reason, knows_change(v, node, process, change));

        /* Whether the generator creates a new CA is known only once it has run. */
        if (v->job.generates_certificates)
                add_reason(&need, RESTART_COMING_CA, MAY_KNOW);
        return need;
}

/* ---- the reasons ---- */

static const struct {
        RestartReason reason;
        const char *id, *text;
} reasons[] = {
        { RESTART_RESTORE, "restore", "the restore" },
        { RESTART_RESCUE, "rescue", "the rescue" },
        { RESTART_ABANDON, "abandon", "one side of the split cluster was abandoned" },
        { RESTART_NEW_CA, "new-ca", "the host had the new CA, and cannot reconnect to etcd" },
        { RESTART_NO_MEMBER, "no-member", "any of the current members was added, and cannot reach etcd" },
        { RESTART_COMING_CA, "coming-ca", "the host had the new CA, and would be cut off by the second phase" },
        { RESTART_ADDITION, "addition", "a member was added" },
};

RestartReason restart_worst_reason(unsigned set) {
        for (size_t i = 0; i < ELEMENTSOF(reasons); i++)
                if (set & reasons[i].reason)
                        return reasons[i].reason;
        return 0;
}

const char *restart_reason_id(RestartReason reason) {
        for (size_t i = 0; i < ELEMENTSOF(reasons); i++)
                if (reasons[i].reason == reason)
                        return reasons[i].id;
        return NULL;
}

const char *restart_reason_text(RestartReason reason) {
        for (size_t i = 0; i < ELEMENTSOF(reasons); i++)
                if (reasons[i].reason == reason)
                        return reasons[i].text;
        return NULL;
}
