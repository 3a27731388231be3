/* SPDX-License-Identifier: LGPL-2.1-or-later */

/* The member's etcd runs alone on a copy of its data, or of the backup's, before the real one is stopped. Without a
 * quorum the data does not change, so it can be copied while etcd runs. */

#include "basic/advice.h"
#include "basic/names.h"
#include "basic/string-util.h"
#include "inspect/certificate-dates.h"
#include "inspect/checks/check.h"
#include "rescue.h"

static bool is_survivor(const Work *w, const Host *h) {
        return h->this_host;
}

static Advice *advise_other_data(const Work *w, const HostFacts *facts) {
        _cleanup_free_ char *option = format("from-snapshot=%s", shell_word(facts->backup.job, "FILE"));

        return advise_option(w->request, NULL, option, "Rescue another member, or rescue this one from a backup");
}

static Error *advise_on_quota(const Work *w) {
        _cleanup_free_ char *command = request_command(w->request, "compact");

        if (w->request->options.compact)
                return error_new("", advise_text("Raise quota-backend-bytes in " DH_ETCD_CONFIG));
        return error_new("", advise("To discard the history of all keys too", "%s", command));
}

/* A restore keeps the database and discards the log. Because the database is ahead, it already contains every entry
 * that the log records as committed. */
static Error *advise_on_short_log(const Work *w, const HostFacts *facts) {
        _cleanup_free_ char *database = format("%s/member/snap/db", facts->data_directory.path ?: "DATA-DIR");
        _cleanup_free_ char *option = format("from-snapshot=/root/etcd-%s.db", w->job);

        return error_new("This member's database is ahead of its raft log, as can happen after a power cut, so etcd "
                         "ignores new requests after force-new-cluster (etcd#14009)",
                         advise("Copy the database, which has this member's newest data", "install -m 0600 %s %s",
                                SHELL_QUOTED(database), strchr(option, '=') + 1),
                         advise_option(w->request, NULL, option, "Then rescue the member from that copy"));
}

static Error *advise_on_fault(const Work *w, const Host *h, TrialFault fault) {
        _cleanup_(host_facts_done) HostFacts facts = {};

        if (host_examine(h->client, CALL_TIMEOUT, &facts, NULL) < 0)
                return NULL;

        if (member_has_expired(&facts, 0) || root_client_has_expired(&facts, 0))
                return error_new("A certificate has expired", advise("Get new ones first", "dhetcd renew --partial"));
        if (restore_backup(w))
                return restore_trial(w, NULL).advice(w, h, fault);
        if (fault == TRIAL_DAMAGED)
                return error_new("This member's data is damaged", advise_other_data(w, &facts));
        if (fault == TRIAL_EMPTY)
                return error_new("", advise_other_data(w, &facts));
        if (fault == TRIAL_DATABASE_AHEAD)
                return advise_on_short_log(w, &facts);
        if (fault == TRIAL_FULL)
                return advise_on_quota(w);
        return NULL;
}

/* A rescue may be undone after its etcd has run, and then keeps what that may have acknowledged. */
static int stage_backup(Work *w, Error **reterr) {
        Host *own = work_this_host(w);
        _cleanup_free_ char *cluster = format("%s=%s", own->name, own->peer_url);

        work_progress(w, "restoring %s", restore_backup(w)->path);
        return restore_stage_host(w, own, step_rescue_data.name, cluster, /* keep_used= */ true, reterr);
}

static int rescue_try_apply(Work *w, Error **reterr) {
        Trial trial = { .has_own_data = is_survivor, .needs_keys = true, .writes = true };
        int r;

        if (restore_backup(w)) {
                r = stage_backup(w, reterr);
                if (r < 0)
                        return r;

                trial = restore_trial(w, step_rescue_data.name);
        }

        trial.wanted = is_survivor;
        trial.shrinks = w->request->options.compact;
        trial.advice = advise_on_fault;
        return trial_pass(w, &trial, reterr);
}

const Step step_rescue_try = {
        .name = "rescue-try",
        .title = "Testing on a copy that this member can start alone",
        .asks = CHANGES_THIS_HOST,
        .apply = rescue_try_apply,
};
