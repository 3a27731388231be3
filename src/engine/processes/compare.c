/* SPDX-License-Identifier: LGPL-2.1-or-later */

#include "compare.h"

#include <assert.h>

#include "basic/names.h"
#include "basic/string-util.h"
#include "protocol/deadlines.h"

ProcessRank process_rank(const char *name) {
        if (streq(name, "configuration_server"))
                return RANK_CONFIGURATION;
        return streq(name, "authentication_server") ? RANK_AUTHENTICATION : RANK_OTHERS;
}

bool process_is_missing(const DeephavenProcess *before, const DeephavenFacts *now) {
        const DeephavenProcess *present = deephaven_find_process(now, before->name);

        return before->running && !(present && present->running);
}

static uint64_t patience_with(const DeephavenProcess *before, const DeephavenFacts *now) {
        const DeephavenProcess *present = deephaven_find_process(now, before->name);

        if (now->silent) /* the call itself has waited for the host */
                return 0;
        if (!now->answered)
                return MONIT_RETURN_TIMEOUT;
        return present && !present->stopped ? PROCESSES_TIMEOUT : PROCESSES_GRACE;
}

uint64_t processes_patience(const DeephavenFacts *before, const DeephavenFacts *now, ProcessRank up_to) {
        uint64_t longest = 0;

        FOREACH_ITEM (process, before, processes)
                if (process_rank(process->name) <= up_to && process_is_missing(process, now) &&
                    patience_with(process, now) > longest)
                        longest = patience_with(process, now);
        return longest;
}

bool configuration_server_was_stopped(const DeephavenFacts *before, const DeephavenFacts *now, size_t n) {
        for (size_t i = 0; i < n; i++)
                FOREACH_ITEM (process, before + i, processes) {
                        const DeephavenProcess *present = deephaven_find_process(now + i, process->name);

                        if (process->running && process_rank(process->name) == RANK_CONFIGURATION && present &&
                            present->stopped)
                                return true;
                }
        return false;
}

/* ---- the note ---- */

static int describe_missing(const DeephavenProcess *process, const DeephavenFacts *before, const DeephavenFacts *now,
                            Pool **pool, ProcessNote *ret) {
        const DeephavenProcess *present = deephaven_find_process(now, process->name);
        const char *admin = now->admin ?: before->admin;

        *ret = (ProcessNote){ .host = before->host, .name = process->name, .unknown = !now->answered };
        if (present) {
                ret->status = present->status;
                ret->command = pool_take(pool, monit_command(admin, "start", process->name));
        } else if (now->answered) {
                ret->status = "monit no longer lists it";
                ret->command = pool_take(pool, monit_command(admin, "summary", /* name= */ NULL));
        } else {
                ret->status = now->error ?: "dh_monit was not found";
                ret->command = pool_take(pool, monit_command(admin, now->silent ? "summary" : "up", /* name= */ NULL));
        }
        return ret->command ? 0 : -ENOMEM;
}

static int list_missing(const DeephavenFacts *before, const DeephavenFacts *now, ProcessRank rank, Pool **pool,
                        DeephavenNote *note) {
        FOREACH_ITEM (process, before, processes) {
                int r;

                if (!process->running || process_rank(process->name) != rank)
                        continue;
                if (!process_is_missing(process, now)) {
                        note->running++;
                        continue;
                }

                r = describe_missing(process, before, now, pool, note->missing + note->n_missing++);
                if (r < 0)
                        return r;
        }
        return 0;
}

/* A host without Deephaven has no processes that could have stopped. */
static int list_unchecked(const DeephavenFacts *before, Pool **pool, DeephavenNote *note) {
        const char *command;

        if (before->answered || (!before->silent && !before->version))
                return 0;

        command = pool_take(pool, monit_command(before->admin, "summary", /* name= */ NULL));
        if (!command)
                return -ENOMEM;

        note->unchecked[note->n_unchecked++] = (ProcessNote){
                .host = before->host,
                .status = before->error ?: "dh_monit was not found",
                .command = before->error ? command : NULL,
                .unknown = true,
        };
        return 0;
}

static void list_outdated(const DeephavenFacts *now, DeephavenNote *note) {
        if (!now->answered)
                note->outdated_known = false;

        FOREACH_ITEM (process, now, processes) {
                if (process->running && !process->dated)
                        note->outdated_known = false;
                if (process->running && process->outdated)
                        note->outdated[note->n_outdated++] = (ProcessNote){ .host = now->host, .name = process->name };
        }
}

static bool configuration_server_is_down(const DeephavenFacts *now, size_t n) {
        bool listed = false;

        for (size_t i = 0; i < n; i++)
                FOREACH_ITEM (process, now + i, processes) {
                        if (process_rank(process->name) != RANK_CONFIGURATION)
                                continue;
                        if (process->running)
                                return false;
                        listed = true;
                }
        return listed;
}

static const char *find_state(const DeephavenFacts *before, size_t n, const DeephavenNote *note) {
        FOREACH_ITEM (process, note, missing)
                if (!process->unknown)
                        return DEEPHAVEN_STOPPED;
        if (note->n_missing > 0)
                return DEEPHAVEN_UNKNOWN;

        for (size_t i = 0; i < n; i++)
                if (before[i].answered)
                        return DEEPHAVEN_AS_BEFORE;
        return DEEPHAVEN_UNKNOWN;
}

int processes_compare(const DeephavenFacts *before, const DeephavenFacts *now, size_t n, Pool **pool,
                      DeephavenNote *ret) {
        size_t n_before = 0, n_now = 0;
        int r;

        assert(ret);

        for (size_t i = 0; i < n; i++) {
                n_before += before[i].n_processes;
                n_now += now[i].n_processes;
        }

        *ret = (DeephavenNote){
                .missing = pool_calloc(pool, n_before, sizeof(ProcessNote)),
                .unchecked = pool_calloc(pool, n, sizeof(ProcessNote)),
                .outdated = pool_calloc(pool, n_now, sizeof(ProcessNote)),
                .outdated_known = n > 0,
        };
        if (!ret->missing || !ret->unchecked || !ret->outdated)
                return -ENOMEM;

        for (ProcessRank rank = 0; rank < _RANK_END; rank++)
                for (size_t i = 0; i < n; i++) {
                        r = list_missing(before + i, now + i, rank, pool, ret);
                        if (r < 0)
                                return r;
                }

        for (size_t i = 0; i < n; i++) {
                r = list_unchecked(before + i, pool, ret);
                if (r < 0)
                        return r;

                list_outdated(now + i, ret);
        }

        ret->configuration_server_down = configuration_server_is_down(now, n);
        ret->state = find_state(before, n, ret);
        return 0;
}

bool versions_are_as_before(const DeephavenFacts *before, const DeephavenFacts *now, size_t n, char **ret_why) {
        for (size_t i = 0; i < n; i++) {
                if (before[i].outside || (!before[i].silent && !before[i].version))
                        continue;

                if (before[i].silent || now[i].silent) {
                        *ret_why = format("it is unknown whether the installer has changed " DH_LATEST " on %s",
                                          before[i].host);
                        return false;
                }
                if (!streq(before[i].version, now[i].version)) {
                        *ret_why = format("the installer has changed " DH_LATEST " on %s", before[i].host);
                        return false;
                }
        }
        return true;
}
