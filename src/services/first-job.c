/* SPDX-License-Identifier: LGPL-2.1-or-later */

#include "first-job.h"

const FirstJob *first_job_load(const Work *w) {
        InstallerState *state = installer_state(w);
        const char *id = w->request->options.repeats;

        if (state->first_job)
                return state->first_job;

        state->first_job = pool_calloc(&state->cnf_pool, 1, sizeof(FirstJob));
        txn_load_notes(DHETCD_JOBS_DIR, id, job_notes_type(), &state->cnf_pool, &state->first_job->job);
        txn_load_notes(DHETCD_JOBS_DIR, id, install_notes_type(), &state->cnf_pool, &state->first_job->install);
        return state->first_job;
}

/* Returns the service as it was before the first job, or NULL if it was not running then. */
static const DeephavenProcess *find_earlier(const FirstJob *first, const char *host, const char *name) {
        FOREACH_ITEM (before, &first->install, deephaven_before) {
                const DeephavenProcess *process = deephaven_find_process(before, name);

                if (streq(before->host, host) && process && process_is_alive(process))
                        return process;
        }
        return NULL;
}

/* Returns whether the first job's installer may have stopped the service, and that job has neither started it nor seen
 * it running since. */
static bool was_left_stopped(const FirstJob *first, const char *host, const char *name) {
        if (first->job.installer_began_usec == 0)
                return false;

        FOREACH_ITEM (service, &first->install, handled_services)
                if (streq(service->host, host) && streq(service->name, name))
                        return false;
        return true;
}

void first_job_inherit_services(const Work *w, DeephavenFacts *host) {
        if (!w->request->options.repeats)
                return;

        FOREACH_ITEM (process, host, processes) {
                const DeephavenProcess *earlier = find_earlier(first_job_load(w), host->host, process->name);

                if (earlier && process->stopped && was_left_stopped(first_job_load(w), host->host, process->name))
                        *process = *earlier;
        }
}

bool first_job_server_was_stopped(const FirstJob *first, const DeephavenFacts *host) {
        FOREACH_ITEM (process, host, processes)
                if (process_rank(process->name) == RANK_CONFIGURATION && process->stopped &&
                    find_earlier(first, host->host, process->name) &&
                    !was_left_stopped(first, host->host, process->name))
                        return true;
        return false;
}
