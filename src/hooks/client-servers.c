/* SPDX-License-Identifier: LGPL-2.1-or-later */

#include "client-servers.h"

#include "basic/threads.h"
#include "deephaven/port-test.h"
#include "engine/aftermath.h"
#include "engine/notes.h"
#include "guidance/client-servers.h"
#include "inspect/installation.h"
#include "server-endpoints.h"
#include "site/cnf-status.h"
#include "site/effects.h"
#include "site/installer-ssh.h"
#include "site/member-query.h"
#include "site/state.h"
#include "systemd/host-state.h"

#define NO_LOGIN "this needs the installer's ssh login"

typedef struct ServerCheck {
        Work *work;
        Pool *pool;
        CnfNodes *nodes;
        PortTarget *targets;
        size_t n_targets;
        ClientServer *servers;
        size_t n_servers;
        bool reads_endpoints; /* the installer has completed, so the client files should list every member */
} ServerCheck;

/* The test of one server, which runs in its own thread. */
typedef struct ServerTest {
        Work *work;
        const char *host, *command;
        int result;
        char *output;
        Error *error;
} ServerTest;

static void server_check_done(ServerCheck *c) {
        cnf_nodes_free(c->nodes);
        pool_free(c->pool);
}

/* ---- the servers ---- */

static int read_nodes(Work *w, CnfNodes **ret, Error **reterr) {
        /* After a takeover, the installer directory is on another host. */
        if (job_has_login(w) && !w->taken_over_from)
                return install_list_nodes(w, ret, reterr);
        return installed_cnf_nodes(ret, reterr);
}

/* An addition tests the clients of its own hosts with real logins. */
static bool is_only_client(const Work *w, const CnfNode *node) {
        return !node->etcd && !(w->request->kind->adds && cnf_node_is_in_job(w, node));
}

static int list_servers(ServerCheck *c, Error **reterr) {
        int r;

        r = read_nodes(c->work, &c->nodes, reterr);
        if (r == -ENOENT && !job_has_login(c->work)) /* Without a cluster.cnf, no further server is known. */
                return 0;
        if (r < 0)
                return r;

        c->servers = pool_calloc(&c->pool, c->nodes->n, sizeof(ClientServer));

        for (const CnfNode *node = c->nodes->items; node < c->nodes->items + c->nodes->n; node++)
                if (cnf_node_label(node) && is_only_client(c->work, node))
                        c->servers[c->n_servers++].host = cnf_node_label(node);
        return 0;
}

/* ---- the targets ---- */

/* Clients use the first client URL that other hosts can connect to. If there is none, this assumes the default port. */
static void add_target(ServerCheck *c, const char *node, char *const *client_urls, bool serving) {
        PortTarget target = { node, DH_ETCD_CLIENT_PORT, serving };
        char address[ADDRESS_MAX];

        STRV_FOREACH (url, client_urls) {
                uint16_t port;

                if (address_from_url(*url, address, &port) >= 0 && address_check(address) >= 0) {
                        target = (PortTarget){ address, port, serving };
                        break;
                }
        }
        if (address_check(target.address) < 0)
                return;

        target.address = pool_strdup(&c->pool, target.address);

        c->targets[c->n_targets++] = target;
}

/* The summary already reports a member that is down, and no server is to blame for it. */
static bool is_down(const Work *w, const char *address) {
        const EtcdTrouble *trouble = NOTES(w, job_notes).etcd_trouble;

        for (size_t i = 0; trouble && i < trouble->n_members; i++)
                if (streq(trouble->members[i].host, address))
                        return true;
        return false;
}

static void add_members(ServerCheck *c, const EtcdMembers *members) {
        for (const EtcdMember *m = members->items; m < members->items + members->n; m++) {
                char address[ADDRESS_MAX];
                uint16_t port;

                if (m->learner || !m->peer_urls || address_from_url(m->peer_urls[0], address, &port) < 0)
                        continue;
                if (is_down(c->work, address))
                        continue;

                add_target(c, address, m->client_urls, /* serving= */ true);
        }
}

static void list_targets_before(ServerCheck *c) {
        c->targets = pool_calloc(&c->pool, c->work->roster.n_hosts, sizeof(PortTarget));

        FOREACH_HOST (h, c->work, HOSTS_PRESENT) {
                if (!host_is_member(h) && h->joins == 0)
                        continue;

                add_target(c, h->address, (char *[]){ h->client_url, NULL }, /* serving= */ host_is_member(h));
        }
}

static void list_targets_after(ServerCheck *c) {
        _cleanup_(etcd_members_freep) EtcdMembers *members = NULL;
        bool has_members = cluster_list_members(c->work, &members) >= 0;

        c->reads_endpoints = installer_effects(c->work).installer_ran;
        c->targets = pool_calloc(&c->pool, has_members ? members->n : c->nodes->n, sizeof(PortTarget));
        if (has_members) {
                add_members(c, members);
                return;
        }

        /* An installation host may be unable to query etcd, but the installer has just checked these nodes. */
        for (const CnfNode *node = c->nodes->items; node < c->nodes->items + c->nodes->n; node++) {
                if (!node->etcd || !node->addresses || is_down(c->work, node->addresses[0]))
                        continue;

                add_target(c, node->addresses[0], /* client_urls= */ NULL, /* serving= */ true);
        }
}

/* ---- the test ---- */

static void run_test(void *item) {
        ServerTest *t = item;

        t->result = login_run(t->work, t->host, t->command, &t->output, &t->error);
}

/* If the test after the job could not be made, a problem that was found before the job still has to be reported. */
static void keep_earlier_problem(const Work *w, ClientServer *server) {
        const JobNotes notes = NOTES(w, job_notes);

        FOREACH_ITEM (earlier, &notes, client_servers)
                if (server->not_checked && streq(earlier->host, server->host) && strv_length(earlier->unreachable) > 0)
                        *server = *earlier;
}

static int judge_test(ServerCheck *c, const ServerTest *t, ClientServer *server) {
        if (t->result >= 0)
                port_test_judge(c->targets, c->n_targets, t->output, &c->pool, server);
        else
                server->not_checked = pool_text(&c->pool, error_first_cause(t->error, t->result));

        keep_earlier_problem(c->work, server);
        if (t->result < 0 || !c->reads_endpoints)
                return 0;

        return server_endpoints_judge(c->targets, c->n_targets, c->nodes, t->output, &c->pool, server);
}

/* The endpoints are read as the user that has run dh_monit through the same login. */
static char *build_script(const ServerCheck *c) {
        _cleanup_free_ char *connections = port_test_command(c->targets, c->n_targets), *endpoints = NULL;
        const InstallNotes notes = NOTES(c->work, install_notes);
        const char *admin = NULL;

        if (!c->reads_endpoints)
                return TAKE_PTR(connections);

        FOREACH_ITEM (host, &notes, deephaven_before)
                if (host->by_login)
                        admin = host->admin;

        endpoints = server_endpoints_script(admin);
        return format("%s; %s", connections, endpoints);
}

/* login_run() has a deadline for each login, and all logins run at the same time. */
static int test_servers(ServerCheck *c) {
        _cleanup_free_ char *command = build_script(c);
        _cleanup_free_ ServerTest *tests = xcalloc(c->n_servers, sizeof(ServerTest));
        int r = 0;

        work_progress(c->work, "testing the connections to etcd from %zu other server%s", c->n_servers,
                      c->n_servers == 1 ? "" : "s");
        for (size_t i = 0; i < c->n_servers; i++)
                tests[i] = (ServerTest){ .work = c->work, .host = c->servers[i].host, .command = command };
        run_in_parallel(run_test, tests, c->n_servers, sizeof(ServerTest));

        for (size_t i = 0; i < c->n_servers; i++) {
                RET_GATHER(r, judge_test(c, tests + i, c->servers + i));
                free(tests[i].output);
                free(tests[i].error);
        }
        return r;
}

/* ---- the result ---- */

static void log_result(const ServerCheck *c) {
        _cleanup_strv_ char **unreachable = NULL, **unchecked = NULL;
        Work *w = c->work;

        client_servers_describe_unreachable(c->servers, c->n_servers, &unreachable);

        STRV_FOREACH (text, unreachable)
                work_event(w, EVENT_CHECK_WARNING, LOG_WARNING, NULL, "%s. Check the firewalls between these hosts",
                           *text);
        if (w->transaction) /* The summary of a job lists the servers that were not checked. */
                return;

        client_servers_describe_unchecked(c->servers, c->n_servers, &unchecked);

        STRV_FOREACH (text, unchecked)
                work_event(w, EVENT_JOB_NOTE, LOG_NOTICE, NULL, "It was not checked %s", *text);
}

/* With an `obstacle`, no server is contacted, and that text is the reason. */
static int check_servers(Work *w, void (*list_targets)(ServerCheck *c), const char *obstacle, Error **reterr) {
        _cleanup_(server_check_done) ServerCheck c = { .work = w };
        int r;

        r = list_servers(&c, reterr);
        if (r < 0 || c.n_servers == 0)
                return r;

        if (obstacle) {
                FOREACH_ITEM (server, &c, servers) {
                        server->not_checked = obstacle;
                        keep_earlier_problem(w, server);
                }
        } else {
                list_targets(&c);

                r = test_servers(&c);
                if (r < 0)
                        return r;
        }

        log_result(&c);

        return NOTE_LIST(w, job_notes, client_servers, c.servers, c.n_servers, reterr);
}

static void check_or_warn(Work *w, void (*list_targets)(ServerCheck *c), const char *obstacle) {
        _cleanup_free_ Error *why = NULL;
        int r;

        r = check_servers(w, list_targets, obstacle, &why);
        if (r < 0)
                work_event(w, EVENT_CHECK_WARNING, LOG_WARNING, NULL,
                           "It could not be checked whether the other Deephaven servers can reach every etcd node: %s",
                           error_first_cause(why, r));
}

static bool is_between_installer_runs(void) {
        _cleanup_(installer_run_done) InstallerRun run = {};

        return installation_is_unfinished(&run);
}

void client_servers_check_before(Work *w) {
        const char *obstacle = NULL;

        if (!roster_next(&w->roster, HOSTS_NEW, NULL))
                return;

        /* Deephaven may be down and waiting for this job, so the test must not delay it. */
        if (w->transaction && job_adds_members(w->request->kind) && is_between_installer_runs())
                return;

        if (!job_has_login(w))
                obstacle = NO_LOGIN;
        else if (w->request->options.no_ssh_check)
                obstacle = "--no-ssh-check was given";
        check_or_warn(w, list_targets_before, obstacle);
}

void client_servers_check_after(Work *w) {
        bool added = job_adds_members(w->request->kind) && job_has_changed_members(w);
        const char *obstacle = NULL;

        if (txn_is_reverted(w->transaction))
                return;
        if (!added && (!installer_effects(w).installer_began || is_between_installer_runs()))
                return;

        if (!job_has_login(w))
                obstacle = NO_LOGIN;
        else if (host_goes_down() || work_is_stopped(w))
                obstacle = "the job was stopped";
        check_or_warn(w, list_targets_after, obstacle);
}

static void add_endpoints_task(const ClientServer *server, Tasks *tasks) {
        _cleanup_free_ char *members = strv_join_and(server->unlisted), *names = strv_join(server->directories, ", ");

        /* There is no command, because the server may also lack the CA of the new members. */
        tasks_add_on(
                tasks, server->host, "client-incomplete",
                format("Update the client directories on %s (%s), which do not list %s: copy their files endpoints "
                       "and cacert from " DH_CLIENT_DIR " on a member. Then restart Deephaven on that server at "
                       "your next maintenance",
                       server->host, names, members),
                /* command= */ NULL);
}

void client_servers_add_tasks(Work *w, Tasks *tasks) {
        const JobNotes notes = NOTES(w, job_notes);
        _cleanup_strv_ char **hosts = NULL, **endpoints = NULL;
        _cleanup_free_ char *from = NULL, *to = NULL;

        if (txn_is_back(w->transaction))
                return;

        if (notes.tolerance && (strv_length(notes.tolerance->problems) > 0 || notes.tolerance->not_checked))
                tasks_add(tasks, "check-clients",
                          xstrdup("The job could not confirm that all members and clients work. To check them"),
                          xstrdup("dhetcd doctor"));

        FOREACH_ITEM (server, &notes, client_servers)
                if (strv_length(server->unlisted) > 0)
                        add_endpoints_task(server, tasks);

        FOREACH_ITEM (server, &notes, client_servers)
                STRV_FOREACH (endpoint, server->unreachable) {
                        strv_append_once(&hosts, server->host);
                        strv_append_once(&endpoints, *endpoint);
                }
        if (!hosts)
                return;

        from = strv_join_and(hosts);
        to = strv_join_and(endpoints);

        /* There is no command, because it is unknown which firewall or router blocks the connections. */
        tasks_add(tasks, "client-unreachable",
                  format("Allow connections from %s to %s in the firewalls on and between these hosts", from, to),
                  /* command= */ NULL);
}
