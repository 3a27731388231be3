/* SPDX-License-Identifier: LGPL-2.1-or-later */

#include "scratch.h"

#include <inttypes.h>
#include <sys/epoll.h>
#include <sys/eventfd.h>
#include <sys/random.h>

#include "basic/error.h"
#include "deephaven/clients/membership.h"
#include "disk/data-directory.h"
#include "site/cnf-status.h"
#include "engine/hosts.h"
#include "engine/retry.h"
#include "kinds/add/add.h"

/* ---- the client port ---- */

/* A load balancer, or a name that this host cannot resolve, may lead anywhere. */
static bool leads_to_member(const View *v, const ViewHost *h, const char *url) {
        char host[HOST_MAX], address[ADDRESS_MAX];
        uint16_t port;

        if (host_from_url(url, host, &port) < 0)
                return false;
        if (host_name_is_loopback(host))
                return view_member_at(v, h->address);

        return name_has_one_address(host, address) && view_member_at(v, address);
}

static bool clients_know_only_members(const View *v, const ViewHost *h) {
        for (const ClientResult *c = h->survey.clients; c && c < h->survey.clients + h->survey.n_clients; c++)
                for (size_t i = 0; i < c->n_endpoints; i++)
                        if (!leads_to_member(v, h, c->endpoints[i].url))
                                return false;
        return true;
}

/* Processes that are running may still list a former member, whatever their files say. */
static bool may_have_been_member(const Work *w, const Host *node) {
        const char *name;
        json_t *place;

        json_object_foreach ((json_t *) node->facts.data_directories, name, place)
                if (streq(host_facts_directory(&node->facts, name).state, "in-use"))
                        return true;

        return node->facts.has_config || address_was_member(w, node->address);
}

/* Nobody has seen the client folders of the installation's other hosts. */
static bool job_has_all_hosts(const Work *w) {
        _cleanup_strv_ char **others = NULL;

        return list_nodes_outside_job(w, &others) >= 0 && !others;
}

static bool a_node_listens(const Work *w, uint16_t port) {
        FOREACH_HOST (node, w, HOSTS_TRIED)
                if (host_facts_listens(&node->facts, port))
                        return true;
        return false;
}

/* Returns the first port that is free on all new nodes. If none is, etcd's start reports that. */
static uint16_t other_client_port(const Work *w) {
        static const uint16_t ports[] = { SCRATCH_CLIENT_PORTS };

        for (size_t i = 0; i < ELEMENTSOF(ports); i++)
                if (!a_node_listens(w, ports[i]))
                        return ports[i];
        return ports[0];
}

uint16_t scratch_choose_port(const Work *w, const View *v) {
        FOREACH_VIEW_HOST (h, v)
                if (!clients_know_only_members(v, h))
                        return other_client_port(w);

        FOREACH_HOST (node, w, HOSTS_TRIED)
                if (may_have_been_member(w, node))
                        return other_client_port(w);

        return job_has_all_hosts(w) ? DH_ETCD_CLIENT_PORT : other_client_port(w);
}

/* ---- the configuration ---- */

typedef struct Identity {
        char token[64];
        char *initial_cluster;
        uint16_t client_port;
} Identity;

static char *list_new_nodes(const Work *w) {
        _cleanup_strv_ char **entries = NULL;

        FOREACH_HOST (node, w, HOSTS_TRIED)
                strv_appendf(&entries, "%s=%s", node->name, node->peer_url);
        return strv_join(entries, ",");
}

static int configure_node(Work *w, Host *h, const Identity *s, Error **reterr) {
        _cleanup_free_ char *data = data_directory_scratch(h->facts.data_directory.path ?: "", w->job),
                            *url = address_url(h->address, s->client_port);
        _cleanup_json_ json_t *values = NULL;

        if (!h->facts.data_directory.path)
                return fail(reterr, -ENOKEY, "%s: %s has no data-dir", h->address, DH_ETCD_CONFIG);

        values = JSON_STRINGS("initial-cluster", s->initial_cluster, "initial-cluster-state", "new",
                              "initial-cluster-token", s->token, "data-dir", data);
        if (h->facts.config.wal_dir)
                (void) json_object_set_new(values, "wal-dir", json_null());
        if (s->client_port != DH_ETCD_CLIENT_PORT)
                json_object_update_new(values, JSON_STRINGS("listen-client-urls", url, "advertise-client-urls", url));

        return host_configure(h->client, w->job, w->step->name, &(ConfigureRequest){ .values = values }, CALL_TIMEOUT,
                              reterr);
}

int scratch_configure(Work *w, uint16_t client_port, Error **reterr) {
        _cleanup_free_ char *cluster = list_new_nodes(w);
        Identity identity = { .initial_cluster = cluster, .client_port = client_port };
        uint64_t random;

        if (getrandom(&random, sizeof(random), 0) != sizeof(random))
                return -EIO;
        (void) snprintf(identity.token, sizeof(identity.token), "dhetcd-rehearsal-%016" PRIx64, random);

        FOREACH_HOST (node, w, HOSTS_TRIED) {
                int r = configure_node(w, node, &identity, reterr);

                if (r < 0)
                        return r;
        }
        return 0;
}

/* ---- the start ---- */

static int check_unit(Work *w, void *node, Error **reterr) {
        return start_check_unit(w, node, reterr);
}

static bool unit_may_come_up(int error) {
        return error != -EUCLEAN;
}

/* The outcome of one node's start. */
typedef struct Started {
        int error;
        Error *why;
} Started;

typedef struct Starts {
        int failed_fd; /* becomes readable when a node has failed */
        Started nodes[JOB_NODES_MAX];
} Starts;

static void starts_done(Starts *starts) {
        for (size_t i = 0; i < JOB_NODES_MAX; i++)
                free(starts->nodes[i].why);
}

static int start_one(Work *w, Host *h, void *userdata, Error **reterr) {
        Starts *starts = userdata;
        Started *started;

        if (h->joins == 0 || h->untried)
                return 0;

        started = starts->nodes + h->joins - 1;
        started->error = start_node(w, h, &started->why);
        if (started->error < 0)
                (void) eventfd_write(starts->failed_fd, 1);
        return 0;
}

/* Returns a descriptor that is readable when one of the two is. The second may be negative. */
static int open_either(int first, int second) {
        _cleanup_close_ int fd = epoll_create1(EPOLL_CLOEXEC);
        struct epoll_event readable = { .events = EPOLLIN };

        if (fd < 0 || epoll_ctl(fd, EPOLL_CTL_ADD, first, &readable) < 0)
                return -errno;
        if (second >= 0 && epoll_ctl(fd, EPOLL_CTL_ADD, second, &readable) < 0)
                return -errno;

        return TAKE_FD(fd);
}

static void set_cancel_of_new_nodes(Work *w, int fd) {
        FOREACH_HOST (node, w, HOSTS_TRIED)
                host_client_set_cancel(node->client, fd);
}

/* When one node fails, the others would wait for their quorum in vain. Their calls are canceled, and are no problem of
 * their own. */
static int start_together(Work *w, Error **reterr) {
        _cleanup_close_ int failed_fd = eventfd(0, EFD_CLOEXEC), cancel_fd = -EBADF;
        _cleanup_(starts_done) Starts starts = { .failed_fd = failed_fd };
        bool canceled = false;
        int r;

        if (failed_fd < 0)
                return -errno;
        cancel_fd = open_either(failed_fd, w->cancel_fd);
        if (cancel_fd < 0)
                return cancel_fd;

        set_cancel_of_new_nodes(w, cancel_fd);
        r = query_hosts(w, start_one, &starts);
        set_cancel_of_new_nodes(w, w->cancel_fd);
        if (r < 0)
                return r;

        for (const Started *node = starts.nodes; node < starts.nodes + JOB_NODES_MAX; node++) {
                if (node->error == -ECANCELED)
                        canceled = true;
                else
                        r = fail_also(reterr, r, node->error, node->why);
        }
        return r >= 0 && canceled ? -ECANCELED : r;
}

int scratch_start(Work *w, Error **reterr) {
        const Retry retry = { .timeout = w->config->step_timeout_usec / 4, .is_transient = unit_may_come_up };
        int r;

        r = start_together(w, reterr);
        if (r < 0)
                return r;

        FOREACH_HOST (node, w, HOSTS_TRIED) {
                r = work_retry(w, &retry, check_unit, node, reterr);
                if (r < 0)
                        return r;
        }
        return 0;
}

/* ---- the view ---- */

/* The survey finds out whether they really answer. They have no ID in the real cluster, so their place stands for
 * one. */
void scratch_add_members(const Work *w, View *v) {
        ViewCluster *c = &v->cluster;

        FOREACH_HOST (node, w, HOSTS_TRIED) {
                ViewMember *m;

                c->members = xreallocarray(c->members, c->n_members + 1, sizeof(ViewMember));

                m = c->members + c->n_members++;
                *m = (ViewMember){ .id = node->joins,
                                   .name = node->name,
                                   .peer_url = node->peer_url,
                                   .learner = true,
                                   .health = MEMBER_HEALTHY,
                                   .status = { .cluster_id = c->list->cluster_id, .member_id = node->joins } };
                (void) snprintf(m->address, sizeof(m->address), "%s", node->address);
        }
}
