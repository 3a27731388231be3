/* SPDX-License-Identifier: LGPL-2.1-or-later */

#include "work.h"

#include <poll.h>

#include "basic/error.h"
#include "basic/files/fs.h"
#include "basic/files/json-file.h"
#include "bus/host-state.h"
#include "steps.h"
#include "deephaven/authorities.h"

/* job.json or plan.json. */
static int read_own(const char *path, json_t **ret, char **reterr) {
        int r = json_file_read(path, ret, reterr);

        return r == -ENOENT ? fail(reterr, r, "%s is not there", path) : r;
}

/* ---- making ---- */

static int load_rescue(Work *w, const json_t *options) {
        const char *job = json_get_string(options, "job"), *snapshot = json_get_string(options, "from-snapshot");

        w->rescue = (Rescue){
                .confirmed = json_is_true(json_object_get(options, "yes-i-lose-quorum")),
                .job = copy_or_null(job),
                .snapshot = copy_or_null(snapshot),
        };
        return (job && !w->rescue.job) || (snapshot && !w->rescue.snapshot) ? -ENOMEM : 0;
}

static int load_install(Work *w, const json_t *options) {
        const char *dir = json_get_string(options, "installer-dir");

        w->install = (Install){ .dir = copy_or_null(dir),
                                .expects = streq(json_get_string(options, "expect"), "etcd-setup-check"),
                                .cancel_fd = w->cancel_fd };
        return dir && !w->install.dir ? -ENOMEM : 0;
}

static int load_options(Work *w, const json_t *options) {
        int r = load_install(w, options);

        if (r < 0)
                return r;
        w->wait = !json_is_false(json_object_get(options, "wait"));
        w->restart_always = streq(w->config->restart, "always");
        if (json_object_get(options, "restart"))
                w->restart_always = streq(json_get_string(options, "restart"), "always");
        w->move_data_aside = w->config->move_data_aside || json_is_true(json_object_get(options, "move-data-aside"));
        w->force = json_is_true(json_object_get(options, "force"));
        w->require_odd = w->config->require_odd || json_is_true(json_object_get(options, "require-odd"));
        w->wait_timeout =
                (uint64_t) json_get_integer(options, "wait-timeout", (json_int_t) w->config->wait_timeout_usec);
        w->deadline = (uint64_t) json_get_integer(options, "deadline", 0);
        if (job_traits(w->kind)->removes) {
                const char *old = job_traits(w->kind)->adds ? json_get_string(options, "old")
                                  : w->nodes                ? w->nodes[0]
                                                            : NULL;

                if (!old || address_check(old) < 0)
                        return -EBADMSG;
                w->old = strdup(old);
                if (!w->old)
                        return -ENOMEM;
        }
        return load_rescue(w, options);
}

static int load_nodes(Work *w, const json_t *nodes, const char *from, char **reterr) {
        json_t *node;
        size_t i;
        int r;

        json_array_foreach ((json_t *) nodes, i, node) {
                if (!json_is_string(node) || address_check(json_string_value(node)) < 0)
                        return fail(reterr, -EBADMSG, "%s: an entry of \"nodes\" is not an address", from);
                r = strv_append(&w->nodes, json_string_value(node));
                if (r < 0)
                        return r;
        }
        return 0;
}

static int read_job_file(Work *w, char **reterr) {
        _cleanup_free_ char *path = format("%s/%s/job.json", DHETCD_JOBS_DIR, w->job);
        _cleanup_json_ json_t *job = NULL;
        int r = read_own(path, &job, reterr);

        if (r < 0)
                return r;
        w->kind = job_kind_from_string(json_get_string(job, "kind"));
        if (w->kind < 0)
                return fail(reterr, -EBADMSG, "%s: the job's kind is not known to this version", path);

        r = load_nodes(w, json_object_get(job, "nodes"), path, reterr);
        return r < 0 ? r : load_options(w, json_object_get(job, "options"));
}

static int load_config(Work *w, char **reterr) {
        _cleanup_strv_ char **warnings = NULL;
        int r;

        r = config_load(NULL, &w->config, &warnings, reterr);
        if (r < 0)
                return r;
        STRV_FOREACH (text, warnings)
                work_event(w, EVENT_WARNING, LOG_WARNING, NULL, "%s", *text);
        return 0;
}

int work_load(const char *job, int cancel_fd, Work **ret, char **reterr) {
        _cleanup_(work_freep) Work *w = calloc(1, sizeof(Work));
        int r;

        if (!w)
                return -ENOMEM;
        w->cancel_fd = cancel_fd;
        if (!job_id_is_valid(job))
                return fail(reterr, -EINVAL, "'%s' is not the ID of a job", job);
        w->job = strdup(job);
        w->dir = format("%s/%s", DHETCD_JOBS_DIR, job);
        if (!w->job || !w->dir)
                return -ENOMEM;

        r = load_config(w, reterr);
        if (r < 0)
                return r;
        r = read_job_file(w, reterr);
        if (r >= 0)
                r = plan_expand(plan_of(w->kind), strv_length(w->nodes), &w->steps);
        if (r < 0)
                return r;

        *ret = TAKE_PTR(w);
        return 0;
}

int work_new_probe(const json_t *request, const char *dir, int cancel_fd, Work **ret, char **reterr) {
        _cleanup_(work_freep) Work *w = calloc(1, sizeof(Work));
        int r;

        if (!w)
                return -ENOMEM;
        w->cancel_fd = cancel_fd;
        w->warnings = json_array();
        w->dir = strdup(dir);
        if (!w->warnings || !w->dir)
                return -ENOMEM;
        r = load_config(w, reterr);
        if (json_get_string(request, "kind"))
                w->kind = job_kind_from_string(json_get_string(request, "kind"));
        if (w->kind < 0)
                return fail(reterr, -EINVAL, "there is no such kind of job");
        if (r >= 0)
                r = load_nodes(w, json_object_get(request, "nodes"), "the request", reterr);
        if (r >= 0)
                r = load_options(w, json_object_get(request, "options"));
        if (r >= 0)
                r = plan_expand(plan_of(w->kind), strv_length(w->nodes), &w->steps);
        if (r < 0)
                return r;
        *ret = TAKE_PTR(w);
        return 0;
}

static void host_done(Host *h) {
        host_client_free(h->client);
        free(h->address);
        free(h->name);
        free(h->peer_url);
        free(h->client_url);
        host_facts_done(&h->facts);
        free(h->admin.name);
        free(h->hostname);
        json_decref(h->changes);
        json_decref(h->relayed);
}

Work *work_free(Work *w) {
        if (!w)
                return NULL;
        FOREACH_PLANNED (h, w)
                host_done(h);
        free(w->hosts);
        etcd_client_free(w->etcd);
        txn_free(w->transaction);
        step_list_done(&w->steps);
        strv_free(w->nodes);
        config_free(w->config);
        json_decref(w->warnings);
        json_decref(w->logged);
        free(w->waits_for);
        json_decref(w->shared_settings);
        free(w->cluster_id);
        free(w->rescue.job);
        free(w->rescue.snapshot);
        free(w->install.dir);
        free(w->taken_over_from);
        free(w->old);
        free(w->job);
        free(w->dir);
        free(w);
        return NULL;
}

/* Which of the nodes that the job adds an address is, from 1. */
static unsigned place_of(const Work *w, const char *address) {
        for (unsigned i = 0; job_traits(w->kind)->adds && w->nodes && w->nodes[i]; i++)
                if (streq(w->nodes[i], address))
                        return i + 1;
        return 0;
}

int work_add_host(Work *w, const char *address, const char *name, unsigned number, const char *peer_url,
                  const char *client_url, uint64_t member_id, Host **ret) {
        SshOptions ssh = {
                .user = w->config->ssh_user,
                .identity_file = w->config->ssh_identity_file,
                .known_hosts = w->config->ssh_known_hosts_file,
                .port = w->config->ssh_port,
                .connect_timeout = w->config->ssh_connect_timeout_sec,
        };
        Host *grown = reallocarray(w->hosts, w->n_hosts + 1, sizeof(Host)), *h;
        int r;

        if (!grown)
                return -ENOMEM;
        w->hosts = grown;
        h = w->hosts + w->n_hosts++;

        *h = (Host){
                .address = strdup(address),
                .name = copy_or_null(name),
                .number = number,
                .peer_url = copy_or_null(peer_url),
                .client_url = copy_or_null(client_url),
                .member_id = member_id,
                .member = member_id != 0,
                .leaves = member_id != 0 && streq(address, w->old),
        };
        h->joins = h->leaves ? 0 : place_of(w, address);
        h->this_host = address_is_local(address) > 0;
        if (!h->address || (name && !h->name) || (peer_url && !h->peer_url) || (client_url && !h->client_url))
                return -ENOMEM;
        r = host_client_new(address, h->this_host, &ssh, w->cancel_fd, &h->client);
        if (r < 0)
                return r;
        host_client_on_unreachable(h->client, work_host_unreachable, w);

        *ret = h;
        return 0;
}

void work_drop_last_host(Work *w) {
        host_done(w->hosts + --w->n_hosts);
}

int work_add_this_host(Work *w, const HostFacts *facts, Host **ret, char **reterr) {
        char seen[ADDRESS_MAX];
        json_t *address;
        size_t i;

        FOREACH_HOST (h, w)
                if (address_seen_by(h->address, seen) >= 0 && address_check(seen) >= 0)
                        return work_add_host(w, seen, NULL, 0, NULL, NULL, 0, ret);
        json_array_foreach (facts->addresses, i, address) {
                const char *s = json_string_value(address);

                if (s && address_check(s) >= 0 && address_is_local(s) > 0)
                        return work_add_host(w, s, NULL, 0, NULL, NULL, 0, ret);
        }
        return fail(reterr, -EADDRNOTAVAIL, "this host has no address that others could reach");
}

/* ---- the plan on disk ---- */

static json_t *host_to_json(const Host *h) {
        return json_pack("{ss ss* ss* sI ss* ss* sI sb sb sb}", "address", h->address, "hostname",
                         h->facts.hostname ?: h->hostname, "name", h->name, "number", (json_int_t) h->number,
                         "peer_url", h->peer_url, "client_url", h->client_url, "member_id", (json_int_t) h->member_id,
                         "member", (int) h->member, "lost", (int) h->lost, "leaves", (int) h->leaves);
}

static json_t *plan_to_json(const Work *w) {
        _cleanup_json_ json_t *plan = NULL;
        json_t *hosts = json_array();

        plan = json_pack("{ss so}", "cluster_id", w->cluster_id, "hosts", hosts);
        if (!plan)
                return NULL;
        FOREACH_PLANNED (h, w)
                if (json_array_append_new(hosts, host_to_json(h)) < 0)
                        return NULL;
        return TAKE_PTR(plan);
}

int work_save_plan(Work *w, char **reterr) {
        _cleanup_json_ json_t *plan = plan_to_json(w);
        _cleanup_free_ char *path = format("%s/plan.json", w->dir);

        return json_file_write(path, plan, reterr);
}

/* What of job.json another host needs. */
static int read_portable_job(const Work *w, json_t **ret, char **reterr) {
        _cleanup_free_ char *path = format("%s/%s/job.json", DHETCD_JOBS_DIR, w->job);
        static const char *const keys[] = { "job", "kind", "nodes", "options", "uid", "user", "queued_usec" };
        _cleanup_json_ json_t *all = NULL, *job = json_object();
        int r = job ? read_own(path, &all, reterr) : -ENOMEM;

        if (r < 0)
                return r;
        for (size_t i = 0; i < ELEMENTSOF(keys); i++)
                if (json_object_get(all, keys[i]) && json_object_set(job, keys[i], json_object_get(all, keys[i])) < 0)
                        return -ENOMEM;
        *ret = TAKE_PTR(job);
        return 0;
}

int work_portable_plan(Work *w, json_t **ret, char **reterr) {
        _cleanup_free_ char *trust = work_trust_path(w), *authorities = NULL;
        _cleanup_json_ json_t *job = NULL, *plan = plan_to_json(w);
        int r;

        if (!trust || !plan)
                return -ENOMEM;
        r = read_portable_job(w, &job, reterr);
        if (r < 0)
                return r;
        r = read_file(trust, PEM_SIZE_MAX, false, &authorities, NULL);
        if (r < 0)
                return fail(reterr, r, "%s cannot be read: %s", trust, strerror(-r));

        *ret = json_pack("{ss sO sO ss sb}", "coordinator", work_this_host(w)->address, "job", job, "plan", plan,
                         "authorities", authorities, "revert", w->revert == REVERT_GOES);
        return *ret ? 0 : -ENOMEM;
}

static int host_from_json(Work *w, const json_t *entry) {
        const char *address = json_get_string(entry, "address");
        Host *h;
        int r;

        if (!address || address_check(address) < 0)
                return -EBADMSG;
        r = work_add_host(w, address, json_get_string(entry, "name"), (unsigned) json_get_integer(entry, "number", 0),
                          json_get_string(entry, "peer_url"), json_get_string(entry, "client_url"),
                          (uint64_t) json_get_integer(entry, "member_id", 0), &h);
        if (r < 0)
                return r;
        h->member = json_is_true(json_object_get(entry, "member"));
        h->lost = json_is_true(json_object_get(entry, "lost"));
        h->leaves = json_is_true(json_object_get(entry, "leaves")); /* a new node may have its address */
        h->joins = h->leaves ? 0 : place_of(w, address);
        h->asked_lock = true; /* how far it came is not known */
        h->hostname = copy_or_null(json_get_string(entry, "hostname"));
        return json_get_string(entry, "hostname") && !h->hostname ? -ENOMEM : 0;
}

int work_load_plan(Work *w, char **reterr) {
        _cleanup_free_ char *path = format("%s/plan.json", w->dir);
        _cleanup_json_ json_t *plan = NULL;
        json_t *entry;
        size_t i;
        int r = read_own(path, &plan, reterr);

        if (r < 0)
                return r;
        if (!json_get_string(plan, "cluster_id"))
                return fail(reterr, -EBADMSG, "%s is damaged", path);

        w->cluster_id = strdup(json_get_string(plan, "cluster_id"));
        if (!w->cluster_id)
                return -ENOMEM;
        json_array_foreach (json_object_get(plan, "hosts"), i, entry) {
                r = host_from_json(w, entry);
                if (r < 0)
                        return fail(reterr, r, "%s: host %zu is damaged", path, i + 1);
        }
        return 0;
}

/* ---- asking ---- */

const Step *work_step(const Work *w, const Step *of_plan, unsigned node) {
        for (size_t i = 0; i < w->steps.n; i++)
                if (step_is(w->steps.steps[i], of_plan) && w->steps.steps[i]->node == node)
                        return w->steps.steps[i];
        return NULL;
}

Host *work_node(Work *w) {
        FOREACH_PLANNED (h, w)
                if (w->step && h->joins > 0 && h->joins == w->step->node)
                        return h;
        return NULL;
}

Host *work_this_host(Work *w) {
        FOREACH_PLANNED (h, w)
                if (h->this_host)
                        return h;
        return NULL;
}

Host *work_old_member(Work *w) {
        FOREACH_PLANNED (h, w)
                if (h->leaves)
                        return h;
        return NULL;
}

bool work_replaces_in_place(Work *w) {
        FOREACH_NEW (h, w)
                if (streq(h->address, w->old))
                        return true;
        return false;
}

Host *work_find_member(Work *w, uint64_t member_id) {
        FOREACH_PLANNED (h, w)
                if (member_id != 0 && h->member_id == member_id)
                        return h;
        return NULL;
}

size_t work_members(const Work *w) {
        size_t n = 0;

        FOREACH_PLANNED (h, w)
                n += h->member;
        return n;
}

size_t work_members_after(const Work *w) {
        size_t n = job_traits(w->kind)->adds ? strv_length(w->nodes) : 0;

        FOREACH_PLANNED (h, w)
                n += h->member && !h->leaves;
        return n;
}

int work_set_coordinator(Work *w, char **reterr) {
        Host *own = work_this_host(w);

        if (!own)
                return fail(reterr, -ENODEV, "this host is not one of the job's");
        FOREACH_PLANNED (h, w)
                if (host_client_set_coordinator(h->client, own->address) < 0)
                        return -ENOMEM;
        return 0;
}

bool work_concerns(const Step *step, unsigned bits, const Host *h) {
        return (bits & CHANGES_THIS_HOST && h->this_host) || (bits & CHANGES_MEMBERS && h->member) ||
               (bits & CHANGES_NEW && h->joins > 0 && (step->node == 0 || step->node == h->joins));
}

char *work_initial_cluster(const Work *w, const Host *newest) {
        _cleanup_strv_ char **entries = NULL;

        FOREACH_PLANNED (h, w) {
                _cleanup_free_ char *entry = NULL;

                if (h->number == 0 || (newest ? h->joins > newest->joins : h->leaves))
                        continue;
                entry = format("%s=%s", h->name, h->peer_url);
                if (!entry || strv_append(&entries, entry) < 0)
                        return NULL;
        }
        return strv_join(entries, ",");
}

char *work_package_path(const Work *w) {
        return format("%s/package.tgz", w->dir);
}

char *work_trust_path(const Work *w) {
        return format("%s/trust.pem", w->dir);
}

/* ---- waiting ---- */

/* What cannot be canceled any more must not hold up the shutdown of this host either. */
static bool gives_way(const Work *w) {
        return w->cancel_fd < 0 && host_goes_down();
}

int work_sleep(Work *w, uint64_t usec) {
        struct pollfd p = { .fd = w->cancel_fd, .events = POLLIN };
        int r;

        if (gives_way(w))
                return -ESHUTDOWN;
        r = poll(&p, w->cancel_fd >= 0 ? 1 : 0, (int) (usec / USEC_PER_MSEC));
        if (r < 0 && errno != EINTR)
                return -errno;
        if (r > 0)
                return -ECANCELED;
        return gives_way(w) ? -ESHUTDOWN : 0;
}

void work_no_cancel(void *world) {
        Work *w = world;

        if (w->cancel_fd < 0)
                return;
        w->cancel_fd = -1;
        FOREACH_PLANNED (h, w)
                host_client_set_cancel(h->client, -1);
        if (w->etcd)
                etcd_client_set_cancel(w->etcd, -1);
}
