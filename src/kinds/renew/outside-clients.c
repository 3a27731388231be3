/* SPDX-License-Identifier: LGPL-2.1-or-later */

/* The clients that a renewal does not reach: those on other hosts, and processes that have read their files already. */

#include "site/cnf-status.h"
#include "engine/notes.h"
#include "inspect/client-ca.h"
#include "services/restarts.h"
#include "renew.h"

#define UNKNOWN_HOSTS "any other host (" CNF_INSTALLED " cannot be read here)"

char *outside_hosts(const Work *w) {
        _cleanup_strv_ char **names = NULL;
        int r;

        r = list_nodes_outside_job(w, &names);
        if (r == 0 && !names)
                return NULL;

        return r == 0 ? strv_join(names, ", ") : xstrdup(UNKNOWN_HOSTS);
}

static void add_ca_task(const char *host, bool cut_off, Tasks *left) {
        _cleanup_(client_update_done) ClientUpdate update = client_update_from_here(host);
        _cleanup_free_ char *why = format("The clients on %s %s the new CA", host ?: UNKNOWN_HOSTS,
                                          cut_off ? "cannot connect until they have" : "need");

        client_update_add_tasks(&update, host, why, left);
}

static void add_ca_tasks(const Work *w, bool cut_off, Tasks *left) {
        _cleanup_strv_ char **hosts = NULL;

        if (list_nodes_outside_job(w, &hosts) < 0)
                return add_ca_task(/* host= */ NULL, cut_off, left);

        STRV_FOREACH (host, hosts)
                add_ca_task(*host, cut_off, left);
}

/* The task has no command, because dhetcd does not know which keys a host is allowed to have. */
static void add_certificate_task(const Work *w, Tasks *left) {
        _cleanup_free_ char *hosts = outside_hosts(w);

        if (!hosts)
                return;

        tasks_add(left, "client-certificates",
                  format("The clients on %s cannot connect once their own certificates have expired%s. Before you "
                         "restart them, replace cert and key in each client directory there with those from the "
                         "directory of the same name in " DH_PACKAGE,
                         hosts, renewal_is_expired(w) ? ", which may have happened already" : ""),
                  NULL);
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
        bool pauses = NOTES(w, renew_notes).pauses;
        bool new_ca = NOTES(w, renew_notes).new_ca || w->taken_over_from; /* a takeover lacks the notes */
        bool learns = new_ca && (pauses || !w->request->options.resumes || NOTES(w, renew_notes).relearns);
        bool certificates = members_verify_clients(w);

        if (learns)
                add_ca_tasks(w, /* cut_off= */ !pauses, left);
        if (certificates && (!w->request->options.resumes || renewal_is_expired(w)))
                add_certificate_task(w, left);

        restarts_add_tasks(w, left);
        if (certificates && !pauses)
                tasks_add(left, "restart",
                          xstrdup("Restart the Deephaven processes on all hosts before their old client certificates "
                                  "expire, so that they load the new ones"),
                          NULL);
        if (pauses)
                tasks_add(left, "renew", xstrdup("Give the members their new certificates"),
                          xstrdup("dhetcd renew --continue"));
}
