/* SPDX-License-Identifier: LGPL-2.1-or-later */

#include "account-clients.h"

#include "basic/string-util.h"
#include "protocol/client-servers.h"

int account_add_client_servers(JobView *view) {
        _cleanup_strv_ char **unreachable = NULL, **unchecked = NULL;
        int r;

        if (!streq(view->record.state, "succeeded"))
                return 0;

        r = client_servers_describe_unreachable(view->client_servers, view->n_client_servers, &unreachable);
        if (r < 0)
                return r;

        r = client_servers_describe_unchecked(view->client_servers, view->n_client_servers, &unchecked);
        if (r < 0)
                return r;

        STRV_FOREACH (text, unreachable)
                RET_GATHER(r,
                           job_view_add_line(view, "Warning", "%s, and may lose etcd if another member fails", *text));
        STRV_FOREACH (text, unchecked)
                RET_GATHER(r, job_view_add_line(view, "Not checked", "%s", *text));
        return r;
}
