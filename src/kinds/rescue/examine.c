/* SPDX-License-Identifier: LGPL-2.1-or-later */

/* What a rescue finds before it changes anything: that this host is a voter, that the quorum is really lost, and what
 * there is to go on with. It reports the plan, and without --yes-i-lose-quorum that is the end. */

#include "basic/advice.h"
#include "disk/history/history.h"
#include "disk/lock-file.h"
#include "engine/gather.h"
#include "engine/hosts.h"
#include "engine/judge.h"
#include "engine/member-stop.h"
#include "engine/notes.h"
#include "engine/recover/left-out.h"
#include "kinds/restore/restore.h"
#include "protocol/roster.h"
#include "rescue.h"

/* The member is added without its ID, since this host itself answers at each URL that it advertises. Where its peer URL
 * has a name, any address of this host stands for it. */
static int add_own_member(Work *w, Examined *x, Error **reterr) {
        const HostFacts *f = &x->own;
        const char *address = f->addresses ? f->addresses[0] : NULL;
        _cleanup_free_ char *client_url = NULL;
        char of_url[ADDRESS_MAX];
        uint16_t port;
        Host *own;

        if (address_from_url(f->config.initial_advertise_peer_urls, of_url, &port) >= 0)
                address = of_url;
        if (!address)
                return fail(reterr, -EADDRNOTAVAIL, "this host has no address that other hosts could reach");

        client_url = address_url(address, DH_ETCD_CLIENT_PORT);
        own = work_add_host(w, address, f->config.name, 1, f->config.initial_advertise_peer_urls,
                            f->config.advertise_client_urls ?: client_url, 0);

        return describe_host(w, own, reterr);
}

/* This host is judged before etcd is asked, so that a cause is reported without its consequences. */
static int examine_host(Work *w, Examined *x, Error **reterr) {
        x->view.job.id = w->job;
        x->view.job.replaces = w->request->options.ends_job;
        x->view.job.from_backup = w->request->options.backup;
        return judge_refusals(w, &x->view, MOMENT_RESCUE, reterr);
}

static int examine_cluster(Work *w, Examined *x, Error **reterr) {
        int r;

        r = examine_host(w, x, reterr);
        if (r < 0)
                return r;

        r = examine_open_etcd(w, x, reterr);
        if (r < 0)
                return r;
        r = view_list_members(w, &x->own, /* need_quorum= */ false, &x->view, reterr);
        if (r < 0)
                return r;

        work_progress(w, "checking whether the %zu members have a quorum", view_voters(&x->view));
        r = quorum_watch(w, &x->view);
        if (r < 0)
                return r;
        r = judge_refusals(w, &x->view, MOMENT_RESCUE, reterr);
        if (r < 0)
                return r;

        FOREACH_VIEW_MEMBER (m, &x->view) {
                if (m->sign == SIGN_UNKNOWN)
                        continue;
                r = view_query_member(w, &x->view, m);
                if (r < 0)
                        return r;
        }
        return 0;
}

static int open_chosen_backup(Work *w, Examined *x, Error **reterr) {
        RestoreState *state;
        int r;

        r = restore_open_backup(w, reterr);
        if (r < 0)
                return r;

        state = w->state;
        state->previews = !w->request->options.confirmed;
        if (state->backup)
                x->view.job.backup_bytes = state->backup->bytes;
        return 0;
}

/* Returns whether a job has locked this host, and has left a readable plan here. */
static bool find_stuck_plan(const HostFacts *own, PortablePlan *ret) {
        _cleanup_free_ char *path = own->lock.job ? host_plan_path(own->lock.job) : NULL;

        return path && portable_plan_load(path, ret, NULL) >= 0;
}

static void warn_of_undecided_restore(Work *w, const HostFacts *own) {
        _cleanup_(portable_plan_done) PortablePlan stuck = {};

        if (restore_backup(w) || !find_stuck_plan(own, &stuck) || !streq(stuck.job.kind, "restore") ||
            stuck.plan.decided || history_has_decision(own->lock.job))
                return;

        restore_say(w, PLAN_LOSS,
                    "Job %s is a restore. If it has swapped this member's data, the rescue continues with the data of "
                    "that backup, and later writes exist only in %s.dhetcd-%s.restore-stage.",
                    own->lock.job, own->data_directory.path ?: DH_ETCD_DATA_PARENT "/*", own->lock.job);
}

/* ---- for later steps ---- */

/* Adds the members that will be lost to the roster, and the other hosts that the stuck job has locked. */
static void leave_others_out(Work *w, const Examined *x) {
        _cleanup_(portable_plan_done) PortablePlan stuck = {};

        FOREACH_VIEW_MEMBER (m, &x->view)
                if (member_address(m) && address_check(m->address) >= 0)
                        left_out_add(w, m->address, m->peer_url, /* member_id= */ m->id);
        if (!find_stuck_plan(&x->own, &stuck))
                return;

        FOREACH_ITEM (host, &stuck.plan, hosts)
                if (host->address && address_check(host->address) >= 0)
                        left_out_add(w, host->address, host->peer_url, /* member_id= */ 0);
}

/* rescue-start asks the voters once more. */
static int remember_voters(Work *w, const Examined *x, Error **reterr) {
        _cleanup_free_ RescueVoter *voters = xcalloc(x->view.cluster.n_members + 1, sizeof(RescueVoter));
        size_t n = 0;

        FOREACH_VIEW_MEMBER (m, &x->view)
                if (!m->learner)
                        voters[n++] = (RescueVoter){ member_label(m), m->endpoint, m->peer_url, m->vote_unknown };
        return NOTE_LIST(w, rescue_notes, voters, voters, n, reterr);
}

/* Stores the plan for the summary, and fails, so that the job ends as "refused". */
static int end_preview(Work *w, Error **reterr) {
        _cleanup_free_ char *command = request_command(w->request, "yes-i-lose-quorum");
        const RestoreState *state = w->state;
        const PreviewNote preview = { state->plan[PLAN_FOUND], state->plan[PLAN_ACTION], state->plan[PLAN_LOSS] };
        int r;

        member_announce_dependents(w);
        left_out_announce(w);

        r = NOTE(w, job_notes, preview, &preview, reterr);
        if (r < 0)
                return r;

        return fail(reterr, -ECANCELED, "only the plan was requested",
                    advise_text("Start the lost members if you can, because that loses no data"),
                    advise("Otherwise, to perform the rescue and accept the losses in its plan", "%s", command));
}

static int conclude(Work *w, Examined *x, Error **reterr) {
        int r;

        if (restore_backup(w)) {
                r = restore_prepare(w, &x->view, &x->own, reterr);
                if (r < 0)
                        return r;
        }

        rescue_report_plan(w, x);
        warn_of_undecided_restore(w, &x->own);
        leave_others_out(w, x);

        if (!w->request->options.confirmed)
                return end_preview(w, reterr);

        w->roster.etcd_cluster_id = 0; /* a backup becomes another cluster */
        roster_set_cluster_id(&w->roster, x->own.cluster_id ?: "unknown");

        return remember_voters(w, x, reterr);
}

const Examination rescue_examination = {
        .moment = MOMENT_RESCUE,
        .flags = EXAMINE_MENDS | EXAMINE_THIS_HOST,
        .list_members = examine_cluster,
        .choose_hosts = add_own_member,
        .check_hosts = open_chosen_backup,
        .conclude = conclude,
};
