/* SPDX-License-Identifier: LGPL-2.1-or-later */

/* With expired certificates etcd may be unable to give a backup, and the renewal goes on without one. */

#include "engine/hosts.h"
#include "engine/steps/steps.h"
#include "renew.h"

#define NO_BACKUP "etcd does not answer; the job does not touch its data"

/* Without a member list the roster has come from config.yaml, and has no member IDs. */
static bool etcd_is_silent(const Work *w) {
        return w->roster.hosts[0].member_id == 0;
}

static int backup_check(Work *w, Error **reterr) {
        if (!etcd_is_silent(w))
                return 1;

        return skip_step(reterr, NO_BACKUP);
}

static int backup_apply(Work *w, Error **reterr) {
        return step_backup.apply(w, reterr);
}

static void backup_foresee(Work *w, StepForecast *f) {
        step_backup.foresee(w, f);
        if (etcd_is_silent(w))
                *f = (StepForecast){ .skipped = true, .why = NO_BACKUP };
}

const Step step_renew_backup = {
        .name = "backup",
        .title = "Backing up the etcd data",
        .asks = CHANGES_THIS_HOST,
        .foresee = backup_foresee,
        .check = backup_check,
        .apply = backup_apply,
};
