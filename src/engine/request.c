/* SPDX-License-Identifier: LGPL-2.1-or-later */

#include "request.h"

#include <assert.h>

#include "basic/error.h"
#include "basic/string-util.h"

static bool is_set(const json_t *options, const char *name) {
        return json_is_true(json_object_get(options, name));
}

static int copy_option(const json_t *options, const char *name, char **ret) {
        const char *value = json_get_string(options, name);

        *ret = copy_or_null(value);
        return value && !*ret ? -ENOMEM : 0;
}

static int parse_nodes(Request *request, const json_t *nodes, const char *source, char **reterr) {
        json_t *node;
        size_t i;
        int r;

        json_array_foreach ((json_t *) nodes, i, node) {
                if (!json_is_string(node) || address_check(json_string_value(node)) < 0)
                        return fail(reterr, -EBADMSG, "%s: an entry of \"nodes\" is not an address", source);

                r = strv_append(&request->nodes, json_string_value(node));
                if (r < 0)
                        return r;
        }
        return 0;
}

static int parse_old_member(Request *request, const json_t *options) {
        const char *old = NULL;

        if (!request->kind->removes)
                return 0;

        if (request->kind->adds)
                old = json_get_string(options, "old");
        else if (request->nodes)
                old = request->nodes[0];
        if (!old || address_check(old) < 0)
                return -EBADMSG;

        request->old = strdup(old);
        return request->old ? 0 : -ENOMEM;
}

static int parse_options(Request *request, const json_t *options, const Config *config) {
        int r;

        request->wait = !json_is_false(json_object_get(options, "wait"));
        request->restart_always = streq(json_get_string(options, "restart") ?: config->restart, "always");
        request->move_data_aside = config->move_data_aside || is_set(options, "move-data-aside");
        request->force = is_set(options, "force");
        request->compact = is_set(options, "compact");
        request->resumes = is_set(options, "continue");
        request->pauses = is_set(options, "first-phase");
        request->require_odd = config->require_odd || is_set(options, "require-odd");
        request->wait_timeout =
                (uint64_t) json_get_integer(options, "wait-timeout", (json_int_t) config->wait_timeout_usec);
        request->deadline = (uint64_t) json_get_integer(options, "deadline", 0);
        request->rescue.others_are_off = is_set(options, "others-are-off");
        request->rescue.confirmed = is_set(options, "yes-i-lose-quorum");
        request->install.expects = streq(json_get_string(options, "expect"), "etcd-setup-check");

        r = copy_option(options, "installer-dir", &request->install.dir);
        if (r < 0)
                return r;

        r = copy_option(options, "job", &request->rescue.job);
        if (r < 0)
                return r;

        r = copy_option(options, "from-snapshot", &request->rescue.snapshot);
        if (r < 0)
                return r;

        return parse_old_member(request, options);
}

int request_parse(const JobKind *kind, const json_t *object, const char *source, const Config *config, Request **ret,
                  char **reterr) {
        _cleanup_(request_freep) Request *request = calloc(1, sizeof(Request));
        int r;

        assert(kind);
        assert(config);

        if (!request)
                return -ENOMEM;
        request->kind = kind;

        r = parse_nodes(request, json_object_get(object, "nodes"), source, reterr);
        if (r < 0)
                return r;

        r = parse_options(request, json_object_get(object, "options"), config);
        if (r < 0)
                return r;

        *ret = TAKE_PTR(request);
        return 0;
}

Request *request_free(Request *request) {
        if (!request)
                return NULL;

        strv_free(request->nodes);
        free(request->old);
        free(request->rescue.job);
        free(request->rescue.snapshot);
        free(request->install.dir);
        free(request);
        return NULL;
}

unsigned request_position_of(const Request *request, const char *address) {
        if (!request->kind->adds)
                return 0;

        for (unsigned i = 0; request->nodes && request->nodes[i]; i++)
                if (streq(request->nodes[i], address))
                        return i + 1;
        return 0;
}
