/* SPDX-License-Identifier: LGPL-2.1-or-later */

/* PruneData: deletes folders with data that earlier jobs have set aside. */

#include <inttypes.h>

#include "basic/error.h"
#include "basic/string-util.h"
#include "disk/set-aside.h"
#include "host/method.h"

int prune_data_run(const Call *c, json_t **ret, Error **reterr) {
        _cleanup_(host_facts_done) HostFacts facts = {};
        int r;

        r = set_aside_find(&facts, /* with_displaced= */ true);
        if (r < 0)
                return fail(reterr, r, "the data that was set aside cannot be listed: %s", strerror(-r));

        FOREACH_ITEM (folder, &facts, set_aside) {
                if (!strv_contains(c->request.prune_data.paths, folder->path))
                        continue;

                r = set_aside_remove(folder, reterr);
                if (r < 0)
                        return r;

                call_event(c, EVENT_HOST_CHANGED, LOG_NOTICE, "Deleted %s (%" PRIu64 " MiB)", folder->path,
                           folder->bytes >> 20);
        }

        return 0;
}
