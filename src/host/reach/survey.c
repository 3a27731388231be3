/* SPDX-License-Identifier: LGPL-2.1-or-later */

/* Survey: what this host can reach (bus/survey.h). A method has no internet socket, so dhetcd-survey tries in a unit of
 * its own. */

#include "bus/survey.h"

#include "basic/error.h"
#include "basic/string-util.h"
#include "bus/names.h"
#include "bus/unit-state.h"
#include "host/clients/client-edit.h"
#include "host/clients/client-future.h"
#include "host/command.h"
#include "host/method.h"

#define UNIT_TIMEOUT (SURVEY_USEC + 10 * USEC_PER_SEC)

static int add_future_files(const Call *c, const Stage *kept, json_t *request, char **reterr) {
        json_t *clients = json_object_get(request, "clients"), *future;
        const json_t *configure = json_object_get(request, "configure");
        int r;

        if (!json_is_object(clients))
                return 0;

        (void) json_object_del(clients, "future");
        if (!configure)
                return 0;
        if (!c->job)
                return fail(reterr, -EINVAL, "\"configure\" needs a job");

        r = clients_preview(c, kept, configure, &future, reterr);
        if (r < 0)
                return r;

        return json_object_set_new(clients, "future", future) < 0 ? -ENOMEM : 0;
}

/* The peers are tried as the user that etcd runs as, who may be the only one that can read its key. */
static int add_etcd_user(const Call *c, json_t *request, char **reterr) {
        _cleanup_(unit_state_done) UnitState unit = {};
        int r;

        (void) json_object_del(request, "etcd_user");
        if (json_array_size(json_object_get(request, "peers")) == 0)
                return 0;

        r = unit_read_state(c->bus, DH_ETCD_UNIT, &unit, reterr);
        if (r < 0)
                return r;
        if (!streq(unit.load_state, "loaded") || !unit.user)
                return 0;

        return json_object_set_new(request, "etcd_user", json_string(*unit.user ? unit.user : "root")) < 0 ? -ENOMEM
                                                                                                           : 0;
}

int survey_run(const Call *c, json_t **ret, char **reterr) {
        static const char *const argv[] = { DHETCD_LIBEXEC_DIR "/dhetcd-survey", NULL };
        _cleanup_free_ char *output = malloc(SURVEY_ANSWER_SIZE_MAX), *input = NULL;
        _cleanup_json_ json_t *request = json_deep_copy(c->request);
        Command command = { "survey", "Which clients and peers work", argv, UNIT_TIMEOUT, .network = true };
        _cleanup_(stage_done) Stage kept = {};
        int r;

        if (!output || !request)
                return -ENOMEM;
        if (!json_object_get(request, "peers") && !json_object_get(request, "clients"))
                return fail(reterr, -EINVAL, "the request has neither \"peers\" nor \"clients\"");

        r = c->job ? clients_future_open(c, &kept, reterr) : 0;
        if (r < 0)
                return r;
        if (r > 0) {
                command.copies = kept.copies;
                command.roots = kept.roots;
        }

        r = add_future_files(c, r > 0 ? &kept : NULL, request, reterr);
        if (r < 0)
                return r;

        r = add_etcd_user(c, request, reterr);
        if (r < 0)
                return r;

        command.input = input = json_to_text(request, JSON_COMPACT);
        if (!input)
                return -ENOMEM;

        r = command_run(c->bus, &command, output, SURVEY_ANSWER_SIZE_MAX, reterr);
        if (r < 0)
                return r;

        *ret = json_loads(output, 0, NULL);
        if (!*ret)
                return fail(reterr, -EBADMSG, "dhetcd-survey gave no answer, or one of more than %u KiB",
                            SURVEY_ANSWER_SIZE_MAX >> 10);
        return 0;
}
