/* SPDX-License-Identifier: LGPL-2.1-or-later */

#include "request.h"

#include <assert.h>

#include "basic/error.h"

typedef struct EngineOptions {
        const char *old, *job, *scheduled_for, *installer_dir;
        bool wait, move_data_aside, timer;
        int64_t wait_timeout;
        uint64_t deadline;
} EngineOptions;
DECLARE_RECORD_PART(EngineOptions, engine_options);

/* clang-format off */
DEFINE_RECORD(EngineOptions, engine_options,
        FIELD(old),
        FIELD(job),
        FIELD(scheduled_for, .key = "scheduled-for"),
        FIELD(installer_dir, .key = "installer-dir"),
        FIELD(wait, .absent = true),
        FIELD(move_data_aside, .key = "move-data-aside"),
        FIELD(wait_timeout, .key = "wait-timeout", .absent = -1),
        FIELD(timer),
        FIELD(deadline));
/* clang-format on */

static const json_t *find_option(const void *options, const char *key) {
        return json_object_get(options, key);
}

void *request_options(const Request *request, const RecordType *type, void *ret) {
        Pool *pool = NULL;

        record_read_members(type, find_option, request->options, &pool, ret);
        assert(!pool);
        return ret;
}

static int copy_order(Request *request, const JobOrder *order, const char *source, Error **reterr) {
        STRV_FOREACH (node, order->nodes)
                if (address_check(*node) < 0)
                        return fail(reterr, -EBADMSG, "%s: an entry of \"nodes\" is not an address", source);

        if (strv_length(order->nodes) > 0) {
                request->nodes = request->named = pool_take_strv(&request->pool, strv_copy(order->nodes));
                if (!request->nodes)
                        return -ENOMEM;
        }

        request->units = pool_texts(&request->pool, order->units);
        request->options = pool_take_json(&request->pool, json_deep_copy(order->options));
        if (order->options && !request->options)
                return -ENOMEM;
        return 0;
}

int request_parse(const JobKind *kind, const JobOrder *order, const char *source, const Config *config, Request **ret,
                  Error **reterr) {
        _cleanup_(request_freep) Request *request = calloc(1, sizeof(Request));
        EngineOptions options;
        int r;

        assert(kind);
        assert(config);

        if (!request)
                return -ENOMEM;
        request->kind = kind;

        r = copy_order(request, order, source, reterr);
        if (r < 0)
                return r;

        request_options(request, engine_options_type(), &options);
        request->ends_job = options.job;
        request->wait = options.wait;
        request->adds_rest = kind->adds && (options.scheduled_for || options.installer_dir || options.timer);
        request->by_timer = options.timer;
        request->move_data_aside = options.move_data_aside || config->move_data_aside;
        request->wait_timeout = options.wait_timeout >= 0 ? (uint64_t) options.wait_timeout : config->wait_timeout_usec;
        request->deadline = options.deadline;

        if (kind->removes) {
                request->old = !kind->adds && request->nodes ? request->nodes[0] : options.old;
                if (!request->old || address_check(request->old) < 0)
                        return fail(reterr, -EBADMSG, "%s does not name the member to remove", source);
        }

        *ret = TAKE_PTR(request);
        return 0;
}

Request *request_free(Request *request) {
        if (request)
                pool_free(request->pool);
        free(request);
        return NULL;
}

int request_drop_nodes(Request *request, char *const *dropped) {
        _cleanup_strv_ char **rest = NULL;
        char **kept;

        if (strv_length(dropped) == 0)
                return 0;

        STRV_FOREACH (node, request->nodes)
                if (!strv_contains(dropped, *node) && strv_append(&rest, *node) < 0)
                        return -ENOMEM;
        if (!rest)
                return -EINVAL;

        kept = pool_take_strv(&request->pool, TAKE_PTR(rest));
        if (!kept)
                return -ENOMEM;

        request->nodes = kept;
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
