/* SPDX-License-Identifier: LGPL-2.1-or-later */

/* The present data is moved aside as it is and stays there, whatever comes; etcd goes on with a copy, or with a backup
 * that is restored in its place. */

#include "basic/error.h"
#include "engine/hosts.h"
#include "kinds/restore/restore.h"
#include "rescue.h"

#define FILL_TIMEOUT (3600 * USEC_PER_SEC)

static int use_copy(Work *w, Host *own, char **reterr) {
        int r;

        r = host_prepare_data_directory(own->client, w->job, step_rescue_data.name,
                                        &(PrepareDataDirectoryRequest){ .move_aside = true }, CALL_TIMEOUT, reterr);
        if (r < 0)
                return r;

        work_progress(w, "copying the data directory");
        return host_fill_data_directory(own->client, w->job, step_rescue_data.name, &(FillDataDirectoryRequest){},
                                        FILL_TIMEOUT, reterr);
}

static int use_backup(Work *w, Host *own, char **reterr) {
        _cleanup_free_ char *cluster = format("%s=%s", own->name, own->peer_url);
        int r;

        if (!cluster)
                return -ENOMEM;

        work_progress(w, "restoring %s", restore_backup(w)->path);
        /* A rescue may be undone after its etcd has run, and then keeps what that may have acknowledged. */
        r = restore_stage_host(w, own, cluster, /* keep_used= */ true, reterr);
        if (r < 0)
                return r;
        return restore_act(w, own, step_rescue_data.name, "swap", reterr);
}

static int rescue_data_apply(void *world, char **reterr) {
        Work *w = world;

        if (restore_backup(w))
                return use_backup(w, work_this_host(w), reterr);
        return use_copy(w, work_this_host(w), reterr);
}

const Step step_rescue_data = {
        .name = "rescue-data",
        .title = "Moving the data directory aside, and putting a copy or a backup in its place",
        .changes = CHANGES_THIS_HOST,
        .apply = rescue_data_apply,
};
