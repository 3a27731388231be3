/* SPDX-License-Identifier: LGPL-2.1-or-later */

#include <assert.h>

#include "gather.h"

int inspect_after_undo(const InspectedHosts *hosts, const char *job, View *v) {
        v->after_undo = true;

        FOREACH_ITEM (h, hosts, items) {
                ViewHost *host = view_host(v, h->address);
                HostFacts facts = {};
                int r;

                assert(host);

                if (host->role == ROLE_JOINED)
                        host->role = ROLE_LEFT;

                r = host_describe_after_undo(h->client, job, CALL_TIMEOUT, &facts, &host->undo_error);
                if (r == -ECANCELED)
                        return r;
                if (r < 0)
                        continue;

                host_facts_done(&host->facts);
                host->facts = facts;
        }
        return inspect_survey(hosts, job, SURVEY_KNOWN_LOGINS, v);
}
