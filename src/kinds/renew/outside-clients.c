/* SPDX-License-Identifier: LGPL-2.1-or-later */

/* The clients that a renewal does not reach: those on other hosts, and processes that have read their files already. */

#include "kinds/install/cnf-status.h"
#include "renew.h"

#define UNPACK "cd " DH_SYSCONFIG_DIR " && " DH_CONFIG_PACKAGER " etcd unpackage-client"

int outside_hosts(const Work *w, char **ret) {
        _cleanup_(cnf_status_done) CnfStatus cnf = {};
        _cleanup_strv_ char **names = NULL;
        int r;

        r = cnf_status_read(w, CNF_INSTALLED, /* members= */ NULL, &cnf);
        if (r == -ENOMEM)
                return r;
        if (r < 0 || !cnf.nodes || cnf.nodes->n == 0) {
                *ret = strdup("any other host (" CNF_INSTALLED " cannot be read here)");
                return *ret ? 0 : -ENOMEM;
        }

        for (const CnfNode *node = cnf.nodes->items; node < cnf.nodes->items + cnf.nodes->n; node++) {
                if (cnf_node_is_in_job(w, node))
                        continue;

                r = strv_append(&names, cnf_node_label(node) ?: "a node without a valid name");
                if (r < 0)
                        return r;
        }

        *ret = names ? strv_join(names, ", ") : NULL;
        return names && !*ret ? -ENOMEM : 0;
}

/* Takes the text. */
static void add_task(json_t *left, const char *id, char *text, const char *command) {
        (void) json_array_append_new(left, json_pack("{ss ss ss?}", "id", id, "text", text, "command", command));
        free(text);
}

static bool members_verify_clients(const Work *w) {
        const char *address;
        json_t *tls;

        json_object_foreach ((json_t *) txn_recall(w->transaction, RENEWAL_TLS), address, tls)
                if (json_get_string(json_object_get(tls, "client"), "trust"))
                        return true;
        return false;
}

static void list_tasks(const Work *w, const char *outside, json_t *left) {
        bool pauses = renewal_noted(w, RENEWAL_PAUSES);
        bool new_ca = renewal_noted(w, RENEWAL_NEW_CA) || w->taken_over_from; /* a takeover lacks the notes */
        bool learns = new_ca && (pauses || !w->request->resumes);
        bool certificates = members_verify_clients(w);

        if (outside && (learns || (certificates && !w->request->resumes)))
                add_task(left, "clients",
                         format("The clients on %s %s. Copy this host's " DH_PACKAGE
                                " to the same path on each of them, and run there",
                                outside,
                                learns && !pauses ? "cannot connect until they have the new files"
                                                  : "need the new files"),
                         UNPACK);
        if (learns || certificates)
                add_task(left, "restart",
                         strdup("Restart the Deephaven processes on all hosts, because a running process may know only "
                                "the old certificates and be unable to reconnect"),
                         NULL);
        if (pauses)
                add_task(left, "renew", strdup("Then give the members their new certificates, on this host"),
                         "dhetcd renew --continue");
}

int outside_clients_advise(Work *w, char **reterr) {
        _cleanup_json_ json_t *left = json_array();
        _cleanup_free_ char *outside = NULL;
        json_t *task;
        size_t i;
        int r;

        r = outside_hosts(w, &outside);
        if (r < 0)
                return r;

        list_tasks(w, outside, left);
        json_array_foreach (left, i, task) {
                const char *command = json_get_string(task, "command");

                log_event(EVENT_LEFT_TO_DO, LOG_NOTICE, &(EventContext){ .job = w->job }, "Left to do: %s%s%s",
                          json_get_string(task, "text"), command ? ": " : "", command ?: "");
        }
        return txn_remember(w->transaction, "left", TAKE_PTR(left), reterr);
}
