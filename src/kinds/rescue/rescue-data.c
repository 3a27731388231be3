/* SPDX-License-Identifier: LGPL-2.1-or-later */

/* The present data is moved aside as it is and stays there, whatever comes; etcd goes on with a copy, or with a backup
 * that is restored in its place. */

#include "basic/error.h"
#include "kinds/restore/restore.h"
#include "rescue.h"

#define FILL_TIMEOUT (3600 * USEC_PER_SEC)

static int use_copy(Work *w, Host *own, Error **reterr) {
        int r;

        r = host_prepare_data_directory(own->client, w->job, step_rescue_data.name,
                                        &(PrepareDataDirectoryRequest){ .move_aside = true }, CALL_TIMEOUT, reterr);
        if (r < 0)
                return r;

        work_progress(w, "copying the data directory");
        return host_fill_data_directory(own->client, w->job, step_rescue_data.name, FILL_TIMEOUT, reterr);
}

static int rescue_data_apply(Work *w, Error **reterr) {
        if (restore_backup(w))
                return restore_act(w, work_this_host(w), step_rescue_data.name, "swap", reterr);
        return use_copy(w, work_this_host(w), reterr);
}

const Step step_rescue_data = {
        .name = "rescue-data",
        .title = "Replacing the data directory with a copy or a backup",
        .changes = CHANGES_THIS_HOST,
        .apply = rescue_data_apply,
};
