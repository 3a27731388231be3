/* SPDX-License-Identifier: LGPL-2.1-or-later */

/* What a rescue finds before it changes anything: that this host is a voter, that the quorum is really lost, and what
 * there is to go on with. It reports the plan, and without --yes-i-lose-quorum that is the end. */

#include "basic/error.h"
#include "disk/lock-file.h"
#include "disk/restore-program.h"
#include "jobs/checks/judge.h"
#include "jobs/steps/steps.h"
#include "jobs/view/gather.h"
#include "rescue.h"

static void rescue_view_done(RescueView *v) {
        view_done(&v->view);
        host_facts_done(&v->facts);
        rescue_snapshot_done(&v->newest);
        rescue_snapshot_done(&v->chosen);
}

/* The member is added without its ID, since this host itself answers at each URL that it advertises. Where its peer URL
 * has a name, any address of this host stands for it. */
static int add_own_member(Work *w, RescueView *v, char **reterr) {
        const HostFacts *f = &v->facts;
        const char *address = json_string_value(json_array_get(f->addresses, 0));
        _cleanup_free_ char *client_url = NULL;
        char of_url[ADDRESS_MAX];
        uint16_t port;

        if (address_from_url(f->config.initial_advertise_peer_urls, of_url, &port) >= 0)
                address = of_url;
        if (!address)
                return fail(reterr, -EADDRNOTAVAIL, "this host has no address that others could reach");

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

        work_progress(w, "asking %zu members for some seconds whether they have a quorum", view_voters(&v->view));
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

static int find_snapshots(Work *w, RescueView *v, char **reterr) {
        int r;

        if (w->request->rescue.snapshot) {
                _cleanup_free_ char *program = NULL;

                r = rescue_snapshot_find(w, &v->chosen, reterr);
                if (r < 0)
                        return r;
                r = rescue_snapshot_verify(&v->chosen, reterr);
                if (r < 0)
                        return r;
                r = restore_program_find(NULL, &program, reterr);
                if (r < 0)
                        return r;
                v->view.job.backup_bytes = v->chosen.bytes;
        }

        r = rescue_snapshot_newest(NULL, &v->newest, NULL);
        v->has_newest = r > 0 && rescue_snapshot_verify(&v->newest, NULL) >= 0;
        return r == -ENOMEM ? r : 0;
}

/* ---- notes for later steps ---- */

static int add_lost_address(json_t *lost, const Host *own, const char *address) {
        if (!address || streq(address, own->address) || json_has_string(lost, address))
                return 0;
        return json_array_append_new(lost, json_string(address)) < 0 ? -ENOMEM : 0;
}

/* Records the members that will be lost, and the other hosts locked by the stuck job. */
static int remember_lost(Work *w, const RescueView *v, char **reterr) {
        _cleanup_json_ json_t *lost = json_array(),
                              *plan = v->facts.lock.job ? host_plan_read(v->facts.lock.job) : NULL;
        json_t *host;
        size_t i;
        int r;

        FOREACH_VIEW_MEMBER (m, &v->view) {
                if (streq(m->peer_url, v->own->peer_url))
                        continue;
                r = add_lost_address(lost, v->own, member_label(m));
                if (r < 0)
                        return r;
        }
        json_array_foreach (json_object_get(json_object_get(plan, "plan"), "hosts"), i, host) {
                r = add_lost_address(lost, v->own, json_get_string(host, "address"));
                if (r < 0)
                        return r;
        }
        return txn_remember(w->transaction, "lost", json_incref(lost), reterr);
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

        r = remember_lost(w, v, reterr);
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
        if (v->chosen.path) {
                r = rescue_snapshot_remember(w, &v->chosen, reterr);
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
        r = find_snapshots(w, &v, reterr);
        if (r < 0)
                return r;
        r = judge(w, &v.view, MOMENT_RESCUE, reterr);
        if (r < 0)
                return r;

        rescue_report_plan(w, &v);
        if (!w->request->rescue.confirmed)
                return fail(reterr, -ECANCELED, "this was only the plan. To do it, and to lose what it says: %s",
                            command ?: "dhetcd rescue --yes-i-lose-quorum");
        return save_rescue_plan(w, &v, reterr);
}

const Step step_rescue_probe = {
        .name = "rescue-probe",
        .title = "Checking whether the quorum is lost, and what is left",
        .refuses = true,
        .apply = rescue_probe_apply,
};
