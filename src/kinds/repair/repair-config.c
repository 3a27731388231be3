/* SPDX-License-Identifier: LGPL-2.1-or-later */

/* config.yaml becomes what the member list says: initial-cluster the voters, the state "new", as the vendor leaves
 * it. A running etcd reads neither again, so nothing is restarted. */

#include "engine/hosts.h"
#include "repair.h"

static int repair_config_check(Work *w, Error **ret_why) {
        if (repair_find(w, "config-list", NULL) || repair_find(w, "config-state", NULL))
                return 1;

        return skip_step(ret_why, "every config.yaml matches the member list");
}

static int repair_config_apply(Work *w, Error **reterr) {
        FOREACH_HOST (h, w, HOSTS_MEMBERS) {
                const FindingFix *list = repair_find(w, "config-list", h->address);
                const FindingFix *state = repair_find(w, "config-state", h->address);
                _cleanup_json_ json_t *values =
                        json_pack("{ss* ss*}", "initial-cluster", list ? list->initial_cluster : NULL,
                                  "initial-cluster-state", state ? state->initial_cluster_state : NULL);
                int r;

                if (json_object_size(values) == 0)
                        continue;

                r = host_configure(h->client, w->job, step_repair_config.name, &(ConfigureRequest){ .values = values },
                                   CALL_TIMEOUT, reterr);
                if (r < 0)
                        return r;
        }
        return 0;
}

const Step step_repair_config = {
        .name = "repair-config",
        .title = "Writing the member list to config.yaml",
        .changes = CHANGES_MEMBERS,
        .check = repair_config_check,
        .apply = repair_config_apply,
};
