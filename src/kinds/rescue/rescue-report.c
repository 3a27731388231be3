/* SPDX-License-Identifier: LGPL-2.1-or-later */

/* What a rescue says to people: its plan. */

#include <inttypes.h>
#include <stdarg.h>

#include "disk/backup/backup-store.h"
#include "engine/backup/proof.h"
#include "rescue.h"

static void line(Work *w, const char *fmt, ...) _printf_(2, 3);

static void line(Work *w, const char *fmt, ...) {
        _cleanup_free_ char *text = NULL;
        va_list ap;

        va_start(ap, fmt);
        text = format_args(fmt, ap);
        va_end(ap);
        work_event(w, EVENT_RESCUE_PLAN, LOG_NOTICE, NULL, "%s", text ?: fmt);
}

static const char *describe_sign(const ViewMember *m) {
        if (m->silent || !m->endpoint)
                return "does not answer";
        if (m->vote_unknown)
                return "answers, and may be a learner";
        if (m->sign == SIGN_UNKNOWN)
                return "runs, but serves no clients";
        return m->learner ? "answers" : "answers, but has no leader";
}

static void report_found(Work *w, const Examined *x) {
        const HostFacts *f = &x->own;
        _cleanup_(stored_backups_done) StoredBackups stored = {};
        const StoredBackup *newest;
        char text[64];

        line(w, "Found: this member is %s (%s), its data directory %s has %" PRIu64 " MiB, %s is %s.",
             work_this_host(w)->name, work_this_host(w)->address, f->data_directory.path ?: "unknown",
             (uint64_t) f->data_directory.used_bytes >> 20, DH_ETCD_UNIT, f->unit.active_state ?: "unknown");
        FOREACH_VIEW_MEMBER (m, &x->view) {
                char index[64] = "";

                if (member_answers(m))
                        (void) snprintf(index, sizeof(index), "; it has applied raft entry %" PRIu64,
                                        m->status.raft_applied_index);
                line(w, "Found: %s %s %s%s.", m->learner ? "learner" : "member", member_label(m), describe_sign(m),
                     index);
        }
        line(w, "Found: the quorum is lost, %zu of %zu members answer and %zu are needed.", view_voters_alive(&x->view),
             view_voters(&x->view), view_voters(&x->view) / 2 + 1);

        (void) (backup_store_list(BACKUP_STORE(w->config), &stored) < 0);
        newest = stored_backups_newest(&stored, backup_is_good);
        if (newest)
                line(w, "Found: the newest backup on this host is that of job %s, of %s.", newest->about.job,
                     backup_time(newest->about.usec, text));
        else
                line(w, "Found: this host has no backup.");
}

static void report_work(Work *w, const Examined *x) {
        const char *path = x->own.data_directory.path ?: "the data directory";

        line(w,
             "It would stop %s, and keep the current data of %s in a folder whose name ends with "
             ".dhetcd-JOB.rescue-data.",
             DH_ETCD_UNIT, path);
        if (restore_backup(w))
                line(w,
                     "It would restore %s to a new data directory, and start etcd on it as a cluster of this member "
                     "alone.",
                     restore_backup(w)->path);
        else
                line(w, "It would start etcd on a copy of that data with force-new-cluster, as a cluster of this "
                        "member alone, and then restart it without that setting.");
}

static void report_loss(Work *w, const Examined *x) {
        /* force-new-cluster drops the log entries above the commit index on disk, which lags the acknowledgements. */
        if (!restore_backup(w) && view_voters(&x->view) <= 2)
                line(w, "Lost: possibly the last writes before the quorum was lost, even acknowledged ones: etcd drops "
                        "those that this member had not yet recorded as committed.");
        else if (!restore_backup(w))
                line(w, "Lost: the last writes that a majority without this member acknowledged, and those that this "
                        "member had not yet recorded as committed. If several members survive, rescue the one with "
                        "the highest INDEX in: dhetcd cluster");

        if (w->request->options.compact)
                line(w, "Lost: the history of all keys. Their current values stay.");

        FOREACH_VIEW_MEMBER (m, &x->view)
                if (!streq(m->peer_url, work_this_host(w)->peer_url))
                        line(w,
                             "Lost: member %s and its data. Try to bring it back first, and make sure that it is off: "
                             "members that are only unreachable from this host would continue as a second cluster.",
                             member_label(m));
        if (!restore_backup(w))
                line(w, "Note: etcd before 3.5.22 keeps a record of the lost voters, which reappear as members on etcd "
                        "3.6. Update to 3.5.26 or later before you go to 3.6.");
}

void rescue_report_plan(Work *w, const Examined *x) {
        report_found(w, x);
        report_work(w, x);
        report_loss(w, x);
}
