/* SPDX-License-Identifier: LGPL-2.1-or-later */

#include "roster-file.h"

#include "basic/error.h"
#include "basic/fs.h"
#include "basic/json-file.h"
#include "deephaven/authorities.h"
#include "work.h"

static json_t *host_to_json(const Host *h) {
        return json_pack("{ss ss* ss* sI ss* ss* sI sb sb sb}", "address", h->address, "hostname",
                         h->facts.hostname ?: h->hostname, "name", h->name, "number", (json_int_t) h->number,
                         "peer_url", h->peer_url, "client_url", h->client_url, "member_id", (json_int_t) h->member_id,
                         "member", (int) host_is_member(h), "lost", (int) host_is_lost(h), "leaves",
                         (int) host_leaves(h));
}

static json_t *plan_to_json(const Work *w) {
        _cleanup_json_ json_t *plan = NULL;
        json_t *hosts = json_array();

        plan = json_pack("{ss sI sO* so}", "cluster_id", w->roster.cluster_id, "election_timeout_usec",
                         (json_int_t) roster_election_timeout(&w->roster), "baseline", w->roster.baseline, "hosts",
                         hosts);
        if (!plan)
                return NULL;
        if (w->roster.decided && json_object_set_new(plan, "decided", json_true()) < 0)
                return NULL;
        FOREACH_HOST (h, w, HOSTS_ALL)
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
        int r = job ? job_record_read(path, &all, reterr) : -ENOMEM;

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
                return fail_to_read(reterr, r, trust, PEM_SIZE_MAX);

        *ret = json_pack("{ss sO sO ss sb}", "coordinator", work_this_host(w)->address, "job", job, "plan", plan,
                         "authorities", authorities, "revert", w->revert == REVERT_GOES);
        return *ret ? 0 : -ENOMEM;
}

static HostRole role_from_json(const json_t *entry, unsigned joins) {
        bool member = json_is_true(json_object_get(entry, "member"));

        if (json_is_true(json_object_get(entry, "leaves")))
                return member ? ROLE_LEAVING : ROLE_LEFT;
        if (joins > 0)
                return ROLE_JOINING;
        return member ? ROLE_MEMBER : ROLE_BYSTANDER;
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
        /* A new node may have the address of the member that leaves. */
        h->joins = json_is_true(json_object_get(entry, "leaves")) ? 0 : request_position_of(w->request, address);
        h->role = role_from_json(entry, h->joins);
        host_set_lost(h, json_is_true(json_object_get(entry, "lost")));
        h->hold = HOLD_LOCKED; /* how far it came is not known */
        h->hostname = copy_or_null(json_get_string(entry, "hostname"));
        return json_get_string(entry, "hostname") && !h->hostname ? -ENOMEM : 0;
}

int work_load_plan(Work *w, char **reterr) {
        _cleanup_free_ char *path = format("%s/plan.json", w->dir);
        _cleanup_json_ json_t *plan = NULL;
        json_t *entry;
        size_t i;
        int r = job_record_read(path, &plan, reterr);

        if (r < 0)
                return r;
        if (!json_get_string(plan, "cluster_id"))
                return fail(reterr, -EBADMSG, "%s is damaged", path);

        w->roster.cluster_id = strdup(json_get_string(plan, "cluster_id"));
        if (!w->roster.cluster_id)
                return -ENOMEM;
        w->roster.decided = json_is_true(json_object_get(plan, "decided"));
        w->roster.baseline = json_incref(json_object_get(plan, "baseline"));
        w->roster.saved_election_usec = (uint64_t) json_get_integer(plan, "election_timeout_usec", 0);
        json_array_foreach (json_object_get(plan, "hosts"), i, entry) {
                r = host_from_json(w, entry);
                if (r < 0)
                        return fail(reterr, r, "%s: host %zu is damaged", path, i + 1);
        }
        return 0;
}
