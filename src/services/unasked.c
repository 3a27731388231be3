/* SPDX-License-Identifier: LGPL-2.1-or-later */

#include "unasked.h"

#include "compare.h"
#include "engine/notes.h"
#include "inspect/installation.h"
#include "site/state.h"

#define NOT_CHECKED "this job has no login there"

static bool is_known_to_job(const Work *w, const char *address) {
        const InstallNotes notes = NOTES(w, install_notes);

        FOREACH_ITEM (host, &notes, deephaven_before)
                if (streq(host->host, address))
                        return true;
        return work_find_host(w, address);
}

static bool has_stopped_service(const DeephavenNote *note) {
        FOREACH_ITEM (service, note, down)
                if (streq(service->condition, SERVICE_STOPPED))
                        return true;
        return false;
}

/* Appends a copy of `entry`. The strings are copied too. */
static void append_entry(Pool **pool, ProcessNote **list, size_t *n, const ProcessNote *entry) {
        ProcessNote *longer = pool_calloc(pool, *n + 1, sizeof(ProcessNote));

        for (size_t i = 0; i < *n; i++)
                longer[i] = (*list)[i];
        longer[*n] = (ProcessNote){
                .host = pool_text(pool, entry->host),
                .name = pool_text(pool, entry->name),
                .status = pool_text(pool, entry->status),
                .command = pool_text(pool, entry->command),
                .account = pool_text(pool, entry->account),
                .condition = entry->condition ? SERVICE_STOPPED : NULL,
                .unknown = entry->unknown,
                .other_type = entry->other_type,
        };

        *list = longer;
        (*n)++;
}

/* `earlier` is the note of the job with the ID `job`, or NULL if that note must not be relied on. */
static void add_server(const DeephavenFacts *server, const char *job, const DeephavenNote *earlier, Pool **pool,
                       DeephavenNote *note) {
        _cleanup_(process_notes_done) ProcessNotes stopped =
                deephaven_note_select(earlier, SERVICE_STOPPED, server->host);
        _cleanup_free_ char *status = format("as of job %s; not checked again, because " NOT_CHECKED, job);
        _cleanup_free_ char *command = monit_command(server->admin, "summary", /* name= */ NULL);

        if (stopped.n_items == 0) {
                append_entry(
                        pool, &note->unchecked, &note->n_unchecked,
                        &(ProcessNote){ server->host, .status = NOT_CHECKED, .command = command, .unknown = true });
                return;
        }

        FOREACH_ITEM (service, &stopped, items) {
                service->status = status;
                append_entry(pool, &note->down, &note->n_down, service);
        }
}

void processes_add_unasked_servers(const Work *w, Pool **pool, DeephavenNote *note) {
        _cleanup_(installer_run_done) InstallerRun run = {};
        const DeephavenNote *earlier;
        InstallNotes noted = {};
        JobNotes job = {};

        if (w->request->kind->runs_installer || !job_adds_members(w->request->kind))
                return;
        if (!installation_is_unfinished(&run) || !job_id_is_valid(run.job))
                return;

        /* The notes are empty if that job has been pruned. */
        txn_load_notes(DHETCD_JOBS_DIR, run.job, install_notes_type(), pool, &noted);
        txn_load_notes(DHETCD_JOBS_DIR, run.job, job_notes_type(), pool, &job);

        /* If nothing is stopped on the hosts of this job, somebody has started Deephaven since. */
        earlier = has_stopped_service(note) ? job.deephaven : NULL;

        FOREACH_ITEM (server, &noted, deephaven_before) {
                if (!server->host || is_known_to_job(w, server->host))
                        continue;

                add_server(server, run.job, earlier, pool, note);
        }
}
