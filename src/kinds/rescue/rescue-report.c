/* SPDX-License-Identifier: LGPL-2.1-or-later */

/* The plan of a rescue: what it has found, what it will do, and what will be lost. A preview and a real rescue
 * print the same sentences. */

#include <inttypes.h>

#include "disk/backup/backup-store.h"
#include "engine/backup/proof.h"
#include "kinds/restore/restore.h"
#include "rescue.h"

static const char *describe_sign(const ViewMember *m) {
        if (m->silent || !m->endpoint)
                return "does not answer";
        if (m->vote_unknown)
                return "answers, and may be a learner";
        if (m->sign == SIGN_UNKNOWN)
                return "is running, but serves no clients";
        return m->learner ? "answers" : "answers, but has no leader";
}

static void report_members(Work *w, const View *v) {
        restore_say(w, PLAN_FOUND, "The quorum is lost: %zu of %zu members answer, and %zu are needed.",
                    view_voters_alive(v), view_voters(v), view_voters(v) / 2 + 1);

        FOREACH_VIEW_MEMBER (m, v) {
                char index[64] = "";

                if (member_answers(m))
                        (void) snprintf(index, sizeof(index), " (raft index %" PRIu64 ")",
                                        m->status.raft_applied_index);
                restore_say(w, PLAN_FOUND, "%s %s %s%s.", m->learner ? "Learner" : "Member", member_label(m),
                            describe_sign(m), index);
        }
}

static void report_own_data(Work *w, const HostFacts *own) {
        _cleanup_(stored_backups_done) StoredBackups stored = {};
        const StoredBackup *newest;
        char time[64];

        restore_say(w, PLAN_FOUND, "This host is member %s (%s), with %" PRIu64 " MiB of data. " DH_ETCD_UNIT " is %s.",
                    work_this_host(w)->name, work_this_host(w)->address,
                    (uint64_t) own->data_directory.used_bytes >> 20, own->unit.active_state ?: "in an unknown state");

        backup_store_list(BACKUP_STORE(w->config), &stored);
        newest = stored_backups_newest(&stored, backup_is_good);
        if (newest)
                restore_say(w, PLAN_FOUND, "The newest backup on this host is %s, from %s.", newest->about.job,
                            backup_time(newest->about.usec, time));
        else
                restore_say(w, PLAN_FOUND, "This host has no backup.");
}

static void report_actions(Work *w, const HostFacts *own) {
        restore_say(w, PLAN_ACTION, "etcd will be stopped, and its data kept as %s.dhetcd-%s.rescue-data.",
                    own->data_directory.path ?: "DIRECTORY", w->request->options.confirmed ? w->job : "JOB");
        if (restore_backup(w)) {
                restore_say(w, PLAN_ACTION, "etcd will start as a single-member cluster, with the data of %s.",
                            restore_backup(w)->path);
                return;
        }

        restore_say(w, PLAN_ACTION,
                    "etcd will start as a single-member cluster, with a copy of that data. The Deephaven processes "
                    "must be restarted afterwards.");
        restore_say(w, PLAN_ACTION,
                    "Before any later upgrade to etcd 3.6, update to 3.5.26 or later. After a rescue with etcd older "
                    "than 3.5.22, the lost members would otherwise reappear.");
}

static void report_losses(Work *w, const View *v) {
        /* force-new-cluster drops the log entries above the commit index on disk, which lags the acknowledgements. */
        if (!restore_backup(w))
                restore_say(w, PLAN_LOSS, "The most recent writes may be lost, even if etcd has acknowledged them.%s",
                            view_voters(v) <= 2 ? ""
                                                : " If several members have survived, run the rescue on the one with "
                                                  "the highest raft index.");

        if (w->request->options.compact)
                restore_say(w, PLAN_LOSS,
                            "The old revisions of all keys will be discarded. Their current values are kept.");

        FOREACH_VIEW_MEMBER (m, v)
                if (!streq(m->peer_url, work_this_host(w)->peer_url))
                        restore_say(w, PLAN_LOSS, "Member %s will be removed, and its data will not be used.",
                                    member_label(m));
        restore_say(w, PLAN_LOSS,
                    "Make sure that the members that do not answer are really off. If they are only unreachable from "
                    "this host, they may continue as a second cluster.");
}

void rescue_report_plan(Work *w, const Examined *x) {
        report_members(w, &x->view);
        report_own_data(w, &x->own);
        report_actions(w, &x->own);
        report_losses(w, &x->view);
}
