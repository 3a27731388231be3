/* SPDX-License-Identifier: LGPL-2.1-or-later */

#include "account-rehearsal.h"

#include <inttypes.h>

#include "basic/string-util.h"

static int add_tested(JobView *view, const EstimateNote *e) {
        _cleanup_free_ char *nodes = strv_join_and(e->started);

        if (!nodes)
                return -ENOMEM;
        return job_view_add_line(view, "Tested", "config_generator.sh, config_packager.sh%s%s",
                                 *nodes ? ", starting etcd on " : "", nodes);
}

static const char *describe_downtime(const EstimateNote *e) {
        if (e->installer_runs == 0)
                return "no downtime from the installer, which this job does not run";
        if (e->installer_runs == 1)
                return "may be down while the installer runs, after the nodes have joined";
        return "may be down for the whole job, because the installer has to run twice";
}

static int add_restarts(JobView *view, const EstimateNote *e) {
        const char *plural = e->restarts == 1 ? "" : "s";

        if (e->restarts == 0)
                return job_view_add_line(view, "etcd", "no restart and no outage");
        if (e->pause_usec == 0)
                return job_view_add_line(view, "etcd", "%u restart%s, one member at a time; no outage", e->restarts,
                                         plural);
        return job_view_add_line(view, "etcd", "%u restart%s; writes pause for up to %" PRIu64 " s", e->restarts,
                                 plural, e->pause_usec / USEC_PER_SEC);
}

int account_add_rehearsal(JobView *view) {
        const EstimateNote *e = streq(view->record.state, "succeeded") ? view->estimate : NULL;
        char span[32];
        int r = 0;

        if (e)
                RET_GATHER(r, add_tested(view, e));
        STRV_FOREACH (what, view->untested)
                RET_GATHER(r, job_view_add_line(view, "Not tested", "%s", *what));
        if (!e)
                return r;

        span_to_string((e->usec / USEC_PER_SEC + 1) * USEC_PER_SEC, span);
        RET_GATHER(r, job_view_add_line(view, "Deephaven", "%s", describe_downtime(e)));
        RET_GATHER(r, add_restarts(view, e));
        RET_GATHER(r, job_view_add_line(view, "Duration", "about %s%s", span,
                                        e->installer_runs > 0 ? ", plus the installer" : ""));
        return r;
}

static int add_group(JobView *view, const char *label, char *const *lines) {
        int r = 0;

        STRV_FOREACH (line, lines)
                RET_GATHER(r, job_view_add_line(view, line == lines ? label : NULL, "%s", *line));
        return r;
}

int account_add_preview(JobView *view) {
        const PreviewNote *preview = view->preview ?: &(PreviewNote){};
        int r;

        r = add_group(view, "Found", preview->found);
        RET_GATHER(r, add_group(view, "Plan", preview->actions));
        RET_GATHER(r, add_group(view, "Loss", preview->losses));
        return r;
}
