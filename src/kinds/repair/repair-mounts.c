/* SPDX-License-Identifier: LGPL-2.1-or-later */

#include "engine/hosts.h"
#include "repair.h"

static int repair_mounts_check(Work *w, Error **ret_why) {
        if (repair_find(w, "data-mount", NULL))
                return 1;

        return skip_step(ret_why, "no member would start without its disk");
}

static int repair_mounts_apply(Work *w, Error **reterr) {
        FOREACH_HOST (h, w, HOSTS_PRESENT) {
                int r;

                if (!repair_find(w, "data-mount", h->address))
                        continue;

                r = snapshot_host(w, h, reterr);
                if (r < 0)
                        return r;

                r = host_unit_verb(h->client, w->job, step_repair_mounts.name, "wait-for-mounts",
                                   w->config->step_timeout_usec, reterr);
                if (r < 0)
                        return r;
        }
        return 0;
}

const Step step_repair_mounts = {
        .name = "repair-mounts",
        .title = "Making etcd wait for its data disk",
        .check = repair_mounts_check,
        .apply = repair_mounts_apply,
};
