/* SPDX-License-Identifier: LGPL-2.1-or-later */

/* The data directory is moved aside as it is and stays there, whatever comes; etcd goes on with a copy, or with a
 * snapshot that is restored in its place. */

#include "basic/error.h"
#include "jobs/core/hosts.h"
#include "jobs/steps/steps.h"
#include "rescue.h"

#define FILL_TIMEOUT (3600 * USEC_PER_SEC)

/* With a snapshot, or with a copy of what was moved aside. */
static int fill(Work *w, Host *own, char **reterr) {
        _cleanup_(rescue_snapshot_done) RescueSnapshot s = {};
        int r = 0;

        if (w->request->rescue.snapshot)
                r = rescue_snapshot_find(w, &s, reterr);
        if (r >= 0 && w->request->rescue.snapshot)
                r = rescue_snapshot_take_in(w, &s, reterr);
        if (r < 0)
                return r;
        if (w->request->rescue.snapshot)
                work_progress(w, "restoring %s", s.path);
        else
                work_progress(w, "copying the data directory");
        return host_change(own->client, HOST_METHOD(FillDataDirectory), w->job, step_rescue_data.name,
                           json_pack("{ss*}", "snapshot", s.job), FILL_TIMEOUT, reterr);
}

static int rescue_data_apply(void *world, char **reterr) {
        Work *w = world;
        Host *own = work_this_host(w);
        int r = host_change(own->client, HOST_METHOD(PrepareDataDirectory), w->job, step_rescue_data.name,
                            json_pack("{sb}", "move_aside", 1), CALL_TIMEOUT, reterr);

        return r < 0 ? r : fill(w, own, reterr);
}

const Step step_rescue_data = {
        .name = "rescue-data",
        .title = "Moving the data directory aside, and putting a copy or a snapshot in its place",
        .changes = CHANGES_THIS_HOST,
        .apply = rescue_data_apply,
};
