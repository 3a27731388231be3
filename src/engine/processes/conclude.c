/* SPDX-License-Identifier: LGPL-2.1-or-later */

#include "conclude.h"

#include "ask.h"
#include "basic/error.h"
#include "compare.h"
#include "engine/notes.h"
#include "systemd/host-state.h"

#define ASK_INTERVAL USEC_PER_SEC
#define LAST_WAIT_MIN (30 * USEC_PER_SEC) /* for the processes that were started last */

typedef struct Missed {
        size_t host;
        const DeephavenProcess *before;
} Missed;

typedef struct Conclusion {
        Work *work;
        const DeephavenFacts *before; /* in the order of `hosts` */
        ProcessHosts hosts;
        uint64_t deadline; /* CLOCK_BOOTTIME: of all waiting */
        Pool *pool;
        Missed *missed; /* the processes that the job has set out to start; NULL if it starts none */
        size_t n_missed;
        char *not_started;
} Conclusion;

static void conclusion_done(Conclusion *c) {
        process_hosts_done(&c->hosts);
        pool_free(c->pool);
        free(c->not_started);
}

static bool has_running(const DeephavenFacts *facts) {
        FOREACH_ITEM (process, facts, processes)
                if (process->running)
                        return true;
        return false;
}

static bool monit_has_answered(const Conclusion *c) {
        for (size_t i = 0; i < c->hosts.n; i++)
                if (c->before[i].answered)
                        return true;
        return false;
}

static bool a_process_is_missing(const Conclusion *c) {
        for (size_t i = 0; i < c->hosts.n; i++)
                FOREACH_ITEM (process, c->before + i, processes)
                        if (process_is_missing(process, c->hosts.facts + i))
                                return true;
        return false;
}

/* ---- asking ---- */

static int open_conclusion(Work *w, Conclusion *c) {
        const EngineNotes notes = NOTES(w, engine_notes);
        _cleanup_strv_ char **addresses = NULL;

        FOREACH_ITEM (host, &notes, deephaven_before)
                if (strv_append(&addresses, host->host ?: "?") < 0)
                        return -ENOMEM;

        c->work = w;
        c->before = notes.deephaven_before;
        c->deadline = now_boot() + PROCESSES_TIMEOUT;
        return process_hosts_open(w, addresses, &c->hosts);
}

/* A lost host costs a timeout, which only its processes are worth. */
static int ask_first_time(Conclusion *c) {
        for (size_t i = 0; i < c->hosts.n; i++) {
                const Host *h = work_find_host(c->work, c->before[i].host);

                c->hosts.items[i].wanted = monit_has_answered(c) && !c->before[i].silent &&
                                           address_check(c->hosts.items[i].address) >= 0 &&
                                           (!h || !host_is_lost(h) || has_running(c->before + i));
        }
        return process_hosts_ask(&c->hosts);
}

/* Selects the hosts that are worth asking again, and returns for how long. */
static uint64_t choose_awaited(Conclusion *c, ProcessRank up_to) {
        uint64_t longest = 0;

        for (size_t i = 0; i < c->hosts.n; i++) {
                uint64_t patience = processes_patience(c->before + i, c->hosts.facts + i, up_to);

                c->hosts.items[i].wanted = patience > 0;
                if (patience > longest)
                        longest = patience;
        }

        /* No other process comes up without it. */
        if (longest > PROCESSES_GRACE && configuration_server_was_stopped(c->before, c->hosts.facts, c->hosts.n))
                return PROCESSES_GRACE;
        return longest;
}

/* A short patience counts from the last time at which monit was starting a process. */
static int await_processes(Conclusion *c, ProcessRank up_to) {
        uint64_t since = now_boot();

        for (;;) {
                uint64_t patience = choose_awaited(c, up_to);
                int r;

                if (patience == PROCESSES_TIMEOUT)
                        since = now_boot();
                if (now_boot() >= since + patience || now_boot() >= c->deadline || work_is_stopped(c->work))
                        return 0;

                work_progress(c->work, "waiting for Deephaven's processes");
                r = work_sleep(c->work, ASK_INTERVAL);
                if (r < 0)
                        return r;

                r = process_hosts_ask(&c->hosts);
                if (r < 0)
                        return r;
        }
}

/* ---- starting ---- */

/* monit itself starts a process that it monitors, as after a boot of that host. */
static bool needs_start(const DeephavenProcess *before, const DeephavenFacts *now) {
        const DeephavenProcess *present = deephaven_find_process(now, before->name);

        if (!process_is_missing(before, now))
                return false;
        return !now->answered || (present && present->stopped);
}

static bool all_were_running(const DeephavenFacts *before) {
        FOREACH_ITEM (process, before, processes)
                if (!process->running)
                        return false;
        return true;
}

/* A stopped monit comes back with every process, also one that a person had stopped. */
static int choose_to_start(Conclusion *c, size_t index, ProcessRank rank) {
        const DeephavenFacts *before = c->before + index, *now = c->hosts.facts + index;
        ProcessHost *host = c->hosts.items + index;
        _cleanup_strv_ char **names = NULL;
        _cleanup_free_ char *list = NULL;

        host->wanted = false;
        if (!now->answered && (!now->monit_down || host->start.all || !all_were_running(before)))
                return 0;

        FOREACH_ITEM (process, before, processes) {
                if (process_rank(process->name) != rank || !needs_start(process, now))
                        continue;
                if (strv_append(&names, process->name) < 0)
                        return -ENOMEM;
        }
        if (!names)
                return 0;

        list = now->answered ? strv_join(names, ", ") : strdup("monit and all of Deephaven's processes");
        host->start = (StartProcessesRequest){ .all = !now->answered };
        host->start.names = pool_take_strv(&c->pool, TAKE_PTR(names));
        if (!list || !host->start.names)
                return -ENOMEM;

        host->wanted = true;
        work_event(c->work, EVENT_PROCESSES_STARTED, LOG_NOTICE, work_find_host(c->work, host->address),
                   "Starting %s on %s, which ran before the installer", list, host->address);
        return 0;
}

static int start_rank(Conclusion *c, ProcessRank rank) {
        int r;

        for (size_t i = 0; i < c->hosts.n; i++) {
                r = choose_to_start(c, i, rank);
                if (r < 0)
                        return r;
        }

        r = process_hosts_start(&c->hosts);
        if (r < 0)
                return r;

        r = process_hosts_ask(&c->hosts);
        if (r < 0)
                return r;

        if (rank == RANK_OTHERS && c->deadline < now_boot() + LAST_WAIT_MIN)
                c->deadline = now_boot() + LAST_WAIT_MIN;
        return await_processes(c, rank);
}

static int remember_missing(Conclusion *c) {
        c->missed = pool_calloc(&c->pool, c->hosts.n * PROCESSES_MAX, sizeof(Missed));
        if (!c->missed)
                return -ENOMEM;

        for (size_t i = 0; i < c->hosts.n; i++)
                FOREACH_ITEM (process, c->before + i, processes)
                        if (needs_start(process, c->hosts.facts + i))
                                c->missed[c->n_missed++] = (Missed){ .host = i, .before = process };
        return 0;
}

static int start_missing(Conclusion *c, TxnState state) {
        Work *w = c->work;
        int r;

        if (!w->plan->may_start_processes || !w->plan->may_start_processes(w, state, &c->not_started))
                return 0;
        if (!versions_are_as_before(c->before, c->hosts.facts, c->hosts.n, &c->not_started))
                return 0;

        r = remember_missing(c);
        if (r < 0)
                return r;

        c->deadline = now_boot() + PROCESSES_TIMEOUT;
        for (ProcessRank rank = 0; rank < _RANK_END && !work_is_stopped(w); rank++) {
                r = start_rank(c, rank);
                if (r < 0)
                        return r;
        }
        return 0;
}

/* ---- the result ---- */

/* Lists the processes that were missing at first, and have begun since. */
static int list_started(Conclusion *c, DeephavenNote *note) {
        note->started = pool_calloc(&c->pool, c->n_missed, sizeof(ProcessNote));
        if (!note->started)
                return -ENOMEM;

        FOREACH_ITEM (missed, c, missed) {
                const DeephavenProcess *now =
                        deephaven_find_process(c->hosts.facts + missed->host, missed->before->name);

                if (now && now->running && (now->pid == 0 || now->pid != missed->before->pid))
                        note->started[note->n_started++] =
                                (ProcessNote){ .host = c->before[missed->host].host, .name = now->name };
        }
        return 0;
}

static bool is_noted(const Work *w, const DeephavenNote *note) {
        const DeephavenNote *noted = NOTES(w, job_notes).deephaven;
        _cleanup_json_ json_t *old = noted ? record_write(deephaven_note_type(), noted) : NULL,
                              *new = record_write(deephaven_note_type(), note);

        return json_equal(old, new);
}

static int note_conclusion(Conclusion *c) {
        Work *w = c->work;
        DeephavenNote note;
        int r;

        r = processes_compare(c->before, c->hosts.facts, c->hosts.n, &c->pool, &note);
        if (r < 0)
                return r;

        r = list_started(c, &note);
        if (r < 0)
                return r;

        note.not_started = note.n_missing > 0 ? c->not_started : NULL;
        if (is_noted(w, &note)) /* a stuck job ends again with each retry */
                return 0;

        FOREACH_ITEM (process, &note, missing)
                work_event(w, EVENT_PROCESS_MISSING, LOG_WARNING, work_find_host(w, process->host),
                           "%s on %s ran before the job, and %s: %s", process->name, process->host,
                           process->unknown ? "may not be running" : "is not running", process->status);
        return NOTE(w, job_notes, deephaven, &note, NULL);
}

static int look_and_start(Conclusion *c, TxnState state) {
        int r;

        r = ask_first_time(c);
        if (r < 0 || state == TXN_STUCK || !a_process_is_missing(c))
                return r;

        r = start_missing(c, state);
        if (r < 0 || c->missed)
                return r;

        return await_processes(c, RANK_OTHERS);
}

int processes_conclude(Work *w, TxnState state, Error **reterr) {
        _cleanup_(conclusion_done) Conclusion c = {};
        int r;

        r = open_conclusion(w, &c);
        if (r < 0)
                return 0;

        /* A shutdown stops all processes, and the boot starts those that monit was not told to stop. */
        r = monit_has_answered(&c) && host_goes_down() ? -ESHUTDOWN : look_and_start(&c, state);
        if (r == -ESHUTDOWN && state == TXN_STUCK)
                return 0;
        if (r == -ESHUTDOWN)
                return fail(reterr, r, "this host is shutting down; the job ends after the next boot");

        r = note_conclusion(&c);
        if (r < 0)
                work_event(w, EVENT_REPORT_INCOMPLETE, LOG_WARNING, NULL,
                           "The state of Deephaven's processes could not be noted: %s", strerror(-r));
        return 0;
}
