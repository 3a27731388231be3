/* SPDX-License-Identifier: LGPL-2.1-or-later */

/* Deephaven itself: its processes on each host, and its installation. */

#include "gather.h"

#include "basic/error.h"
#include "basic/threads.h"
#include "installation.h"

typedef struct DeephavenQuery {
        HostClient *client; /* NULL: the host is not asked */
        ViewHost *host;
        int result;
} DeephavenQuery;

int inspect_deephaven_of(HostClient *client, const char *address, DeephavenFacts *facts) {
        _cleanup_free_ Error *why = NULL;
        int r;

        deephaven_facts_done(facts);
        r = host_describe_deephaven(client, facts, &why);
        if (r == -ECANCELED || r == -ENOMEM)
                return r;
        if (r < 0) {
                facts->silent = true;
                facts->error = pool_text(&facts->pool, error_text(why, r));
        }

        facts->host = pool_strdup(&facts->pool, address);
        return facts->host ? 0 : -ENOMEM;
}

static void run_deephaven_query(void *item) {
        DeephavenQuery *query = item;

        if (query->client)
                query->result = inspect_deephaven_of(query->client, query->host->address, &query->host->deephaven);
}

static int inspect_installation(const InspectedHosts *hosts, View *v) {
        _cleanup_(installer_run_done) InstallerRun run = {};
        _cleanup_strv_ char **members = NULL;

        if (!installation_is_unfinished(&run))
                return 0;

        FOREACH_VIEW_MEMBER (m, v)
                if (v->cluster.source == LIST_OF_QUORUM && member_address(m) && strv_append(&members, m->address) < 0)
                        return -ENOMEM;

        return installation_describe(&run, hosts, members, &v->pool, &v->unfinished_installation);
}

int inspect_deephaven(const InspectedHosts *hosts, View *v) {
        _cleanup_free_ DeephavenQuery *queries = calloc(hosts->n_items + 1, sizeof(DeephavenQuery));

        if (!queries)
                return -ENOMEM;

        for (size_t i = 0; i < hosts->n_items; i++) {
                ViewHost *host = view_host(v, hosts->items[i].address);

                /* An earlier release lacks the method, and its version is a finding of its own. */
                if (host && streq(host->facts.version, DHETCD_VERSION))
                        queries[i] = (DeephavenQuery){ .client = hosts->items[i].client, .host = host };
        }
        run_in_parallel(run_deephaven_query, queries, hosts->n_items, sizeof(DeephavenQuery));

        for (size_t i = 0; i < hosts->n_items; i++)
                if (queries[i].result < 0)
                        return queries[i].result;

        return inspect_installation(hosts, v);
}
