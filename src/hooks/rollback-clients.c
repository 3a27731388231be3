/* SPDX-License-Identifier: LGPL-2.1-or-later */

#include "rollback-clients.h"

#include "basic/advice.h"
#include "inspect/gather.h"
#include "site/state.h"

static const DeephavenFacts *find_facts_before_job(const Work *w, const char *address) {
        const InstallNotes notes = NOTES(w, install_notes);

        FOREACH_ITEM (host, &notes, deephaven_before)
                if (streq(host->host, address))
                        return host;
        return NULL;
}

/* Returns a running process that may need the lost directories, or NULL. A service that the node had before the job
 * has worked with the directories that stay. */
static const DeephavenProcess *find_dependent_process(const Work *w, const ViewHost *h, const DeephavenFacts *now) {
        const DeephavenFacts *before = find_facts_before_job(w, h->address);

        FOREACH_ITEM (process, now, processes) {
                if (!process_is_client(process) || !process_name_is_deephavens(process->name))
                        continue;
                if (!h->facts.undo_clients.some_stay || !before || !deephaven_find_process(before, process->name))
                        return process;
        }
        return NULL;
}

static int check_node(Work *w, const Host *host, const ViewHost *h, Error **reterr) {
        _cleanup_(deephaven_facts_done) DeephavenFacts now = {};
        const DeephavenProcess *process;
        int r;

        if (!h->undo_error && strv_length(h->facts.undo_clients.lost) == 0)
                return 0;

        r = inspect_deephaven_of(host->client, h->address, &now);
        if (r < 0)
                return r;

        if (now.error && !now.monit_down && !h->facts.undo_clients.some_stay)
                return fail(reterr, -EUCLEAN,
                            "the rollback may delete the client directories of %s, and it is unknown whether "
                            "Deephaven is running there: %s",
                            h->address, now.error);

        process = find_dependent_process(w, h, &now);
        if (!process)
                return 0;

        if (h->undo_error)
                return fail(reterr, -EUCLEAN,
                            "Deephaven is running on %s, and it is unknown whether the rollback would delete its "
                            "client directories: %s",
                            h->address, h->undo_error);

        return fail(reterr, -EUCLEAN,
                    "Deephaven is running on %s (%s), and the rollback would delete client directories that it needs, "
                    "such as " DH_CLIENT_DIR "/%s",
                    h->address, SHORT(process->name), SHORT(h->facts.undo_clients.lost[0]));
}

int rollback_check_clients(Work *w, const View *v, Error **reterr) {
        int result = 0;

        FOREACH_HOST (host, w, HOSTS_NEW) {
                const ViewHost *h = view_host(v, host->address);
                _cleanup_free_ Error *why = NULL;
                int r;

                if (!h)
                        continue;

                r = check_node(w, host, h, &why);
                if (r == -ECANCELED)
                        return r;

                result = fail_also(reterr, result, r, why);
        }
        return result;
}
