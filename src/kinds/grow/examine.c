/* SPDX-License-Identifier: LGPL-2.1-or-later */

/* The examination before the installer, whose changes nobody can undo. "plan" and "schedule" run the same step. */

#include "basic/advice.h"
#include "site/member-query.h"
#include "hooks/client-servers.h"
#include "engine/deferred-refusal.h"
#include "engine/hosts.h"
#include "engine/notes.h"
#include "engine/other-job.h"
#include "grow.h"
#include "inspect/installation.h"
#include "kinds/add/add.h"
#include "kinds/add/traits.h"
#include "installer/install.h"

#define EXAMINATIONS_MAX 3U

static void forget_examination(Work *w) {
        roster_done(&w->roster);
        w->needless = NULL;
}

/* Only the installer is left to run, which an unhealthy cluster would fail too. */
static int examine_members_alone(Work *w, Error **reterr) {
        const char *needless = w->needless;
        const Plan *own = w->plan;
        Plan plan = *own;
        int r;

        forget_examination(w);
        plan.examination = &(const Examination){ .moment = MOMENT_PREFLIGHT, .detail = DETAIL_ADMIN };
        w->plan = &plan;
        r = examine_and_announce(w, reterr);
        w->plan = own;

        if (!w->transaction) /* a job's preflight finds that again, after the backup */
                w->needless = needless;
        return r;
}

/* Returns 1 if nothing at all is left to do. */
static int examine_cluster_once(Work *w, Error **reterr) {
        int r;

        r = examine_and_announce(w, reterr);
        if (r < 0 || !w->needless)
                return r;

        r = install_skip_if_complete(w, reterr);
        if (r != 0)
                return r;

        return examine_members_alone(w, reterr);
}

static int all_hosts_are_free(Work *w, void *userdata, Error **reterr) {
        FOREACH_HOST (h, w, HOSTS_PRESENT) {
                int r;

                r = describe_host(w, h, reterr);
                if (r < 0)
                        return r;

                r = other_job_leaves_free(w, h->address, &h->facts, reterr);
                if (r <= 0)
                        return r;
        }
        return 1;
}

static bool has_found_lock(const Work *w) {
        FOREACH_HOST (h, w, HOSTS_PRESENT)
                if (h->facts.lock.job)
                        return true;
        return false;
}

/* The installer takes no lock, so the job waits here for another one. A probe only warns of it. */
static int examine_cluster(Work *w, Error **reterr) {
        for (unsigned examinations = 1; examinations <= EXAMINATIONS_MAX; examinations++) {
                int r;

                r = examine_cluster_once(w, reterr);
                if (r != 0 || !w->transaction || !has_found_lock(w))
                        return r;

                r = other_job_wait(w, all_hosts_are_free, NULL, reterr);
                if (r < 0)
                        return r;

                forget_examination(w);
        }
        return fail(reterr, -EBUSY, "other jobs keep locking the hosts",
                    advise("To list the jobs, run", "dhetcd list"));
}

static bool nodes_are_members(Work *w) {
        _cleanup_(etcd_members_freep) EtcdMembers *members = NULL;
        int r;

        r = cluster_list_members(w, &members);
        w->etcd = etcd_client_free(w->etcd);
        if (r < 0)
                return false;

        STRV_FOREACH (node, w->request->named) {
                const EtcdMember *m = etcd_members_find_address(members, *node);

                if (!m || m->learner)
                        return false;
        }
        return true;
}

/* A timer's date may repeat. For members its job ignores the installer, and only a person repeats a run of it. */
static int examine_installer(Work *w, Error **reterr) {
        _cleanup_(installer_run_done) InstallerRun run = {};

        if (w->request->old)
                return install_examine_directory(w, reterr);
        if (w->request->options.timer && nodes_are_members(w))
                return 0;
        if (w->request->options.timer && installation_is_unfinished(&run))
                return fail(reterr, -EUCLEAN,
                            "Deephaven's installation is unfinished, and a timer does not run the installer again",
                            advise("For the commands that finish it, run", "dhetcd doctor"));
        return install_examine(w, reterr);
}

static int grow_examine_apply(Work *w, Error **reterr) {
        int r;

        r = work_defer_refusal(w, examine_installer(w, reterr), reterr);
        if (r < 0)
                return r;

        r = install_examine_before(w, examine_cluster, reterr);
        if (r < 0)
                return r;
        if (r > 0 && w->request->options.timer)
                return note_summary(w, reterr, ADDITION_ALREADY);
        if (r > 0)
                return note_summary(w, reterr,
                                    "the nodes are already in the etcd cluster and in the installed cluster.cnf, so "
                                    "the installer was not run; nothing was changed");

        r = work_defer_refusal(w, install_examine_cluster(w, reterr), reterr);
        if (r < 0)
                return r;

        r = install_examine_nodes(w, reterr);
        if (r < 0 || !w->transaction)
                return r;

        client_servers_check_before(w);
        return install_note_cluster(w, reterr);
}

const Step step_examine = {
        .name = "examine",
        .title = "Checking the installer, cluster and hosts",
        .asks = CHANGES_ALL,
        .refuses = true,
        .foresee = preflight_foresee,
        .apply = grow_examine_apply,
};
