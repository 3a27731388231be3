/* SPDX-License-Identifier: LGPL-2.1-or-later */

/* The steps from the staging to the swap. Each host undoes all of them by itself. */

#include "basic/error.h"
#include "disk/history/history.h"
#include "engine/cluster/cluster.h"
#include "engine/forecast.h"
#include "engine/hosts.h"
#include "engine/steps/nodes.h"
#include "engine/steps/steps.h"
#include "engine/cluster/rolling-restart.h"
#include "restore.h"

#define BYTES_PER_SEC (20U << 20) /* for the forecast */
#define SWAP_SECONDS 3U           /* for the steps between the stop and the start */

static bool has_quorum(const Work *w) {
        return w->roster.etcd_cluster_id != 0;
}

/* ---- staging ---- */

static int stage_member(Work *w, Host *h, Error **reterr) {
        _cleanup_free_ char *cluster = work_initial_cluster(w, NULL);

        return restore_stage_host(w, h, w->step->name, cluster, /* keep_used= */ false, reterr);
}

static int restore_stage_apply(Work *w, Error **reterr) {
        return on_hosts(w, is_member, stage_member, reterr);
}

static void restore_stage_foresee(Work *w, StepForecast *f) {
        f->seconds = 2 + (unsigned) (restore_backup(w)->bytes / BYTES_PER_SEC);
        f->why = "the cluster keeps running";
}

const Step step_restore_stage = {
        .name = "restore-stage",
        .title = "Restoring the backup beside each member's current data",
        .asks = CHANGES_MEMBERS,
        .undoes = "the restored data is deleted",
        .foresee = restore_stage_foresee,
        .apply = restore_stage_apply,
};

/* ---- the present data ---- */

static int restore_save_check(Work *w, Error **reterr) {
        if (has_quorum(w))
                return 1;

        skip_step(reterr, "no quorum is reachable; the members' data directories are kept");
        return 0;
}

/* A cluster whose data is broken may give no snapshot, and is the one that needs a restore most. */
static int restore_save_apply(Work *w, Error **reterr) {
        _cleanup_free_ Error *why = NULL;
        int r;

        r = step_backup.apply(w, &why);
        if (r == -ECANCELED || r == -ENOSPC)
                return fail_with(reterr, r, why);
        if (r < 0)
                work_event(w, EVENT_BACKUP_INCOMPLETE, LOG_WARNING, NULL,
                           "The current data is kept only in the members' data directories, not as a backup: %s",
                           CAUSE(why, r));
        return 0;
}

static void restore_save_foresee(Work *w, StepForecast *f) {
        step_backup.foresee(w, f);
        f->skipped = !has_quorum(w);
        f->why = "to undo the restore, restore this backup. Writes after this step remain only in the old data "
                 "directories";
}

const Step step_restore_save = {
        .name = "restore-save",
        .title = "Saving the current data as a backup",
        .asks = CHANGES_THIS_HOST,
        .foresee = restore_save_foresee,
        .check = restore_save_check,
        .apply = restore_save_apply,
};

/* ---- blocking ---- */

static int block_member(Work *w, Host *h, Error **reterr) {
        return restore_act(w, h, step_restore_block.name, "block", reterr);
}

static int restore_block_apply(Work *w, Error **reterr) {
        return on_hosts(w, is_member, block_member, reterr);
}

const Step step_restore_block = {
        .name = "restore-block",
        .title = "Preventing the members from starting, even after a reboot",
        .asks = CHANGES_MEMBERS,
        .undoes = "the members may be started again",
        .apply = restore_block_apply,
};

/* ---- the files ---- */

/* A member that was unpacked from the backup may have a CA that the others have dropped since. */
static char *trust_of_unpacked(const Work *w) {
        _cleanup_strv_ char **all = NULL;

        FOREACH_HOST (h, w, HOSTS_MEMBERS) {
                const char *anchor = h->facts.tls ? h->facts.tls->peer.anchor : NULL;

                if (anchor && *anchor && !streq(h->facts.unit.load_state, "loaded"))
                        strv_append(&all, anchor);
        }
        return all ? strv_join(all, "") : NULL;
}

/* Between the phases of a renewal, members and clients trust a CA that no member needs yet. */
static bool is_between_phases(void) {
        _cleanup_(history_done) History history = {};

        return history_load(HISTORY_PATH, &history, NULL) < 0 || history.last.unfinished;
}

static int configure_host(Work *w, Host *h, Error **reterr) {
        _cleanup_free_ char *cluster = work_initial_cluster(w, NULL), *trust = trust_of_unpacked(w);
        _cleanup_(membership_record_done) MembershipRecord membership = {};
        _cleanup_json_ json_t *values = NULL;

        values = JSON_STRINGS("initial-cluster", cluster, "initial-cluster-state", "new");

        nodes_membership(w, NODES_AFTER_JOB, &membership);

        if (is_between_phases())
                membership.certificates_known = false;

        const ConfigureRequest request = {
                .values = host_is_member(h) ? values : NULL,
                .peer_trust = host_is_member(h) ? trust : NULL,
                .membership = &membership,
                .passwords = restore_passwords(w),
        };
        return host_configure(h->client, w->job, step_restore_config.name, &request, CALL_TIMEOUT, reterr);
}

static int restore_config_apply(Work *w, Error **reterr) {
        return on_hosts(w, NULL, configure_host, reterr);
}

const Step step_restore_config = {
        .name = "restore-config",
        .title = "Updating passwords and the list of members on every host",
        .changes = CHANGES_THIS_HOST | CHANGES_MEMBERS,
        .undoes = "every host gets its old files back",
        .apply = restore_config_apply,
};

/* ---- the swap ---- */

static int swap_member(Work *w, Host *h, Error **reterr) {
        return restore_act(w, h, step_restore_swap.name, "swap", reterr);
}

static bool is_follower(const Work *w, const Host *h) {
        return host_is_member(h) && !h->spared;
}

static bool is_leader(const Work *w, const Host *h) {
        return h->spared;
}

/* A leader that is stopped together with its followers tries for seconds to hand over to one of them. Alone it stops at
 * once. */
static int restore_swap_apply(Work *w, Error **reterr) {
        Host *leader;
        int r;

        r = cluster_note_outage(w, reterr);
        if (r < 0)
                return r;

        if (has_quorum(w) && cluster_leader(w, &leader, NULL) >= 0 && host_is_member(leader))
                leader->spared = true;
        etcd_client_disconnect(w->etcd); /* an etcd that is stopped waits for idle connections */

        r = on_hosts(w, is_follower, swap_member, reterr);
        if (r < 0)
                return r;
        return on_hosts(w, is_leader, swap_member, reterr);
}

static void restore_swap_foresee(Work *w, StepForecast *f) {
        unsigned followers = work_members(w) > 1 ? forecast_stop_seconds(w) : 0; /* They stop before the leader. */

        f->stops = CHANGES_MEMBERS;
        f->outage_seconds = followers + SWAP_SECONDS + forecast_pause_seconds(w);
        f->seconds = followers + forecast_pause_seconds(w);
        f->why = "the cluster is unavailable until its members are started again";
}

const Step step_restore_swap = {
        .name = "restore-swap",
        .title = "Stopping every member, and swapping its data",
        .asks = CHANGES_MEMBERS,
        .undoes = "every member gets its current data back, and is started",
        .foresee = restore_swap_foresee,
        .apply = restore_swap_apply,
};
