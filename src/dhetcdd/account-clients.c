/* SPDX-License-Identifier: LGPL-2.1-or-later */

#include "account-clients.h"

#include "basic/advice.h"
#include "basic/string-util.h"
#include "guidance/client-servers.h"

static const char *qualify_tolerance(const JobView *view) {
        if (view->notes.tolerance->not_checked)
                return ", as measured before the installer ran";
        if (view->notes.tolerance->failures == 0)
                return "";
        if (strv_length(view->notes.tolerance->problems) > 0)
                return ", but a check has failed since the installer ran";

        FOREACH_ITEM (server, &view->notes, client_servers)
                if (strv_length(server->unreachable) + strv_length(server->unlisted) > 0)
                        return ", but not every Deephaven server can use all members";
        return "";
}

void account_add_tolerance(JobView *view) {
        const ToleranceNote *t = view->notes.tolerance;

        if (!t)
                return;

        job_view_add_line(view, "Cluster", "%u voting member%s; tolerates %s failure%s%s", t->voters,
                          t->voters == 1 ? "" : "s", t->failures > 0 ? PURPOSE("%u", t->failures) : "no",
                          t->failures > 1 ? "s" : "", qualify_tolerance(view));
        STRV_FOREACH (problem, t->problems)
                job_view_add_line(view, "Warning", "%s", *problem);
        if (t->not_checked)
                job_view_add_line(view, "Not checked", "the members and their clients after the installer (%s)",
                                  t->not_checked);
}

void account_add_client_servers(JobView *view) {
        _cleanup_strv_ char **unreachable = NULL, **unlisted = NULL, **unchecked = NULL;

        if (!streq(view->record.state, "succeeded"))
                return;

        client_servers_describe_unreachable(view->notes.client_servers, view->notes.n_client_servers, &unreachable);
        client_servers_describe_unlisted(view->notes.client_servers, view->notes.n_client_servers, &unlisted);
        client_servers_describe_unchecked(view->notes.client_servers, view->notes.n_client_servers, &unchecked);

        STRV_FOREACH (text, unreachable)
                job_view_add_line(view, "Warning", "%s, and may lose etcd if another member fails", *text);
        STRV_FOREACH (text, unlisted)
                job_view_add_line(view, "Warning", "%s, because the client files there are out of date", *text);
        STRV_FOREACH (text, unchecked)
                job_view_add_line(view, "Not checked", "%s", *text);
}
