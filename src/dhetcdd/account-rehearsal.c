/* SPDX-License-Identifier: LGPL-2.1-or-later */

#include "account-rehearsal.h"

#include <inttypes.h>

#include "basic/string-util.h"

static void add_tested(JobView *view, const EstimateNote *e) {
        _cleanup_free_ char *nodes = strv_join_and(e->started);

        job_view_add_line(view, "Tested", "config_generator.sh, config_packager.sh%s%s",
                          *nodes ? ", starting etcd on " : "", nodes);
}

static const char *describe_downtime(const EstimateNote *e) {
        if (e->installer_runs == 0)
                return "no downtime from the installer, which the real job does not run";
        if (e->installer_runs == 1)
                return "may be down while the real job runs the installer, after the nodes have joined";
        return "may be down throughout the real job, because the installer has to run twice";
}

static void add_restarts(JobView *view, const EstimateNote *e) {
        const char *plural = e->restarts == 1 ? "" : "s";

        if (e->restarts == 0)
                job_view_add_line(view, "etcd", "no restart and no outage");
        else if (e->pause_usec == 0)
                job_view_add_line(view, "etcd", "%u restart%s, one member at a time; no outage", e->restarts, plural);
        else
                job_view_add_line(view, "etcd", "%u restart%s; writes pause for up to %" PRIu64 " s", e->restarts,
                                  plural, e->pause_usec / USEC_PER_SEC);
}

void account_add_rehearsal(JobView *view) {
        const EstimateNote *e = streq(view->record.state, "succeeded") ? view->notes.estimate : NULL;
        char span[32];

        if (e)
                add_tested(view, e);
        STRV_FOREACH (what, view->notes.untested)
                job_view_add_line(view, "Not tested", "%s", *what);
        if (!e)
                return;

        span_to_string((e->usec / USEC_PER_SEC + 1) * USEC_PER_SEC, span);
        job_view_add_line(view, "Deephaven", "%s", describe_downtime(e));
        add_restarts(view, e);
        job_view_add_line(view, "Duration", "about %s%s", span, e->installer_runs > 0 ? ", plus the installer" : "");
}

static void add_group(JobView *view, const char *label, char *const *lines) {
        STRV_FOREACH (line, lines)
                job_view_add_line(view, line == lines ? label : NULL, "%s", *line);
}

void account_add_preview(JobView *view) {
        const PreviewNote *preview = view->notes.preview ?: &(PreviewNote){};

        add_group(view, "Found", preview->found);
        add_group(view, "Plan", preview->actions);
        add_group(view, "Loss", preview->losses);
}
