/* SPDX-License-Identifier: LGPL-2.1-or-later */

/* The new nodes leave the cluster again, the newest first and while they are alive, so that the members that stay have
 * a quorum at every moment. */

#include "add.h"
#include "engine/cluster/cluster.h"
#include "engine/cluster/remove-member.h"
#include "engine/hosts.h"
#include "engine/recover/undo-job.h"

void recall_nodes(Work *w) {
        FOREACH_HOST (h, w, HOSTS_NEW) {
                host_set_promoted(h, work_was_begun(w, &step_promote, h->joins)); /* until the member list is read */
                if (txn_is_open(w->transaction, step_that_adds(w, h->joins)) ||
                    txn_is_open(w->transaction, work_step(w, &step_promote, h->joins)))
                        cluster_note_late(w);
        }
}

static int delete_probe(Work *w, void *userdata, Error **reterr) {
        return cluster_forget_probe(w, reterr);
}

/* The write tests of "sync" and "promote" leave their key if they are interrupted. The key is harmless, so a failure to
 * delete it does not stop the rollback. */
static void undo_write_tests(Work *w) {
        _cleanup_free_ Error *why = NULL;
        int r;

        if (!work_was_begun(w, &step_sync, 1))
                return;

        r = cluster_persist(w, delete_probe, /* userdata= */ NULL, &why);
        if (r < 0)
                work_progress(w, "the job's test key may remain in etcd: %s", error_first_cause(why, r));
}

int undo_members(Work *w, Error **reterr) {
        int r = cluster_wait_late(w, reterr);

        for (unsigned node = (unsigned) strv_length(w->request->nodes); node > 0; node--)
                FOREACH_HOST (h, w, HOSTS_NEW) {
                        if (r < 0 || h->joins != node || !txn_was_begun(w->transaction, step_that_adds(w, node)))
                                continue;
                        host_set_promoted(h, work_was_begun(w, &step_promote, node)); /* until it is known */
                        r = cluster_remove_member(w, h, /* insist= */ true, reterr);
                }
        /* The quorum may depend on a member that did not start with its changed files. As long as no new node was
         * started the job cannot go forward, so the members need not wait for the removal of the learner. */
        if (r < 0 && !work_was_begun(w, &step_start, 1))
                (void) (on_hosts(w, is_member, undo_host, NULL) < 0);
        if (r < 0)
                return r;

        undo_write_tests(w);
        return 0;
}

static bool is_of_later_job(Work *w, const Host *h) {
        _cleanup_(recall_answer_done) RecallAnswer records = {};
        const char *job;

        if (host_recall(h->client, w->job, CALL_TIMEOUT, &records, NULL) < 0)
                return false;
        job = records.lock.job;
        return job && !streq(job, w->job);
}

/* etcd knows nothing of job ownership: this host's last request may have arrived after the other host's check. */
int remove_late_nodes(Work *w, Error **reterr) {
        FOREACH_HOST (h, w, HOSTS_NEW) {
                int r;

                if (!txn_was_begun(w->transaction, step_that_adds(w, h->joins)) || is_of_later_job(w, h))
                        continue;
                r = cluster_remove_member(w, h, /* insist= */ false, reterr);
                if (r < 0)
                        return r;
        }
        return 0;
}
