/* SPDX-License-Identifier: LGPL-2.1-or-later */

#include "request.h"

#include <assert.h>

#include "basic/error.h"

static int copy_order(Request *request, const JobOrder *order, const char *source, Error **reterr) {
        STRV_FOREACH (node, order->nodes)
                if (address_check(*node) < 0)
                        return fail(reterr, -EBADMSG, "%s: an entry of \"nodes\" is not an address", source);

        if (strv_length(order->nodes) > 0)
                request->nodes = request->named = pool_take_strv(&request->pool, strv_copy(order->nodes));

        request->units = pool_texts(&request->pool, order->units);
        request->queued_usec = order->queued_usec;
        request->options = job_options_copy(&order->options);
        return 0;
}

int request_parse(const JobKind *kind, const JobOrder *order, const char *source, const Config *config, Request **ret,
                  Error **reterr) {
        _cleanup_(request_freep) Request *request = xcalloc(1, sizeof(Request));
        const JobOptions *options;
        int r;

        assert(kind);
        assert(config);

        request->kind = kind;

        r = copy_order(request, order, source, reterr);
        if (r < 0)
                return r;

        options = &request->options;
        request->adds_rest = kind->adds && (options->scheduled_for || options->installer_dir || options->timer);
        request->move_data_aside = options->move_data_aside || config->move_data_aside;
        request->wait_timeout =
                options->wait_timeout >= 0 ? (uint64_t) options->wait_timeout : config->wait_timeout_usec;

        if (kind->removes) {
                request->old = !kind->adds && request->nodes ? request->nodes[0] : options->old;
                if (!request->old || address_check(request->old) < 0)
                        return fail(reterr, -EBADMSG, "%s does not name the member to remove", source);
        }

        *ret = TAKE_PTR(request);
        return 0;
}

Request *request_free(Request *request) {
        if (!request)
                return NULL;

        job_options_done(&request->options);
        pool_free(request->pool);
        free(request);
        return NULL;
}

JobCommand request_to_command(const Request *request, const char *extra) {
        return (JobCommand){ request->kind->name, request->options,
                             request->kind->nodes_max > 0 ? request->named : NULL, extra };
}

char *request_command(const Request *request, const char *extra) {
        const JobCommand command = request_to_command(request, extra);

        return job_command(&command);
}

Advice *advise_option(const Request *request, const char *host, const char *extra, const char *purpose) {
        const JobCommand command = request_to_command(request, extra);

        return advise_job(host, purpose, &command);
}

int request_drop_nodes(Request *request, char *const *dropped) {
        _cleanup_strv_ char **rest = NULL;

        if (strv_length(dropped) == 0)
                return 0;

        STRV_FOREACH (node, request->nodes)
                if (!strv_contains(dropped, *node))
                        strv_append(&rest, *node);
        if (!rest)
                return -EINVAL;

        request->nodes = pool_take_strv(&request->pool, TAKE_PTR(rest));
        return 0;
}

unsigned request_position_of(const Request *request, const char *address) {
        if (!request->kind->adds)
                return 0;

        for (unsigned i = 0; request->nodes && request->nodes[i]; i++)
                if (streq(request->nodes[i], address))
                        return i + 1;
        return 0;
}
