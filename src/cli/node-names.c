/* SPDX-License-Identifier: LGPL-2.1-or-later */

#include "node-names.h"

#include "basic/names.h"
#include "basic/node-name.h"
#include "cli.h"
#include "command-line.h"
#include "kinds/kinds.h"
#include "protocol/job-kind.h"
#include "protocol/probe.h"

#define BUSY_TRIES 60U /* dhetcdd runs only a few checks at a time, and systemd may start many of our units at once */
#define BUSY_PAUSE_USEC 250000U

/* The arguments point to these strings until the program ends. */
static char **addresses;

static int call_resolve(sd_bus *bus, const char *name, bool member, json_t **ret) {
        for (unsigned tries = 1;; tries++) {
                _cleanup_(sd_bus_message_unrefp) sd_bus_message *call = NULL, *reply = NULL;
                _cleanup_(sd_bus_error_free) sd_bus_error error = SD_BUS_ERROR_NULL;
                const char *text;
                int k, r;

                k = client_new_call(bus, "Resolve", &call);
                if (k != EXIT_DONE)
                        return k;

                r = sd_bus_message_append(call, "sb", name, (int) member);
                if (r < 0)
                        return client_fail(r);

                r = client_call_raw(bus, call, &error, &reply);
                if (sd_bus_error_has_name(&error, DHETCD_ERROR_BUSY) && tries < BUSY_TRIES) {
                        (void) usleep(BUSY_PAUSE_USEC);
                        continue;
                }
                if (r < 0)
                        return client_error(&error);

                r = sd_bus_message_read(reply, "s", &text);
                if (r < 0)
                        return client_fail(r);

                *ret = json_loads(text, 0, NULL);
                return *ret ? EXIT_DONE : client_fail(-EBADMSG);
        }
}

/* dhetcdd's host resolves the name: with -H that is not this one, and our own units have no network. */
static int ask_for_address(const char *name, bool member, char ret[static ADDRESS_MAX]) {
        _cleanup_(sd_bus_flush_close_unrefp) sd_bus *bus = NULL;
        _cleanup_(resolve_answer_done) ResolveAnswer resolved = {};
        _cleanup_json_ json_t *answer = NULL;
        int k;

        password_agent_open();
        k = client_open(&bus);
        if (k != EXIT_DONE)
                return k;

        k = call_resolve(bus, name, member, &answer);
        if (k != EXIT_DONE)
                return k;

        if (resolve_answer_read(answer, &resolved, NULL) < 0 || !address_canonical(resolved.address, ret)) {
                args.bad_name = probe_failure_error(answer) ?: error_new("The name could not be resolved");
                return EXIT_DONE;
        }
        if (!args.quiet)
                fprintf(stderr, "%s is %s.\n", name, ret);
        return EXIT_DONE;
}

/* What is neither an address nor a name stays as it is: the verb refuses it. */
static int resolve(char **word, bool member) {
        char address[ADDRESS_MAX];

        if (args.bad_name)
                return EXIT_DONE;

        if (!address_canonical(*word, address)) {
                int k;

                if (!node_name_is_valid(*word))
                        return EXIT_DONE;

                k = ask_for_address(*word, member, address);
                if (k != EXIT_DONE || args.bad_name)
                        return k;
        }
        strv_append(&addresses, address);

        *word = addresses[strv_length(addresses) - 1];
        return EXIT_DONE;
}

bool node_name_has_address(const char *name, const char *address) {
        char *word = (char *) name;
        bool same = resolve(&word, /* member= */ false) == EXIT_DONE && streq(word, address);

        free(TAKE_PTR(args.bad_name));
        return same;
}

/* The first of the nodes of a job that removes is a member. It may be named again, to be replaced in place. */
static int resolve_nodes(char **nodes, bool removes) {
        const char *first = nodes[0];

        for (size_t i = 0; nodes[i]; i++) {
                int k;

                if (removes && i > 0 && streq(nodes[i], first)) {
                        nodes[i] = nodes[0];
                        continue;
                }

                k = resolve(nodes + i, removes && i == 0);
                if (k != EXIT_DONE)
                        return k;
        }
        return EXIT_DONE;
}

int resolve_node_arguments(char **argv) {
        const JobKind *kind;

        if (args.without)
                return resolve((char **) &args.without, /* member= */ true);
        if (args.unit && streq(argv[0], "add")) {
                node_name_from_instance(argv[1]);
                if (address_check(argv[1]) < 0)
                        request_set("instance", json_string(argv[1]));
        }
        if (streq(argv[0], "schedule") && streq(argv[1], "replace"))
                argv++;
        if (has_word("schedule unschedule trust", argv[0]))
                return resolve_nodes(argv + 1, /* removes= */ false);
        if (has_word("plan check", argv[0]) && !job_kind_from_string(argv[1]))
                return resolve_nodes(argv + 1, /* removes= */ false);
        if (has_word("plan check", argv[0]))
                argv++;

        kind = job_kind_from_string(argv[0]);
        if (!kind || kind->nodes_max == 0)
                return EXIT_DONE;

        return resolve_nodes(argv + 1, kind->removes);
}
