/* SPDX-License-Identifier: LGPL-2.1-or-later */

/* What a rescue finds before it changes anything: that this host is a voter, that the quorum is really lost, and what
 * there is to go on with. It reports the plan, and without --yes-i-lose-quorum that is the end. */

#include "basic/error.h"
#include "disk/lock-file.h"
#include "engine/gather.h"
#include "engine/judge.h"
#include "engine/recover/left-out.h"
#include "engine/steps/steps.h"
#include "kinds/restore/restore.h"
#include "rescue.h"

static void rescue_view_done(RescueView *v) {
        view_done(&v->view);
        host_facts_done(&v->facts);
}

/* The member is added without its ID, since this host itself answers at each URL that it advertises. Where its peer URL
 * has a name, any address of this host stands for it. */
static int add_own_member(Work *w, RescueView *v, char **reterr) {
        const HostFacts *f = &v->facts;
        const char *address = f->addresses ? f->addresses[0] : NULL;
        _cleanup_free_ char *client_url = NULL;
        char of_url[ADDRESS_MAX];
        uint16_t port;

        if (address_from_url(f->config.initial_advertise_peer_urls, of_url, &port) >= 0)
                address = of_url;
        if (!address)
                return fail(reterr, -EADDRNOTAVAIL, "this host has no address that other hosts could reach");

        client_url = address_url(address, DH_ETCD_CLIENT_PORT);
        if (!client_url)
                return -ENOMEM;
        return work_add_host(w, address, f->config.name, 1, f->config.initial_advertise_peer_urls,
                             f->config.advertise_client_urls ?: client_url, 0, &v->own);
}

/* This host is judged before etcd is asked, so that a cause is reported without its consequences. */
static int examine_host(Work *w, RescueView *v, char **reterr) {
        _cleanup_(host_client_freep) HostClient *own = NULL;
        int r;

        r = host_client_new("this host", /* local= */ true, &(SshOptions){}, w->cancel_fd, &own);
        if (r < 0)
                return r;
        r = host_describe(own, CALL_TIMEOUT, &v->facts, reterr);
        if (r < 0)
                return r;
        r = view_add_own_facts(&v->view, &v->facts);
        if (r < 0)
                return r;

        v->view.job.id = w->job;
        v->view.job.replaces = w->request->rescue.job;
        v->view.job.from_backup = w->request->rescue.snapshot;
        return judge_refusals(w, &v->view, MOMENT_RESCUE, reterr);
}

static int examine_cluster(Work *w, RescueView *v, char **reterr) {
        int r;

        r = work_seed_trust(w, &v->facts, reterr);
        if (r < 0)
                return r;
        r = work_open_etcd(w, reterr);
        if (r < 0)
                return r;
        r = view_list_members(w, &v->facts, /* need_quorum= */ false, &v->view, reterr);
        if (r < 0)
                return r;

        work_progress(w, "asking %zu members for a few seconds whether they have a quorum", view_voters(&v->view));
        r = quorum_watch(w, &v->view);
        if (r < 0)
                return r;
        r = judge_refusals(w, &v->view, MOMENT_RESCUE, reterr);
        if (r < 0)
                return r;

        FOREACH_VIEW_MEMBER (m, &v->view) {
                if (m->sign == SIGN_UNKNOWN)
                        continue;
                r = view_query_member(w, &v->view, m);
                if (r < 0)
                        return r;
        }
        return 0;
}

static int open_chosen_backup(Work *w, RescueView *v, char **reterr) {
        int r;

        if (!w->request->rescue.snapshot)
                return 0;

        r = proof_open_backup(w, w->request->rescue.snapshot, reterr);
        if (r < 0)
                return r;

        v->view.job.backup_bytes = w->backup->bytes;
        return 0;
}

static void warn_of_undecided_restore(Work *w, const HostFacts *own) {
        _cleanup_json_ json_t *plan = own->lock.job ? host_plan_read(own->lock.job) : NULL;

        if (w->backup || !streq(json_get_string(json_object_get(plan, "job"), "kind"), "restore") ||
            json_is_true(json_object_get(json_object_get(plan, "plan"), "decided")))
                return;

        work_event(w, EVENT_RESCUE_PLAN, LOG_WARNING, NULL,
                   "Job %s is a restore. If it has swapped this member's data, the rescue continues with the data of "
                   "that backup, and later writes exist only in %s.dhetcd-%s.restore-stage",
                   own->lock.job, own->data_directory.path ?: DH_ETCD_DATA_PARENT "/*", own->lock.job);
}

/* ---- for later steps ---- */

/* Adds the members that will be lost to the roster, and the other hosts that the stuck job has locked. */
static int leave_others_out(Work *w, const RescueView *v) {
        _cleanup_json_ json_t *plan = v->facts.lock.job ? host_plan_read(v->facts.lock.job) : NULL;
        json_t *host;
        size_t i;
        int r;

        FOREACH_VIEW_MEMBER (m, &v->view) {
                if (!member_address(m) || address_check(m->address) < 0)
                        continue;
                r = left_out_add(w, m->address, m->peer_url, /* member_id= */ m->id);
                if (r < 0)
                        return r;
        }
        json_array_foreach (json_object_get(json_object_get(plan, "plan"), "hosts"), i, host) {
                const char *address = json_get_string(host, "address");

                if (!address || address_check(address) < 0)
                        continue;
                r = left_out_add(w, address, json_get_string(host, "peer_url"), /* member_id= */ 0);
                if (r < 0)
                        return r;
        }
        return 0;
}

/* rescue-start asks the voters once more. */
static int remember_voters(Work *w, const RescueView *v, char **reterr) {
        _cleanup_json_ json_t *voters = json_array();

        FOREACH_VIEW_MEMBER (m, &v->view) {
                if (m->learner)
                        continue;
                if (json_array_append_new(voters, json_pack("{ss ss* ss* sb}", "address", member_label(m), "client_url",
                                                            m->endpoint, "peer_url", m->peer_url, "vote_unknown",
                                                            (int) m->vote_unknown)) < 0)
                        return -ENOMEM;
        }
        return txn_remember(w->transaction, "voters", json_incref(voters), reterr);
}

static int save_rescue_plan(Work *w, const RescueView *v, char **reterr) {
        int r;

        w->roster.cluster_id = strdup(v->facts.cluster_id ?: "unknown");
        if (!w->roster.cluster_id)
                return -ENOMEM;
        w->roster.etcd_cluster_id = 0; /* a backup becomes another cluster */

        r = leave_others_out(w, v);
        if (r < 0)
                return r;
        r = remember_voters(w, v, reterr);
        if (r < 0)
                return r;
        if (v->facts.lock.job) {
                r = txn_remember(w->transaction, "lock", json_pack("{ss}", "job", v->facts.lock.job), reterr);
                if (r < 0)
                        return r;
        }
        return work_save_plan(w, reterr);
}

static int rescue_probe_apply(void *world, char **reterr) {
        Work *w = world;
        _cleanup_(rescue_view_done) RescueView v = {};
        _cleanup_free_ char *command = rescue_command(w);
        int r;

        r = examine_host(w, &v, reterr);
        if (r < 0)
                return r;
        r = add_own_member(w, &v, reterr);
        if (r < 0)
                return r;
        r = examine_cluster(w, &v, reterr);
        if (r < 0)
                return r;
        r = open_chosen_backup(w, &v, reterr);
        if (r < 0)
                return r;
        r = judge(w, &v.view, MOMENT_RESCUE, reterr);
        if (r < 0)
                return r;

        r = w->backup ? restore_prepare(w, &v.view, &v.facts, reterr) : 0;
        if (r < 0)
                return r;

        rescue_report_plan(w, &v);
        warn_of_undecided_restore(w, &v.facts);
        if (!w->request->rescue.confirmed)
                return fail(reterr, -ECANCELED,
                            "this was only the plan. To carry it out, and accept the losses that it lists: %s",
                            command ?: "dhetcd rescue --yes-i-lose-quorum");
        return save_rescue_plan(w, &v, reterr);
}

const Step step_rescue_probe = {
        .name = "rescue-probe",
        .title = "Checking whether the quorum is lost, and what is left",
        .refuses = true,
        .apply = rescue_probe_apply,
};
