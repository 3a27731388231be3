/* SPDX-License-Identifier: LGPL-2.1-or-later */

/* The decision, and the steps after it. */

#include <inttypes.h>

#include "basic/advice.h"
#include "basic/error.h"
#include "engine/cluster/cluster.h"
#include "engine/history/job-entry.h"
#include "engine/hosts.h"
#include "engine/notes.h"
#include "engine/recover/left-out.h"
#include "engine/recover/lost-host.h"
#include "engine/steps/verify.h"
#include "engine/cluster/rolling-restart.h"
#include "restore.h"

/* ---- hosts that fall silent ---- */

/* A silent minority does not keep the cluster down. It stays blocked, and is started when it returns. Returns whether
 * any host was given up. */
static bool go_on_without_silent(Work *w) {
        size_t answering = 0;
        bool any = false;

        FOREACH_HOST (h, w, HOSTS_MEMBERS)
                answering += h->reach == REACH_ANSWERS;
        if (answering <= work_members(w) / 2)
                return false;

        FOREACH_HOST (h, w, HOSTS_PRESENT)
                if (h->reach == REACH_SILENT && lost_host_leave_out(w, h, NULL, NULL) >= 0)
                        any = true;
        return any;
}

static int on_majority(Work *w, bool (*wanted)(const Work *w, const Host *h), HostWork work, Error **reterr) {
        _cleanup_free_ Error *why = NULL;
        int r;

        r = on_hosts(w, wanted, work, &why);
        if (r < 0 && r != -ESTALE && go_on_without_silent(w))
                return on_hosts(w, wanted, work, reterr);
        if (r < 0)
                return fail_with(reterr, r, why);

        return 0;
}

/* ---- the decision ---- */

static int record_decision(Work *w, Error **reterr) {
        int r;

        if (NOTES(w, restore_notes).decision_recorded && history_has_decision(w->job))
                return 0;

        w->roster.decided = true;
        r = work_save_plan(w, reterr);
        if (r < 0)
                return r;
        r = history_decide(w, reterr);
        if (r < 0 && r != -ESTALE && go_on_without_silent(w))
                r = history_decide(w, reterr);
        if (r < 0)
                return r;
        return NOTE(w, restore_notes, decision_recorded, true, reterr);
}

/* The last chance to cancel. */
static int restore_decide_check(Work *w, Error **reterr) {
        int r;

        r = work_sleep(w, 0);
        if (r < 0)
                return r;

        return 1;
}

static int restore_decide_apply(Work *w, Error **reterr) {
        work_no_cancel(w);
        return record_decision(w, reterr);
}

/* A call that records the decision may still be on its way, so the job's own host never goes back once it has meant to
 * decide. A takeover has fenced such calls off, and has read every host's record. */
static int restore_decide_happened(Work *w, Error **reterr) {
        return !w->taken_over_from || w->roster.decided;
}

const Step step_restore_decide = {
        .name = "restore-decide",
        .title = "Recording on every host that the restored data is final",
        .asks = CHANGES_THIS_HOST | CHANGES_MEMBERS,
        .point_of_no_return = true,
        .check = restore_decide_check,
        .apply = restore_decide_apply,
        .happened = restore_decide_happened,
};

/* ---- the start ---- */

/* The vendor's script starts the unit that it installs, so a fresh host runs it only now. */
static int start_member(Work *w, Host *h, Error **reterr) {
        const char *step = step_restore_start.name;
        int r;

        r = restore_act(w, h, step, "start", reterr);
        if (r < 0)
                return r;
        r = describe_host(w, h, reterr);
        if (r < 0)
                return r;
        if (streq(h->facts.unit.unit_file_state, "disabled"))
                work_event(w, EVENT_WARNING, LOG_WARNING, h, "etcd on %s is not started at boot", h->address,
                           advise_on(h->address, "Run", "systemctl enable %s", DH_ETCD_UNIT));
        if (!streq(h->facts.unit.load_state, "not-found"))
                return 0;

        return host_enable(h->client, w->job, step,
                           &(EnableRequest){ .stall_timeout = (int64_t) w->config->step_timeout_usec },
                           w->config->step_timeout_usec, reterr);
}

int restore_finish_host(Work *w, Host *h, Error **reterr) {
        int r;

        if (!host_is_member(h))
                return 0;

        w->roster.decided = true;
        r = history_tell_decision(w, h, reterr);
        if (r < 0)
                return r;
        return start_member(w, h, reterr);
}

static int restore_start_apply(Work *w, Error **reterr) {
        int r;

        r = record_decision(w, reterr);
        if (r < 0)
                return r;

        r = on_majority(w, is_member, restore_finish_host, reterr);
        if (r < 0)
                return r;

        return cluster_note_running(w, /* except= */ NULL, reterr);
}

const Step step_restore_start = {
        .name = "restore-start",
        .dispensable = true,
        .title = "Starting every member on the restored data",
        .asks = CHANGES_MEMBERS,
        .apply = restore_start_apply,
};

/* ---- the verification ---- */

/* A boot starts no member whose unit is not enabled, and a host that was given up may be back. */
static int start_if_stopped(Work *w, Host *h, Error **reterr) {
        int r;

        r = describe_host(w, h, reterr);
        if (r < 0 || streq(h->facts.unit.active_state, "active"))
                return r;
        return restore_finish_host(w, h, reterr);
}

/* A token of the old cluster gets no answer from the new one, and the root client's password may have changed. */
static int reopen_etcd(Work *w, Error **reterr) {
        Host *own = work_this_host(w);
        int r;

        r = describe_host(w, own, reterr);
        if (r < 0)
                return r;
        r = work_seed_trust(w, &own->facts, reterr);
        if (r < 0)
                return r;
        return work_open_etcd(w, reterr);
}

/* The restored members have new IDs. */
static int learn_members(Work *w, void *userdata, Error **reterr) {
        const Host *first = roster_next(&w->roster, HOSTS_MEMBERS, NULL);
        _cleanup_(etcd_members_freep) EtcdMembers *members = NULL;
        EtcdStatus *status = userdata;
        int r;

        if (!first)
                return fail(reterr, -EHOSTDOWN, "no member is left in the job");

        FOREACH_HOST (h, w, HOSTS_ALL)
                if (host_is_member(h) && h->client_url)
                        h->member_id = 0;
        work_unpin_members(w);
        r = etcd_member_list(w->etcd, first->client_url, /* linearizable= */ true, ETCD_TIMEOUT, &members, reterr);
        if (r < 0)
                return r;

        FOREACH_HOST (h, w, HOSTS_ALL) {
                const EtcdMember *m = host_is_member(h) ? etcd_members_find_peer(members, h->peer_url) : NULL;
                char *endpoint = NULL;

                if (!m)
                        continue;
                h->member_id = m->id;
                endpoint = etcd_member_endpoint(m);
                if (endpoint) {
                        free(h->client_url);
                        h->client_url = endpoint;
                }
        }
        r = cluster_check_members(w, members, /* with_new= */ false, reterr);
        if (r < 0)
                return r;
        return etcd_status(w->etcd, first->client_url, ETCD_TIMEOUT, status, reterr);
}

static int summarize(Work *w, Error **reterr) {
        _cleanup_strv_ char **silent = NULL;
        _cleanup_free_ char *list = NULL;
        size_t n = work_members(w);

        left_out_report(w);

        FOREACH_HOST (h, w, HOSTS_ALL)
                if (host_is_member(h) && host_is_lost(h))
                        strv_append(&silent, h->address);
        list = strv_join(silent, ", ");

        return note_summary(w, reterr,
                            "restored the backup %s on %zu member%s, with the new cluster ID %" PRIx64
                            "%s%s. The Deephaven processes on every host must be restarted",
                            w->request->options.backup, n, n == 1 ? "" : "s", w->roster.etcd_cluster_id,
                            silent ? ". These members are unreachable, and will be started when they return: " : "",
                            list);
}

static int adopt_restored_cluster(Work *w, Error **reterr) {
        _cleanup_(etcd_status_done) EtcdStatus status = {};
        int r;

        r = on_majority(w, is_member, start_if_stopped, reterr);
        if (r < 0)
                return r;
        r = reopen_etcd(w, reterr);
        if (r < 0)
                return r;
        r = cluster_persist(w, learn_members, &status, reterr);
        if (r < 0)
                return r;
        r = restore_adopt_cluster(w, &status, reterr);
        if (r < 0)
                return r;
        r = work_save_plan(w, reterr);
        if (r < 0)
                return r;

        FOREACH_HOST (h, w, HOSTS_MEMBERS) {
                r = cluster_wait_caught_up(w, h, CALL_TIMEOUT, reterr);
                if (r < 0)
                        return r;
        }

        return cluster_prove_write(w, roster_next(&w->roster, HOSTS_MEMBERS, NULL), reterr);
}

const Verification restore_verification = {
        .moment = MOMENT_SHRUNK,
        .before = adopt_restored_cluster,
        .after = summarize,
};
