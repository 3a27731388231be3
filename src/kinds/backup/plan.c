/* SPDX-License-Identifier: LGPL-2.1-or-later */

/* A snapshot of etcd's data alone, by any member's host. It needs a leader and no more, changes no host and locks none:
 * no plan is written, so that nothing is asked of any host where it fails, or its worker dies. */

#include "basic/advice.h"
#include "basic/error.h"
#include "basic/fs.h"
#include "disk/backup/backup-store.h"
#include "engine/cluster/cluster.h"
#include "engine/notes.h"
#include "engine/root-client-holder.h"
#include "engine/steps/backup.h"
#include "engine/steps/skeleton.h"
#include "night.h"
#include "protocol/status-text.h"

static int try_list(Work *w, void *userdata, Error **reterr) {
        return examine_list_members(w, userdata, reterr);
}

static bool is_nightly(const Work *w) {
        return streq(w->request->options.reason, BACKUP_NIGHTLY);
}

static int skip_night_on_former_member(Work *w, Error **reterr) {
        w->needless = "this host is no longer a member";
        work_event(w, EVENT_BACKUP_INCOMPLETE, LOG_WARNING, NULL, "This host no longer backs up the cluster",
                   advise("Make sure that dhetcd-backup.timer is enabled on a member, and then run here",
                          "systemctl disable --now dhetcd-backup.timer"));
        return note_summary(w, reterr, NIGHT_OF_FORMER_MEMBER);
}

/* If no reachable member has the root client, nobody can make the backup, and the job fails. */
static int leave_night_to_holder(Work *w, const HostFacts *own, Error **reterr) {
        RootClientHolder holder;
        int r;

        r = root_client_find_holder(w, own, &holder);
        if (r < 0)
                return r;
        if (r == 0)
                return root_client_refuse(w, own, reterr);

        if (!holder.backs_up)
                work_event(w, EVENT_BACKUP_INCOMPLETE, LOG_WARNING, NULL,
                           "No reachable member that has the root client makes nightly backups",
                           advise_on(holder.address, "Run", "systemctl enable --now dhetcd-backup.timer"));

        w->needless = "this host has no root client";
        return note_summary(w, reterr, NIGHT_WITHOUT_ROOT_CLIENT);
}

static int list_members(Work *w, Examined *x, Error **reterr) {
        /* A former member may be unable to reach the cluster, which is no failure of the backups. */
        if (is_nightly(w) && x->own.left_by && !streq(x->own.unit.active_state, "active"))
                return skip_night_on_former_member(w, reterr);

        if (path_exists(DH_ROOT_CLIENT_DIR) == 0)
                return is_nightly(w) ? leave_night_to_holder(w, &x->own, reterr)
                                     : root_client_refuse(w, &x->own, reterr);

        return cluster_persist(w, try_list, x, reterr);
}

static int choose_voters(Work *w, Examined *x, Error **reterr) {
        View *v = &x->view;
        unsigned number = 0;

        FOREACH_VIEW_MEMBER (m, v) {
                char host[HOST_MAX];
                uint16_t port;

                if (m->learner || !m->endpoint || !m->peer_url)
                        continue;
                if (!member_address(m) && host_from_url(m->peer_url, host, &port) < 0)
                        continue;

                work_add_host(w, member_address(m) ?: host, m->name, ++number, m->peer_url, m->endpoint, m->id);
        }
        return 0;
}

/* A voter that does not answer becomes a lost host, and so is waited for only once. */
static void leave_out_silent(Work *w, Examined *x) {
        FOREACH_HOST (h, w, HOSTS_ALL) {
                const ViewMember *m = view_member_by_id(&x->view, h->member_id);

                h->member_down = m->health <= MEMBER_OTHER;
                host_set_lost(h, h->member_down);
                if (!member_answers(m))
                        work_event(w, EVENT_CHECK_WARNING, LOG_WARNING, NULL, "Member %s %s: %s", m->name,
                                   m->unverified ? "could not be checked" : "does not answer",
                                   CAUSE(m->error, -EHOSTDOWN));
        }
        work_set_voters(w);
}

static bool is_former_member(Work *w, const Examined *x) {
        const char *peer_url = x->own.config.initial_advertise_peer_urls;
        const Host *h = work_this_host(w);

        return peer_url && !x->view.cluster.id_is_own && !(h && host_is_member(h)) &&
               !view_member_by_peer(&x->view, peer_url);
}

/* A host that need not make the night's backup is spared the rest of the examination. */
static int check_members_and_turn(Work *w, Examined *x, Error **reterr) {
        bool former = is_former_member(w, x);

        if (former && is_nightly(w))
                return skip_night_on_former_member(w, reterr);
        if (former)
                work_event(w, EVENT_BACKUP_INCOMPLETE, LOG_WARNING, NULL,
                           "This host is no longer a member, so the configuration in its backups may be outdated");

        leave_out_silent(w, x);

        return is_nightly(w) ? night_begin(w, reterr) : 0;
}

static const Examination examination = {
        .moment = MOMENT_BACKUP,
        .flags = EXAMINE_THIS_HOST,
        .list_members = list_members,
        .choose_hosts = choose_voters,
        .check_members = check_members_and_turn,
};

static int save_apply(Work *w, Error **reterr) {
        int r;

        backup_store_sweep(BACKUP_STORE(w->config)); /* before the free space is measured */
        r = examine_run(w, reterr);
        if (r < 0 || w->needless)
                return r;

        return backup_save(w, w->request->options.reason ?: BACKUP_MANUAL, reterr);
}

static const Step step_save = {
        .name = "save",
        .title = "Saving a backup of etcd's data",
        .refuses = true,
        .apply = save_apply,
};

static const Step *const steps[] = { &step_save, &step_night_prove, &step_night_copy, &step_night_check,
                                     &step_night_prune };

const Plan plan_backup = { PLAN_STEPS(steps), .examination = &examination, .state_free = night_free };
