/* SPDX-License-Identifier: LGPL-2.1-or-later */

#include "probe.h"

#include "basic/error.h"
#include "engine/steps/steps.h"
#include "forecast.h"
#include "gather.h"
#include "inspect/checks/check.h"
#include "inspect/hazards.h"
#include "resolve.h"

static void warn(Work *w, const char *fmt, ...) _printf_(2, 3);

static void warn(Work *w, const char *fmt, ...) {
        _cleanup_free_ char *text = NULL;
        va_list ap;

        va_start(ap, fmt);
        if (vasprintf(&text, fmt, ap) >= 0)
                (void) json_array_append_new(w->reporter.warnings, json_string(text));
        va_end(ap);
}

/* A lock is waited for, so it refuses nothing. */
static void warn_of_locks(Work *w) {
        FOREACH_HOST (h, w, HOSTS_PRESENT)
                if (h->facts.lock.job)
                        warn(w, "%s is locked by job %s of %s, so this job would wait", h->address, h->facts.lock.job,
                             h->facts.lock.coordinator ?: "?");
}

static void warn_of_version(Work *w, const json_t *cluster) {
        json_t *row;
        size_t i;

        json_array_foreach (json_object_get(cluster, "members"), i, row)
                if (json_get_string(row, "version")) /* all have the same minor version, says the preflight */
                        return version_hazards(json_get_string(row, "version"), w->reporter.warnings);
}

/* Only the hosts themselves can tell whether two members are really apart. */
static int ask_hosts_about_peers(Work *w, View *v, char **reterr) {
        int r;

        r = view_gather_installation(w, v, reterr);
        if (r < 0)
                return r;

        return view_gather_survey(w, 0, v);
}

static int cluster_status(Work *w, json_t **ret, char **reterr) {
        _cleanup_(host_facts_done) HostFacts own = {};
        _cleanup_(view_done) View v = {};
        int r;

        r = view_open(w, &own, reterr);
        if (r < 0)
                return r;

        r = view_gather_cluster(w, &own, &v, reterr);
        if (r < 0)
                return r;

        if (!w->request->nodes && view_has_voters_apart(&v)) {
                r = ask_hosts_about_peers(w, &v, reterr);
                if (r < 0)
                        return r;
        }

        *ret = view_cluster_to_json(&v);
        return *ret ? 0 : -ENOMEM;
}

/* Adds the cluster and the forecast to the answer. Fails if the job would be refused. */
static int forecast_or_refuse(Work *w, json_t *answer, char **reterr) {
        _cleanup_json_ json_t *cluster = NULL;
        _cleanup_(forecast_done) Forecast forecast = {};
        int r = w->steps.steps[0]->apply(w, reterr);

        if (w->plan->decides_without_etcd) /* it needs no cluster */
                (void) (cluster_status(w, &cluster, NULL) < 0);
        else
                RET_GATHER(r, cluster_status(w, &cluster, r < 0 ? NULL : reterr));
        if (json_object_set(answer, "cluster", cluster ?: json_null()) < 0)
                return -ENOMEM;
        if (r < 0)
                return r;
        if (w->request->kind->nodes_max > 0) { /* the hazards are those of a change of members */
                warn_of_version(w, cluster);
                warn_of_locks(w);
        }
        r = forecast_job(w, &w->steps, &forecast);
        if (r < 0)
                return r;

        return json_object_update_new(answer, forecast_write(&forecast)) < 0 ? -ENOMEM : 0;
}

static int probe_job(Work *w, const json_t *request, json_t *answer) {
        _cleanup_free_ char *why = NULL;
        int r = forecast_or_refuse(w, answer, &why);

        if (json_object_set_new(answer, "refused", json_boolean(r < 0)) < 0 ||
            json_object_set_new(answer, "cause", r < 0 ? json_string(error_text(why, r)) : json_null()) < 0 ||
            json_object_set(answer, "nodes", json_object_get(request, "nodes")) < 0 ||
            json_object_set(answer, "hazards", w->reporter.warnings) < 0)
                return -ENOMEM;
        return 0;
}

static json_t *describe_newest_backup(const View *v) {
        const ViewHost *h = view_newest_backup(v);

        if (!h)
                return json_null();
        return json_pack("{ss ss? sI sb}", "host", h->address, "job", h->facts.backup.job, "usec",
                         (json_int_t) h->facts.backup.usec, "verified", (int) h->facts.backup.proved);
}

static int examine(Work *w, json_t *answer, char **reterr) {
        _cleanup_(findings_done) Findings findings = {};
        _cleanup_(view_done) View v = {};
        int r;

        r = view_gather_installation(w, &v, reterr);
        if (r < 0)
                return r;

        r = view_gather_survey(w, SURVEY_VENDOR_FILES, &v);
        if (r < 0)
                return r;

        r = view_compare_data(w, &v);
        if (r < 0)
                return r;

        r = checks_run(&v, MOMENT_DOCTOR, /* baseline= */ NULL, &findings);
        if (r < 0)
                return r;

        if (json_object_set_new(answer, "findings", findings_to_json(&findings)) < 0 ||
            json_object_set_new(answer, "backup", describe_newest_backup(&v)) < 0 ||
            json_object_set_new(answer, "cluster", v.cluster.members ? view_cluster_to_json(&v) : json_null()) < 0)
                return -ENOMEM;
        return 0;
}

static int resolve(Work *w, const json_t *request, json_t *answer, char **reterr) {
        char address[ADDRESS_MAX];
        int r;

        r = resolve_node(w, json_get_string(request, "resolve"), json_is_true(json_object_get(request, "member")),
                         address, reterr);
        if (r < 0)
                return r;

        return json_object_set_new(answer, "address", json_string(address)) < 0 ? -ENOMEM : 0;
}

static int answer_to(Work *w, const json_t *request, json_t *answer, char **reterr) {
        _cleanup_json_ json_t *cluster = NULL;
        int r;

        if (json_is_true(json_object_get(request, "doctor")))
                return examine(w, answer, reterr);
        if (json_get_string(request, "resolve"))
                return resolve(w, request, answer, reterr);
        if (w->request->nodes)
                return probe_job(w, request, answer);
        r = cluster_status(w, &cluster, reterr);
        if (r < 0)
                return r;
        return json_object_set(answer, "cluster", cluster) < 0 ? -ENOMEM : 0;
}

json_t *probe_run(const char *request, PlanLookup lookup, const char *dir, int cancel_fd) {
        _cleanup_json_ json_t *asked = json_loads(request, JSON_REJECT_DUPLICATES, NULL), *answer = json_object();
        _cleanup_(work_freep) Work *w = NULL;
        _cleanup_free_ char *why = NULL;
        _cleanup_(job_order_done) JobOrder order = {};
        int r;

        r = job_order_read(asked, &order, &why);
        if (r >= 0)
                r = work_new_probe(&order, lookup, dir, cancel_fd, &w, &why);
        if (r >= 0)
                r = answer_to(w, asked, answer, &why);
        return r < 0 ? json_pack("{ss}", "error", error_text(why, r)) : TAKE_PTR(answer);
}
