/* SPDX-License-Identifier: LGPL-2.1-or-later */

#include "probe.h"

#include "basic/error.h"
#include "basic/json-file.h"
#include "clocks.h"
#include "deephaven/cnf/cnf-approval.h"
#include "deferred-refusal.h"
#include "engine/backup/holders.h"
#include "engine/history/view-history.h"
#include "engine/steps/script-trial.h"
#include "forecast.h"
#include "gather.h"
#include "inspect/checks/check.h"
#include "inspect/hazards.h"
#include "inspect/restart-need.h"
#include "inspect/unattended.h"
#include "notes.h"
#include "other-job.h"
#include "preview.h"
#include "protocol/probe.h"
#include "resolve.h"
#include "systemd/journal.h"

#define DOCTOR_USEC (110 * USEC_PER_SEC) /* dhetcdd ends a probe after 150 s, and then no finding is reported */

#define warn(w, ...) ((void) json_array_append_new((w)->reporter.warnings, json_sprintf(__VA_ARGS__)))

/* A lock is waited for, so it refuses nothing. */
static void warn_of_locks(Work *w) {
        FOREACH_HOST (h, w, HOSTS_PRESENT)
                if (h->facts.lock.job && !other_job_yields(w, &h->facts))
                        warn(w, "%s is locked by job %s of %s, so this job would wait", h->address, h->facts.lock.job,
                             h->facts.lock.coordinator ?: "?");
}

static void warn_of_version(Work *w, const char *version) {
        version_hazards(version, w->reporter.warnings, w->reporter.remarks);
        if (version_first_consistent(version) && !version_unfit_for_production(version)) /* A check warns of those. */
                work_explain(w, "etcd %s " RARELY_INCONSISTENT "; %s has the fixes", version,
                             version_first_consistent(version));
}

/* The members have one minor version, but may differ in the patch release. */
static void warn_of_versions(Work *w, const ClusterStatus *cluster) {
        _cleanup_strv_ char **versions = NULL;

        FOREACH_ITEM (member, cluster, members) {
                const char *version = member->figures ? member->figures->version : NULL;

                if (version)
                        strv_append_once(&versions, version);
        }

        STRV_FOREACH (version, versions)
                warn_of_version(w, *version);
}

/* In trouble the answer must not wait for a host. */
static bool may_have_clients_behind(View *v) {
        FOREACH_VIEW_MEMBER (m, v)
                if (!member_works(m))
                        return false;
        if (access(DH_MONIT, F_OK) < 0)
                return false;
        view_read_history(v);

        FOREACH_VIEW_MEMBER (m, v)
                if (m->joined.by_job)
                        return true;
        return false;
}

/* Only the hosts can tell whether two members are really apart, and when Deephaven's processes began. */
static int ask_hosts_if_needed(Work *w, View *v, bool members_only, Error **reterr) {
        bool apart = !w->request->nodes && view_has_voters_apart(v);
        int r;

        if (!apart && (members_only || !may_have_clients_behind(v)))
                return 0;

        r = view_gather_installation(w, v, reterr);
        if (r < 0)
                return r;

        return apart ? view_gather_survey(w, 0, v) : view_gather_deephaven(w, v);
}

static int cluster_status(Work *w, bool members_only, ClusterStatus *ret, Error **reterr) {
        _cleanup_(host_facts_done) HostFacts own = {};
        _cleanup_(view_done) View v = {};
        int r;

        r = view_gather_cluster(w, &own, &v, reterr);
        if (r < 0)
                return r;

        r = ask_hosts_if_needed(w, &v, members_only, reterr);
        if (r < 0)
                return r;

        *ret = view_cluster_status(&v);

        ret->config_error = pool_text(&ret->pool, own.config_error);
        return 0;
}

static int answer_cluster(Work *w, bool members_only, json_t **ret, Error **reterr) {
        _cleanup_(cluster_status_done) ClusterStatus cluster = {};
        int r;

        r = cluster_status(w, members_only, &cluster, reterr);
        if (r < 0)
                return r;

        *ret = cluster_answer_write(&(ClusterAnswer){ .cluster = &cluster });
        return 0;
}

/* Fails if the job would be refused. The status of the cluster is gathered even then. */
static int forecast_or_refuse(Work *w, ClusterStatus *cluster, Forecast *forecast, Error **reterr) {
        int r = work_collect_refusals(w, preview_job, reterr);

        if (w->plan->decides_without_etcd) /* it needs no cluster */
                (void) (cluster_status(w, /* members_only= */ true, cluster, NULL) < 0);
        else
                RET_GATHER(r, cluster_status(w, /* members_only= */ true, cluster, r < 0 ? NULL : reterr));

        if (r < 0)
                return r;

        /* For a job with the installer, the examination has tried the scripts. */
        if (w->tries_scripts && !w->request->kind->runs_installer) {
                r = script_trial_pass(w, /* may_be_replaced= */ false, reterr);
                if (r < 0)
                        return r;
        }

        if (journal_drops_steps())
                warn(w, "The journal of this host does not store the level info, so it will lack the steps of the job. "
                        "For the fix, run: dhetcd doctor");
        if (w->request->kind->nodes_max > 0) { /* the hazards are those of a change of members */
                warn_of_versions(w, cluster);
                warn_of_locks(w);
                w->lookup.hooks->check_plan(w);
        }
        forecast_job(w, &w->steps, forecast);
        return 0;
}

static json_t *answer_plan(Work *w, const ProbeRequest *request) {
        _cleanup_(cluster_status_done) ClusterStatus cluster = {};
        _cleanup_(forecast_done) Forecast forecast = {};
        _cleanup_strv_ char **hazards = NULL, **remarks = NULL;
        _cleanup_free_ Error *why = NULL;
        int r;

        w->shows_plan = true;
        w->tries_scripts = request->try_scripts;
        w->reporter.explains_risks = !request->brief;
        r = forecast_or_refuse(w, &cluster, &forecast, &why);

        for (size_t i = 0; i < json_array_size(w->reporter.warnings); i++)
                strv_append(&hazards, json_string_value(json_array_get(w->reporter.warnings, i)));

        for (size_t i = 0; i < json_array_size(w->reporter.remarks); i++)
                strv_append(&remarks, json_string_value(json_array_get(w->reporter.remarks, i)));

        PlanAnswer answer = {
                .cluster = cluster.members ? &cluster : NULL,
                .forecast = r < 0 ? NULL : &forecast,
                .refused = r < 0,
                .problem = r < 0 ? CAUSE(why, r) : NULL,
                .cause = r < 0 ? error_text(why, r) : NULL,
                .nodes = request->nodes,
                .hazards = hazards,
                .hazard_commands = w->reporter.commands,
                .remarks = remarks,
                .without_etcd = NOTES(w, engine_notes).without_etcd,
                .cuts_off = NOTES(w, engine_notes).cuts_off,
        };
        w->lookup.hooks->describe_plan(w, &answer);
        return plan_answer_write(&answer);
}

static json_t *write_doctor_answer(const View *v, const Findings *findings) {
        _cleanup_(cluster_status_done) ClusterStatus cluster = {};
        _cleanup_(doctor_answer_done) DoctorAnswer answer = {};
        const ViewHost *h = view_newest_backup(v);
        NewestBackup backup;
        size_t n = 0;

        for (const Finding *f = findings->first; f; f = f->next)
                n++;
        answer.findings = pool_calloc(&answer.pool, n, sizeof(FindingRecord));
        for (const Finding *f = findings->first; f; f = f->next)
                *(answer.findings + answer.n_findings++) = finding_to_record(f, &answer.pool);

        if (h) {
                backup = (NewestBackup){
                        .host = h->address,
                        .job = h->facts.backup.job,
                        .usec = h->facts.backup.usec,
                        .verified = h->facts.backup.proved,
                };
                answer.backup = &backup;
        }
        if (v->cluster.members) {
                cluster = view_cluster_status(v);

                answer.cluster = &cluster;
        }

        answer.figures = view_doctor_figures(v, &answer.pool);

        return doctor_answer_write(&answer);
}

static int gather_logins_and_processes(Work *w, View *v) {
        _cleanup_(pool_freep) Pool *pool = NULL;
        InspectedHosts hosts;

        work_inspected_hosts(w, HOSTS_PRESENT, &pool, &hosts);

        inspect_logins(&hosts, v);

        return view_gather_deephaven(w, v);
}

static int answer_doctor(Work *w, json_t **ret, Error **reterr) {
        _cleanup_(findings_done) Findings findings = {};
        uint64_t deadline = now_boot() + DOCTOR_USEC;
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

        r = gather_logins_and_processes(w, &v);
        if (r < 0)
                return r;

        r = view_gather_sides(w, &v, reterr);
        if (r < 0)
                return r;

        r = preview_schedules(w, deadline, &v);
        if (r < 0)
                return r;

        checks_run(&v, MOMENT_DOCTOR, /* baseline= */ NULL, &findings);

        *ret = write_doctor_answer(&v, &findings);
        return 0;
}

static int answer_backups(Work *w, json_t **ret, Error **reterr) {
        _cleanup_(holders_done) Holders holders = {};
        _cleanup_(catalog_done) Catalog catalog = {};
        int r;

        r = holders_gather(w, &holders, reterr);
        if (r < 0)
                return r;

        holders_to_catalog(&holders, &catalog);

        *ret = catalog_write(&catalog);
        return 0;
}

static int answer_resolve(Work *w, const ProbeRequest *request, json_t **ret, Error **reterr) {
        char address[ADDRESS_MAX];
        int r;

        r = resolve_node(w, request->resolve, request->member, address, reterr);
        if (r < 0)
                return r;

        *ret = resolve_answer_write(&(ResolveAnswer){ .address = address });
        return 0;
}

static int answer_clocks(Work *w, json_t **ret, Error **reterr) {
        _cleanup_(clock_answer_done) ClockAnswer answer = {};
        int r;

        r = clocks_compare(w, &answer, reterr);
        if (r < 0)
                return r;

        *ret = clock_answer_write(&answer);
        return 0;
}

static int answer_approval(Work *w, json_t **ret, Error **reterr) {
        int r;

        r = w->lookup.hooks->check_approval(w, reterr);
        if (r < 0)
                return r;

        *ret = json_object();
        return 0;
}

static int answer_cnf_record(const char *dir, json_t **ret, Error **reterr) {
        _cleanup_free_ char *record = NULL;
        int r;

        r = cnf_record_directory(dir, &record, reterr);
        if (r < 0)
                return r;

        *ret = cnf_record_answer_write(&(CnfRecordAnswer){ .record = record });
        return 0;
}

static int answer_request(const char *text, PlanLookup lookup, const char *dir, int cancel_fd, json_t **ret,
                          Error **reterr) {
        _cleanup_json_ json_t *json = json_loads(text, JSON_REJECT_DUPLICATES, NULL);
        _cleanup_(probe_request_done) ProbeRequest request = {};
        _cleanup_(work_freep) Work *w = NULL;
        JobOrder order;
        int r;

        r = probe_request_read(json, &request, reterr);
        if (r < 0)
                return r;

        if (request.record_cnf)
                return answer_cnf_record(request.record_cnf, ret, reterr);

        order = (JobOrder){ .kind = request.kind, .nodes = request.nodes, .options = request.options, .uid = -1 };
        r = work_new_probe(&order, lookup, dir, cancel_fd, &w, reterr);
        if (r < 0)
                return r;

        if (request.doctor)
                return answer_doctor(w, ret, reterr);
        if (request.backups)
                return answer_backups(w, ret, reterr);
        if (request.approval)
                return answer_approval(w, ret, reterr);
        if (request.clocks)
                return answer_clocks(w, ret, reterr);
        if (request.resolve)
                return answer_resolve(w, &request, ret, reterr);
        if (!w->request->nodes)
                return answer_cluster(w, request.members_only, ret, reterr);

        *ret = answer_plan(w, &request);
        return 0;
}

json_t *probe_run(const char *request, PlanLookup lookup, const char *dir, int cancel_fd) {
        _cleanup_free_ Error *why = NULL;
        _cleanup_json_ json_t *answer = NULL;
        int r;

        r = answer_request(request, lookup, dir, cancel_fd, &answer, &why);
        if (r < 0)
                return probe_failure_of(CAUSE(why, r));

        r = json_check_text(answer, &why);
        if (r < 0)
                return probe_failure_of(why);

        return TAKE_PTR(answer);
}
