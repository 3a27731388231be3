/* SPDX-License-Identifier: LGPL-2.1-or-later */

/* The clients that a renewal does not reach: those on other hosts, and processes that have read their files already. */

#include "engine/cnf-status.h"
#include "engine/notes.h"
#include "engine/processes/restarts.h"
#include "renew.h"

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

static bool members_verify_clients(const Work *w) {
        _cleanup_(pool_freep) Pool *pool = NULL;

        FOREACH_HOST (h, w, HOSTS_ALL) {
                const TlsFacts *tls = renewed_tls(w, h->address, &pool);

                if (tls && tls->client.trust)
                        return true;
        }
        return false;
}

void renewal_list_tasks(Work *w, Tasks *left) {
        _cleanup_free_ char *outside = NULL;
        bool pauses = NOTES(w, renew_notes).pauses;
        bool new_ca = NOTES(w, renew_notes).new_ca || w->taken_over_from; /* a takeover lacks the notes */
        bool learns = new_ca && (pauses || !w->request->options.resumes || NOTES(w, renew_notes).relearns);
        bool certificates = members_verify_clients(w);

        (void) (outside_hosts(w, &outside) < 0);
        if (outside && (learns || (certificates && !w->request->options.resumes)))
                tasks_add(left, "clients",
                          format("The clients on %s %s. Copy this host's " DH_PACKAGE
                                 " to the same path on each of them, and run there",
                                 outside,
                                 learns && !pauses ? "cannot connect until they have the new files"
                                                   : "need the new files"),
                          strdup(UNPACK_CLIENT_FILES));

        restarts_add_tasks(w, left);
        if (certificates && !pauses)
                tasks_add(left, "restart",
                          strdup("Restart the Deephaven processes on all hosts before their old client certificates "
                                 "expire, so that they load the new ones"),
                          NULL);
        if (pauses)
                tasks_add(left, "renew", strdup("Then give the members their new certificates, on this host"),
                          strdup("dhetcd renew --continue"));
}
