/* SPDX-License-Identifier: LGPL-2.1-or-later */

#include "engine/hosts.h"
#include "repair.h"

static int repair_owner_check(Work *w, Error **ret_why) {
        if (repair_find(w, "data-owner", NULL))
                return 1;

        return skip_step(ret_why, "every data directory is owned by etcd");
}

/* Learners, too, and whoever else is no member in the plan. */
static int repair_owner_apply(Work *w, Error **reterr) {
        int r = 0;

        FOREACH_HOST (h, w, HOSTS_PRESENT) {
                if (r < 0 || !repair_find(w, "data-owner", h->address))
                        continue;
                r = snapshot_host(w, h, reterr);
                if (r >= 0)
                        r = host_own_data_directory(h->client, w->job, step_repair_owner.name, CALL_TIMEOUT, reterr);
        }
        return r;
}

const Step step_repair_owner = {
        .name = "repair-owner",
        .title = "Changing the owner of data directories to etcd",
        .check = repair_owner_check,
        .apply = repair_owner_apply,
};
