/* SPDX-License-Identifier: LGPL-2.1-or-later */

#include "work.h"

#include "basic/error.h"
#include "basic/json-file.h"
#include "disk/backup/backup-file.h"
#include "kinds/plans.h"
#include "systemd/host-state.h"

int job_record_read(const char *path, json_t **ret, char **reterr) {
        int r = json_file_read(path, ret, reterr);

        return r == -ENOENT ? fail(reterr, r, "%s does not exist", path) : r;
}

static int load_config(Work *w, char **reterr) {
        _cleanup_strv_ char **warnings = NULL;
        int r;

        r = config_load(NULL, &w->config, &warnings, reterr);
        if (r < 0)
                return r;
        STRV_FOREACH (text, warnings)
                work_event(w, EVENT_SETTING_IGNORED, LOG_WARNING, NULL, "%s", *text);
        return 0;
}

static int load_request(Work *w, const JobKind *kind, const json_t *object, const char *source, char **reterr) {
        Request *request;
        int r;

        r = load_config(w, reterr);
        if (r < 0)
                return r;

        r = request_parse(kind, object, source, w->config, &request, reterr);
        if (r < 0)
                return r;
        w->request = request;

        return plan_expand(plan_of(kind), strv_length(request->nodes), &w->steps);
}

int work_load(const char *job, int cancel_fd, Work **ret, char **reterr) {
        _cleanup_(work_freep) Work *w = calloc(1, sizeof(Work));
        _cleanup_json_ json_t *record = NULL;
        _cleanup_free_ char *path = NULL;
        const JobKind *kind;
        int r;

        if (!w)
                return -ENOMEM;
        if (!job_id_is_valid(job))
                return fail(reterr, -EINVAL, "'%s' is not a valid job ID", job);

        w->cancel_fd = w->installer_cancel_fd = cancel_fd;
        w->job = strdup(job);
        w->dir = format("%s/%s", DHETCD_JOBS_DIR, job);
        path = format("%s/%s/job.json", DHETCD_JOBS_DIR, job);
        if (!w->job || !w->dir || !path)
                return -ENOMEM;

        r = job_record_read(path, &record, reterr);
        if (r < 0)
                return r;

        kind = job_kind_from_string(json_get_string(record, "kind"));
        if (!kind)
                return fail(reterr, -EBADMSG, "%s: the job's kind is unknown to this version of dhetcd", path);

        r = load_request(w, kind, record, path, reterr);
        if (r < 0)
                return r;

        *ret = TAKE_PTR(w);
        return 0;
}

int work_new_probe(const json_t *request, const char *dir, int cancel_fd, Work **ret, char **reterr) {
        _cleanup_(work_freep) Work *w = calloc(1, sizeof(Work));
        const char *name = json_get_string(request, "kind");
        const JobKind *kind = name ? job_kind_from_string(name) : &kind_add;
        int r;

        if (!w)
                return -ENOMEM;
        if (!kind)
                return fail(reterr, -EINVAL, "unknown kind of job");

        w->cancel_fd = w->installer_cancel_fd = cancel_fd;
        w->reporter.warnings = json_array();
        w->dir = strdup(dir);
        if (!w->reporter.warnings || !w->dir)
                return -ENOMEM;

        r = load_request(w, kind, request, "the request", reterr);
        if (r < 0)
                return r;

        *ret = TAKE_PTR(w);
        return 0;
}

Work *work_free(Work *w) {
        if (!w)
                return NULL;

        roster_done(&w->roster);
        reporter_done(&w->reporter);
        etcd_client_free(w->etcd);
        etcd_access_done(&w->access);
        txn_free(w->transaction);
        step_list_done(&w->steps);
        request_free((Request *) w->request);
        config_free(w->config);
        backup_free(w->backup);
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

char *work_package_path(const Work *w) {
        return format("%s/package.tgz", w->dir);
}

int work_sleep(Work *w, uint64_t usec) {
        return sleep_or_cancel(w->cancel_fd, usec);
}

void work_no_cancel(void *world) {
        Work *w = world;

        if (w->cancel_fd < 0)
                return;
        w->cancel_fd = -1;
        FOREACH_HOST (h, w, HOSTS_ALL)
                host_client_set_cancel(h->client, -1);
        if (w->etcd)
                etcd_client_set_cancel(w->etcd, -1);
}
