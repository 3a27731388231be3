/* SPDX-License-Identifier: LGPL-2.1-or-later */

/* Deephaven itself: its processes on each host, and its installation. */

#include "gather.h"

#include "basic/error.h"
#include "basic/threads.h"
#include "installation.h"
#include "installer-folder.h"
#include "restart-need.h"
#include "site-facts.h"

#define FIRST_RELEASE_WITH_METHOD "1.4.0"

typedef struct DeephavenQuery {
        HostClient *client; /* NULL: the host is not asked, or gets a client of its own with `ssh` */
        const SshOptions *ssh;
        const char *address;
        DeephavenFacts *facts;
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
                facts->error = pool_text(&facts->pool, error_first_cause(why, r));
        }

        facts->clock_offset = facts->now_usec > 0 ? (int64_t) (facts->now_usec - now_real()) : 0;
        facts->host = pool_strdup(&facts->pool, address);
        return facts->host ? 0 : -ENOMEM;
}

static void run_deephaven_query(void *item) {
        _cleanup_(host_client_freep) HostClient *own = NULL;
        DeephavenQuery *query = item;

        if (query->ssh)
                query->result =
                        host_client_new(query->address, /* local= */ false, query->ssh, /* cancel_fd= */ -1, &own);
        if (query->client || own)
                query->result = inspect_deephaven_of(query->client ?: own, query->address, query->facts);
}

/* "setup" exchanges keys both ways. No other node is tried: failing logins might get this host banned. */
static void add_further_node(const CnfNode *node, const HostFacts *own, const SshOptions *ssh, View *v,
                             DeephavenQuery *ret) {
        *ret = (DeephavenQuery){ .facts = v->further_nodes + v->n_further_nodes };

        FOREACH_VIEW_HOST (h, v)
                STRV_FOREACH (address, node->addresses)
                        if (streq(h->address, *address) || strv_contains(h->facts.addresses, *address))
                                return;

        FOREACH_ITEM (login, own, logins)
                if (!login->comment && strv_contains(node->addresses, login->address))
                        *ret = (DeephavenQuery){ .ssh = ssh, .address = login->address, .facts = ret->facts };

        *ret->facts = (DeephavenFacts){ .host = pool_text(&v->pool, cnf_node_address(node) ?: "?"), .outside = true };
        v->n_further_nodes++;
}

/* A site without dh_monit has no processes that dhetcd could ask about. */
static int read_installed_nodes(CnfNodes **ret) {
        _cleanup_(cluster_cnf_freep) ClusterCnf *cnf = NULL;

        if (access(DH_MONIT, F_OK) < 0 || cluster_cnf_read(CNF_INSTALLED, &cnf, NULL) < 0)
                return 0;
        return cluster_cnf_nodes(cnf, &cnf_system_resolver, ret);
}

static int compare_edited_cnf(const InspectedHosts *hosts, const View *v, SiteFacts *site, Pool **pool) {
        _cleanup_free_ char *path = site->dir ? format("%s/" CNF_FILE, site->dir) : NULL;
        _cleanup_(cnf_status_done) CnfStatus cnf = {};
        const ViewMember *missing;
        int r;

        if (!path || !site->members || inspect_cnf(hosts, path, site->members, /* was_removed= */ NULL, NULL, &cnf) < 0)
                return 0;

        r = site_describe_cnf(&cnf, hosts, site->new_nodes, pool, &site->edited);
        if (r < 0)
                return r;

        missing = strv_length(cnf.missing) == 1 ? view_member_at(v, cnf.missing[0]) : NULL;
        if (missing && !member_works(missing) && !member_runs_without_status(missing))
                site->silent = site->edited.missing;
        return 0;
}

static int inspect_unfinished_run(const InspectedHosts *hosts, SiteFacts *site, View *v) {
        _cleanup_(installer_run_done) InstallerRun run = {};
        int r;

        if (!installation_is_unfinished(&run))
                return 0;

        r = site_add_run(site, &run, &v->pool);
        if (r < 0)
                return r;

        r = compare_edited_cnf(hosts, v, site, &v->pool);
        if (r < 0)
                return r;

        r = site_complete(site, &v->pool);
        if (r < 0)
                return r;

        v->unfinished_installation = site->unfinished;
        next_steps_done(&v->installation_steps);
        return next_steps_find(&(Situation){ .site = site }, &v->installation_steps);
}

static int inspect_installation(const InspectedHosts *hosts, View *v) {
        _cleanup_strv_ char **members = NULL;
        SiteFacts site = {};
        int r;

        FOREACH_VIEW_MEMBER (m, v)
                if (v->cluster.source == LIST_OF_QUORUM && member_address(m) && strv_append(&members, m->address) < 0)
                        return -ENOMEM;

        r = site_add_former_members(&site, &v->pool);
        if (r < 0)
                return r;

        site.members = members;
        v->gone = site.gone;

        r = inspect_installer_folder(hosts, members, v);
        if (r < 0)
                return r;

        return inspect_unfinished_run(hosts, &site, v);
}

/* Queries these hosts of the view, and the further nodes. Without the facts of this host, there are none of those. */
static int query_nodes(const InspectedHosts *hosts, const HostFacts *own, const SshOptions *ssh, View *v) {
        _cleanup_(cnf_nodes_freep) CnfNodes *nodes = NULL;
        size_t n = hosts->n_items + (own && read_installed_nodes(&nodes) >= 0 && nodes ? nodes->n : 0);
        _cleanup_free_ DeephavenQuery *queries = calloc(n + 1, sizeof(DeephavenQuery));

        v->further_nodes = pool_calloc(&v->pool, n, sizeof(DeephavenFacts));
        if (!queries || !v->further_nodes)
                return -ENOMEM;

        for (size_t i = hosts->n_items; i < n; i++)
                add_further_node(nodes->items + i - hosts->n_items, own, ssh, v, queries + i);

        for (size_t i = 0; i < hosts->n_items; i++) {
                ViewHost *host = view_host(v, hosts->items[i].address);

                /* An earlier release lacks the method, and its version is a finding of its own. */
                if (host && strverscmp(host->facts.version ?: "", FIRST_RELEASE_WITH_METHOD) >= 0)
                        queries[i] = (DeephavenQuery){ hosts->items[i].client, NULL, host->address, &host->deephaven };
        }
        run_in_parallel(run_deephaven_query, queries, n, sizeof(DeephavenQuery));

        for (size_t i = 0; i < n; i++)
                if (queries[i].result < 0)
                        return queries[i].result;
        return 0;
}

int inspect_further_nodes(const HostFacts *own, const SshOptions *ssh, View *v) {
        return query_nodes(&(InspectedHosts){}, own, ssh, v);
}

int inspect_deephaven(const InspectedHosts *hosts, const SshOptions *ssh, View *v) {
        const ViewHost *own = view_this_host(v);
        int r;

        r = query_nodes(hosts, own ? &own->facts : NULL, ssh, v);
        if (r < 0)
                return r;

        r = view_read_history(v);
        if (r < 0)
                return r;

        return inspect_installation(hosts, v);
}
