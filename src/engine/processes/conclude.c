/* SPDX-License-Identifier: LGPL-2.1-or-later */

#include "conclude.h"

#include "ask.h"
#include "compare.h"
#include "engine/aftermath.h"
#include "engine/notes.h"
#include "inspect/installation.h"
#include "may-start.h"
#include "restarts.h"
#include "systemd/host-state.h"

#define SECOND_LOOK (20 * USEC_PER_SEC)

typedef struct Conclusion {
        Work *work;
        ProcessHosts hosts;
        Comparison answers;  /* those of `hosts`, and the noted ones in the same order */
        uint64_t deadline;   /* CLOCK_BOOTTIME: of all waiting */
        uint64_t ended_usec; /* CLOCK_REALTIME: when the waiting has ended */
        bool were_stopped;
        char *not_started;
        ProcessNote *told; /* the services that the job has set out to put back */
        size_t n_told;
        RestartReport restarts;
} Conclusion;

static void conclusion_done(Conclusion *c) {
        process_hosts_done(&c->hosts);
        free(c->not_started);
        restart_report_done(&c->restarts);
}

static bool monit_has_answered(const Conclusion *c) {
        for (size_t i = 0; i < c->hosts.n; i++)
                if (c->answers.before[i].answered)
                        return true;
        return false;
}

/* ---- asking ---- */

static int open_conclusion(Work *w, Conclusion *c) {
        _cleanup_(installer_run_done) InstallerRun run = {};
        int r;

        r = process_hosts_open_noted(w, &c->hosts);
        c->work = w;
        c->answers = (Comparison){ NOTES(w, engine_notes).deephaven_before, c->hosts.facts, c->hosts.n,
                                   job_has_run_installer(w) };
        c->answers.is_installed = c->answers.installer_ran && !installation_is_unfinished(&run);
        c->deadline = now_boot() + PROCESSES_LIMIT;
        return r;
}

/* A lost host costs a timeout, which only its services are worth. Only the installer brings new services. */
static int ask_first_time(Conclusion *c) {
        for (size_t i = 0; i < c->hosts.n; i++) {
                const DeephavenFacts *before = c->answers.before + i;
                const Host *h = work_find_host(c->work, before->host);
                ProcessHost *host = c->hosts.items + i;

                host->by_login = before->by_login && c->work->plan->run_on_node;
                host->admin = before->admin;
                host->wanted = c->answers.installer_ran || (monit_has_answered(c) && !before->silent);
                if (h && host_is_lost(h))
                        host->wanted = processes_are_alive(before);
        }
        return process_hosts_ask(&c->hosts);
}

/* Starting the services is part of the rollback that a cancellation asks for, so a cancellation does not cut it
 * short. */
static bool must_stop_waiting(const Conclusion *c) {
        if (c->told)
                return work_is_interrupted(c->work);
        return work_is_stopped(c->work);
}

/* Returns 0 if the worker was told to end. */
static int pause_for(const Conclusion *c, uint64_t usec) {
        for (uint64_t end = now_boot() + usec; now_boot() < end; sleep(1)) {
                if (host_goes_down())
                        return -ESHUTDOWN;
                if (must_stop_waiting(c))
                        return 0;
        }
        return 1;
}

/* Selects the hosts that are worth asking again, and returns for how long. */
static uint64_t choose_awaited(Conclusion *c, ProcessRank up_to) {
        uint64_t longest = 0;

        for (size_t i = 0; i < c->hosts.n; i++) {
                uint64_t patience = processes_patience(&c->answers, i, up_to);

                c->hosts.items[i].wanted = patience > 0;
                if (patience > longest)
                        longest = patience;
        }

        /* No other process comes up without it. */
        if (longest > PROCESSES_GRACE && configuration_server_was_stopped(&c->answers))
                return PROCESSES_GRACE;
        return longest;
}

/* The questions become rarer as time goes by, since each may cost a login. */
static int await_processes(Conclusion *c, ProcessRank up_to) {
        uint64_t since = now_boot();

        for (unsigned best = 0;;) {
                uint64_t patience = choose_awaited(c, up_to);
                int r;

                if (processes_progress(&c->answers) > best) {
                        best = processes_progress(&c->answers);
                        since = now_boot();
                }
                if (now_boot() >= since + patience || now_boot() >= c->deadline)
                        return 0;

                work_progress(c->work, "waiting for Deephaven's processes");
                r = pause_for(c, USEC_PER_SEC + (now_boot() - since) / 10);
                if (r <= 0)
                        return r;

                r = process_hosts_ask(&c->hosts);
                if (r < 0)
                        return r;
        }
}

static int look_again(Conclusion *c) {
        DeephavenFacts *first = pool_calloc(&c->hosts.pool, c->hosts.n, sizeof(DeephavenFacts));
        int r;

        work_progress(c->work, "checking that Deephaven's processes keep running");
        r = first ? pause_for(c, SECOND_LOOK) : -ENOMEM;
        if (r <= 0)
                return r;

        for (size_t i = 0; i < c->hosts.n; i++) {
                c->hosts.items[i].wanted = c->hosts.facts[i].answered;
                first[i] = c->hosts.facts[i];
                first[i].pool = c->hosts.items[i].wanted ? TAKE_PTR(c->hosts.facts[i].pool) : NULL;
        }
        r = process_hosts_ask(&c->hosts);

        for (size_t i = 0; i < c->hosts.n; i++) {
                processes_compare_looks(first + i, c->hosts.facts + i);
                deephaven_facts_done(first + i);
        }
        return r;
}

/* ---- putting back ---- */

static int choose_on_host(Conclusion *c, size_t index, ProcessRank rank) {
        const DeephavenFacts *before = c->answers.before + index, *now = c->hosts.facts + index;
        const char *obstacle = processes_obstacle(before, now);
        _cleanup_strv_ char **names = NULL, **monitored = NULL;
        ProcessHost *host = c->hosts.items + index;
        _cleanup_free_ char *list = NULL;
        bool all = false;

        host->wanted = false;
        if (obstacle && !c->not_started && (processes_are_alive(before) || (before->error && now->answered)))
                c->not_started = format("of %s: %s", host->address, obstacle);
        if (obstacle || host->start.all)
                return 0;

        FOREACH_ITEM (process, before, processes) {
                PutBack action = process_put_back(process, now);

                if (process_rank(process->name) != rank || (!action && !now->monit_down))
                        continue;

                all = now->monit_down;
                if (strv_append(action == PUT_BACK_MONITOR ? &monitored : &names, process->name) < 0)
                        return -ENOMEM;
                if (!process->unreported)
                        c->told[c->n_told++] = (ProcessNote){ .host = before->host, .name = process->name };
                if (!c->not_started && !process->active && process_is_alive(process))
                        c->not_started = format("monit may have %s in passive mode", process->name);
        }

        host->wanted = names || monitored;
        host->start = (StartProcessesRequest){ .all = all,
                                               .names = pool_texts(&c->hosts.pool, names),
                                               .monitored = pool_texts(&c->hosts.pool, monitored) };
        list = all ? strdup("monit and all of Deephaven's processes") : strv_join(names, ", ");
        if (names)
                work_event(c->work, EVENT_PROCESSES_STARTED, LOG_NOTICE, work_find_host(c->work, host->address),
                           "Starting %s on %s, to restore the state from before the installer", list ?: "?",
                           host->address);
        return 0;
}

static int put_back_rank(Conclusion *c, ProcessRank rank) {
        int r;

        for (size_t i = 0; i < c->hosts.n; i++) {
                r = choose_on_host(c, i, rank);
                if (r < 0)
                        return r;
        }

        r = process_hosts_start(&c->hosts);
        if (r < 0)
                return r;

        r = process_hosts_ask(&c->hosts);
        if (r < 0)
                return r;

        return await_processes(c, rank);
}

static bool may_put_back(Conclusion *c, TxnState state) {
        Work *w = c->work;
        StartFacts facts;

        if (!c->answers.installer_ran)
                return false;
        if (!w->plan->gather_start_facts) {
                c->not_started = strdup("only a job that also adds the nodes starts services");
                return false;
        }
        if (job_aftermath(w).installer_ran) {
                c->not_started = strdup("the installer has finished, and is expected to start them");
                return false;
        }

        w->plan->gather_start_facts(w, state, &facts);
        return processes_may_start(&facts, &c->answers, &c->not_started);
}

static int put_back(Conclusion *c) {
        int r;

        c->told = pool_calloc(&c->hosts.pool, c->hosts.n * PROCESSES_MAX, sizeof(ProcessNote));
        if (!c->told)
                return -ENOMEM;

        for (ProcessRank rank = 0; rank < _RANK_END && !must_stop_waiting(c); rank++) {
                r = put_back_rank(c, rank);
                if (r < 0)
                        return r;
        }
        return 0;
}

/* ---- the result ---- */

static void list_started(Conclusion *c, DeephavenNote *note) {
        note->started = pool_calloc(&c->hosts.pool, c->n_told, sizeof(ProcessNote));

        for (size_t i = 0; note->started && i < c->hosts.n; i++)
                FOREACH_ITEM (told, c, told) {
                        const DeephavenProcess *now = deephaven_find_process(c->hosts.facts + i, told->name);

                        if (told->host == c->answers.before[i].host && now && now->running)
                                note->started[note->n_started++] = *told;
                }
}

/* Nobody sees when the installer stops Deephaven, so the downtime counts from its start. */
static void add_outcome(const Conclusion *c, DeephavenNote *note) {
        uint64_t began = NOTES(c->work, job_notes).installer_began_usec;
        bool is_over = true;

        FOREACH_ITEM (process, note, down) {
                is_over = is_over && streq(process->condition, SERVICE_AS_BEFORE);
                if (streq(process->condition, SERVICE_STOPPED) || process->unknown)
                        note->not_started = c->not_started;
        }

        if (c->ended_usec == 0 || note->running + note->n_missing == 0 || (!c->were_stopped && note->n_unasked > 0))
                return;

        note->downtime.from_usec = began;
        if (began > 0 && (is_over || !c->were_stopped))
                note->downtime.until_usec = c->were_stopped ? c->ended_usec : began;
}

/* "dhetcd rollback" replaces the job's note, but cannot undo what the installer did. */
static void keep_installer_effects(const Work *w, DeephavenNote *note) {
        const DeephavenNote *earlier = NOTES(w, job_notes).deephaven;

        if (!earlier || !txn_is_reverted(w->transaction))
                return;

        note->downtime = earlier->downtime;
        note->upgrade = earlier->upgrade;

        /* Somebody has started the services since the job. The current time is an upper bound. */
        if (note->downtime.from_usec > 0 && note->downtime.until_usec == 0 && note->n_down == 0)
                note->downtime.until_usec = now_real();
}

static bool is_noted(const Work *w, const DeephavenNote *note) {
        const DeephavenNote *noted = NOTES(w, job_notes).deephaven;
        _cleanup_json_ json_t *old = noted ? record_write(deephaven_note_type(), noted) : NULL,
                              *new = record_write(deephaven_note_type(), note);

        return json_equal(old, new);
}

static int note_conclusion(Conclusion *c, bool is_final) {
        Work *w = c->work;
        DeephavenNote note;
        int r;

        r = processes_compare(&c->answers, &c->hosts.pool, &note);
        if (r < 0)
                return r;

        note.needs_restart = c->restarts.urgent;
        note.n_needs_restart = c->restarts.n_urgent;
        list_started(c, &note);
        add_outcome(c, &note);
        keep_installer_effects(w, &note);
        if (is_noted(w, &note)) /* a stuck job ends again with each retry */
                return 0;

        for (const ProcessNote *p = note.down; is_final && p < note.down + note.n_down; p++)
                work_event(w, EVENT_PROCESS_MISSING, streq(p->condition, SERVICE_AS_BEFORE) ? LOG_INFO : LOG_WARNING,
                           work_find_host(w, p->host), "%s on %s is not confirmed to be running (%s)", p->name, p->host,
                           p->status ?: "?");
        if (is_final && note.n_unasked > 0)
                work_event(w, EVENT_PROCESS_MISSING, LOG_WARNING, NULL,
                           "After the installer ran, the state of Deephaven could not be checked on every node");
        return NOTE(w, job_notes, deephaven, &note, NULL);
}

static int look_and_start(Conclusion *c, TxnState state) {
        bool may_start;
        int r;

        r = ask_first_time(c);
        if (r < 0)
                return r;

        /* A stuck job waits for nothing, but its summary explains why the services stay down. */
        may_start = may_put_back(c, state);
        if (state == TXN_STUCK)
                return 0;

        c->were_stopped = processes_have_changed(&c->answers);
        if (may_start)
                r = put_back(c);
        else
                r = await_processes(c, RANK_OTHERS);
        if (r < 0 || !c->answers.installer_ran)
                return r;

        c->ended_usec = now_real();
        for (size_t i = 0; i < c->hosts.n; i++)
                if (processes_are_alive(c->hosts.facts + i) && processes_have_changed(&c->answers))
                        return look_again(c);
        return 0;
}

static void find_restarts(Conclusion *c) {
        int r;

        r = restarts_conclude(c->work, &c->answers, job_has_changed_members(c->work), &c->restarts);
        if (r < 0)
                work_event(c->work, EVENT_REPORT_INCOMPLETE, LOG_WARNING, NULL,
                           "It could not be determined which processes need a restart: %s", strerror(-r));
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

        if (state != TXN_STUCK)
                find_restarts(&c);
        if (!NOTES(w, engine_notes).deephaven_before)
                return 0;

        r = note_conclusion(&c, /* is_final= */ true);
        if (r < 0)
                work_event(w, EVENT_REPORT_INCOMPLETE, LOG_WARNING, NULL,
                           "The state of Deephaven's processes could not be noted: %s", strerror(-r));
        return 0;
}

int processes_note_now(Work *w) {
        _cleanup_(conclusion_done) Conclusion c = {};
        int r;

        r = open_conclusion(w, &c);
        if (r < 0)
                return r;

        r = ask_first_time(&c);
        if (r < 0)
                return r;

        return note_conclusion(&c, /* is_final= */ false);
}
