/* SPDX-License-Identifier: LGPL-2.1-or-later */

#include "work.h"

#include <sys/signalfd.h>
#include <signal.h>

#include "basic/error.h"
#include "notes.h"
#include "systemd/host-state.h"

static int load_config(Work *w, Error **reterr) {
        _cleanup_strv_ char **warnings = NULL;
        int r;

        r = config_load(NULL, &w->config, &warnings, reterr);
        if (r < 0)
                return r;
        STRV_FOREACH (text, warnings)
                work_event(w, EVENT_SETTING_IGNORED, LOG_WARNING, NULL, "%s", *text);
        return 0;
}

static int load_order(Work *w, const JobRecord *record, PlanLookup lookup, const char *source, Error **reterr) {
        const JobOrder *order = &record->order;
        const JobKind *kind;
        Request *request;
        int r;

        w->lookup = lookup;
        w->hook_state = lookup.hooks->state_new();
        w->plan = lookup.find(order->kind, &kind);
        if (!w->plan || (w->job && !order->kind))
                return fail(reterr, -EBADMSG, "%s: the job's kind is unknown to this version of dhetcd", source);

        w->notes = notes_new();

        r = load_config(w, reterr);
        if (r < 0)
                return r;

        r = request_parse(kind, order, source, w->config, &request, reterr);
        if (r < 0)
                return r;

        request->force = job_record_forces(record);
        w->request = request;
        plan_expand(w->plan, strv_length(request->nodes), &w->steps);
        return 0;
}

int work_load(const char *job, PlanLookup lookup, int cancel_fd, Work **ret, Error **reterr) {
        _cleanup_(work_freep) Work *w = xcalloc(1, sizeof(Work));
        _cleanup_(job_record_done) JobRecord record = {};
        _cleanup_free_ char *path = NULL;
        int r;

        if (!job_id_is_valid(job))
                return fail(reterr, -EINVAL, "'%s' is not a valid job ID", job);

        w->cancel_fd = w->stop_fd = cancel_fd;
        w->job = xstrdup(job);
        w->dir = format("%s/%s", DHETCD_JOBS_DIR, job);
        path = format("%s/%s/job.json", DHETCD_JOBS_DIR, job);

        r = job_record_load(path, &record, reterr);
        if (r == -ENOENT)
                return fail(reterr, r, "%s does not exist", path);
        if (r < 0)
                return r;

        r = load_order(w, &record, lookup, path, reterr);
        if (r < 0)
                return r;

        *ret = TAKE_PTR(w);
        return 0;
}

int work_new_probe(const JobOrder *order, PlanLookup lookup, const char *dir, int cancel_fd, Work **ret,
                   Error **reterr) {
        _cleanup_(work_freep) Work *w = xcalloc(1, sizeof(Work));
        int r;

        w->cancel_fd = w->stop_fd = cancel_fd;
        w->reporter.warnings = json_array();
        w->reporter.remarks = json_array();
        w->dir = xstrdup(dir);

        r = load_order(w, &(JobRecord){ .order = *order }, lookup, "the request", reterr);
        if (r < 0)
                return r;

        *ret = TAKE_PTR(w);
        return 0;
}

Work *work_free(Work *w) {
        if (!w)
                return NULL;

        roster_done(&w->roster);
        reconnector_free(w->reconnector);
        reporter_done(&w->reporter);
        etcd_client_free(w->etcd);
        etcd_access_done(&w->access);
        txn_free(w->transaction);
        step_list_done(&w->steps);
        request_free((Request *) w->request);
        config_free(w->config);
        notes_free(w->notes);
        if (w->hook_state)
                w->lookup.hooks->state_free(w->hook_state);
        if (w->state)
                w->plan->state_free(w->state);
        free(w->taken_over_from);
        free(w->job);
        free(w->dir);
        free(w);
        return NULL;
}

const Step *work_step(const Work *w, const Step *of_plan, unsigned node) {
        for (size_t i = 0; i < w->steps.n; i++)
                if (step_is(w->steps.steps[i], of_plan) && w->steps.steps[i]->node == node)
                        return w->steps.steps[i];
        return NULL;
}

int work_drop_members(Work *w, Error **reterr) {
        char *const *members = NOTES(w, job_notes).already_members;
        size_t before = strv_length(w->request->nodes);
        StepList steps;
        int r;

        r = request_drop_nodes((Request *) w->request, members);
        if (r < 0)
                return fail(reterr, r, "the job's nodes cannot be determined: %s", strerror(-r));
        if (strv_length(w->request->nodes) == before)
                return 0;

        plan_expand(w->plan, strv_length(w->request->nodes), &steps);

        if (w->transaction)
                txn_replace_steps(w->transaction, steps.steps, steps.n);

        step_list_done(&w->steps);
        w->steps = steps;
        return 0;
}

typedef enum CancelRequest {
        CANCEL_NONE,
        CANCEL_SPARING_INSTALLER, /* a stop of the requesting unit, or a first cancel while no installer runs */
        CANCEL_EVERYTHING,        /* any other "dhetcd cancel" */
} CancelRequest;

static CancelRequest read_cancel_request(const Work *w) {
        _cleanup_free_ char *path = format("%s/job.json", w->dir);
        _cleanup_(job_record_done) JobRecord record = {};

        if (!w->job || job_record_load(path, &record, NULL) < 0 || !record.cancel)
                return CANCEL_NONE;
        return record.spare_installer ? CANCEL_SPARING_INSTALLER : CANCEL_EVERYTHING;
}

bool work_is_canceled(const Work *w) {
        return read_cancel_request(w) != CANCEL_NONE;
}

bool work_is_canceled_outright(const Work *w) {
        return read_cancel_request(w) == CANCEL_EVERYTHING;
}

static bool signal_spares_installer(const Work *w, const struct signalfd_siginfo *si) {
        if (host_goes_down())
                return false;
        return si->ssi_code == SI_TIMER || (si->ssi_signo == SIGINT && work_is_canceled(w));
}

/* Returns whether a worker that recovers a job has received SIGTERM. Such a worker blocks the signal and never reads
 * it, so that nothing interrupts its calls. */
static bool recovery_is_stopped(const Work *w) {
        sigset_t pending;

        return w->stop_fd < 0 && sigpending(&pending) >= 0 && sigismember(&pending, SIGTERM) > 0;
}

/* A cancellation sends no signal during a rollback, and its signal is lost while that of the window is pending. */
bool work_is_stopped(Work *w) {
        struct signalfd_siginfo si;

        while (read(w->stop_fd, &si, sizeof(si)) == (ssize_t) sizeof(si))
                if (!signal_spares_installer(w, &si))
                        w->stopped = true;

        if (recovery_is_stopped(w) || work_is_canceled_outright(w))
                w->stopped = true;
        return w->stopped;
}

bool work_is_interrupted(Work *w) {
        return work_is_stopped(w) && (!work_is_canceled(w) || host_goes_down());
}

/* dhetcdd notes a request to cancel in the job's record before it stops the unit. */
const char *work_stop_cause(const Work *w) {
        if (!w->job || work_is_canceled(w))
                return NULL;
        if (host_goes_down())
                return "nobody canceled the job, but this host was shut down or rebooted";
        return "nobody canceled the job, but systemd was told to stop or restart its unit, as by a shutdown or an "
               "upgrade of packages";
}

char *work_package_path(const Work *w) {
        return format("%s/package.tgz", w->dir);
}

int work_sleep(Work *w, uint64_t usec) {
        return sleep_or_cancel(w->cancel_fd, usec);
}

void work_no_cancel(Work *w) {
        if (w->cancel_fd < 0)
                return;
        w->cancel_fd = -1;
        FOREACH_HOST (h, w, HOSTS_ALL)
                host_client_set_cancel(h->client, -1);
        if (w->etcd)
                etcd_client_set_cancel(w->etcd, -1);
}
