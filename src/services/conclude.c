/* SPDX-License-Identifier: LGPL-2.1-or-later */

#include "conclude.h"

#include "compare.h"
#include "engine/aftermath.h"
#include "engine/notes.h"
#include "first-job.h"
#include "hands-off.h"
#include "may-act.h"
#include "protocol/job-notes.h"
#include "restarts.h"
#include "site/effects.h"
#include "site/state.h"
#include "start-facts.h"
#include "start.h"
#include "systemd/host-state.h"
#include "unasked.h"
#include "watch.h"

/* ---- the conclusion ---- */

typedef struct Conclusion {
        ServiceWatch watch;
        uint64_t ended_usec; /* CLOCK_REALTIME: when the waiting has ended; 0 if the job has not waited */
        bool were_stopped;
        char *not_started;
        RestartReport restarts;
} Conclusion;

static void conclusion_done(Conclusion *c) {
        service_watch_done(&c->watch);
        free(c->not_started);
        restart_report_done(&c->restarts);
}

/* ---- the result ---- */

/* The list includes what an earlier worker of this job has started. */
static void list_started(ServiceWatch *s, DeephavenNote *note) {
        note->started = pool_calloc(&s->hosts.pool, s->n_handled, sizeof(ProcessNote));
        if (!s->answers.installer_ran)
                return;

        for (size_t i = 0; i < s->hosts.n; i++)
                FOREACH_ITEM (service, s, handled) {
                        const DeephavenProcess *now = deephaven_find_process(s->hosts.facts + i, service->name);

                        if (service->started && streq(service->host, s->answers.before[i].host) && now && now->running)
                                note->started[note->n_started++] = (ProcessNote){ service->host, service->name };
                }
}

static void explain_stopped(const Conclusion *c, DeephavenNote *note) {
        FOREACH_ITEM (process, note, down)
                if (streq(process->condition, SERVICE_STOPPED) || process->unknown)
                        note->not_started = c->not_started;
}

static bool all_services_are_back(const DeephavenNote *note) {
        FOREACH_ITEM (process, note, down)
                if (!streq(process->condition, SERVICE_AS_BEFORE))
                        return false;
        return true;
}

/* Nobody sees when the installer stops Deephaven, so the downtime counts from its start. If the job has started the
 * services earlier, while it was waiting for a host or when it became stuck, the downtime has ended then. */
static void add_downtime(const Conclusion *c, DeephavenNote *note) {
        const JobNotes notes = NOTES(c->watch.work, job_notes);
        const DeephavenNote *earlier = notes.deephaven ?: &(DeephavenNote){};
        bool has_waited = c->ended_usec > 0;

        if (!has_waited && earlier->downtime.from_usec == 0)
                return;
        if (note->running + note->n_missing == 0 || (!c->were_stopped && note->n_unasked > 0))
                return;

        note->downtime.from_usec = notes.installer_began_usec;
        if (note->downtime.from_usec == 0)
                return;

        if (!c->were_stopped)
                note->downtime.until_usec = note->downtime.from_usec;
        else if (all_services_are_back(note)) {
                note->downtime.until_usec = earlier->downtime.until_usec ?: c->ended_usec ?: now_real();
                note->downtime.resumed_usec = earlier->downtime.resumed_usec;
        } else if (streq(note->extent, EXTENT_PART))
                note->downtime.resumed_usec =
                        earlier->downtime.resumed_usec ?: earlier->downtime.until_usec ?: c->watch.resumed_usec;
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
        ServiceWatch *s = &c->watch;
        Work *w = s->work;
        DeephavenNote note;

        processes_compare(&s->answers, &s->hosts.pool, &note);

        processes_add_unasked_servers(w, &s->hosts.pool, &note);

        note.needs_restart = c->restarts.urgent;
        note.n_needs_restart = c->restarts.n_urgent;
        list_started(s, &note);
        explain_stopped(c, &note);
        add_downtime(c, &note);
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

/* ---- starting and waiting ---- */

/* Starts the services if the facts allow that, and otherwise only waits for those that are starting by themselves.
 * After a complete installation, monit gets its time first. `facts` is NULL if this kind of job starts nothing. */
static int start_or_await(Conclusion *c, TxnState state, const ActFacts *facts) {
        ServiceWatch *s = &c->watch;
        bool is_complete = facts && state != TXN_STUCK && installer_effects(s->work).installer_ran;
        bool may_start;
        int r;

        if (is_complete) {
                r = service_watch_await(s, RANK_OTHERS);
                if (r < 0)
                        return r;
        }

        may_start = facts && processes_may_start(facts, &s->answers, &c->not_started);
        installer_state(s->work)->start_refused = facts && !may_start;
        if (may_start)
                r = services_start(s, /* has_waited= */ is_complete, &c->not_started);
        else if (state == TXN_STUCK) /* A stuck job is reported without waiting for the services. */
                return 0;
        else
                r = is_complete ? 0 : service_watch_await(s, RANK_OTHERS);
        if (r < 0)
                return r;

        if (s->answers.installer_ran)
                c->ended_usec = now_real();
        return 0;
}

static int look_and_start(Conclusion *c, TxnState state, bool skip_silent) {
        ServiceWatch *s = &c->watch;
        Work *w = s->work;
        bool starts = s->answers.installer_ran && job_starts_services(w);
        ActFacts facts;
        int r;

        /* This comes first, because it waits for a terminated installer, which may still be stopping services. */
        if (starts) {
                services_heed_stop(w);
                start_facts_gather(w, state, &facts);
                s->notes_running =
                        facts.keeps_version == FACT_YES && facts.installer_ended && !act_find_start_veto(&facts);
        } else if (s->answers.installer_ran)
                c->not_started = xstrdup("only a job that also adds the nodes starts services");

        r = service_watch_ask_first(s, skip_silent);
        if (r < 0)
                return r;

        c->were_stopped = processes_have_changed(&s->answers);
        return start_or_await(c, state, starts ? &facts : NULL);
}

static int confirm_processes(Conclusion *c) {
        ServiceWatch *s = &c->watch;

        if (c->ended_usec == 0 || !processes_have_changed(&s->answers))
                return 0;

        for (size_t i = 0; i < s->hosts.n; i++)
                if (processes_are_alive(s->hosts.facts + i))
                        return service_watch_look_again(s);
        return 0;
}

/* A shutdown stops all processes, and the boot starts those that monit was not told to stop. */
static int settle_services(Conclusion *c, TxnState state) {
        int r;

        if (service_watch_has_baseline(&c->watch) && host_goes_down())
                return -ESHUTDOWN;

        r = look_and_start(c, state, /* skip_silent= */ false);
        if (r < 0)
                return r;

        r = confirm_processes(c);
        if (service_watch_has_baseline(&c->watch) && host_goes_down())
                return -ESHUTDOWN;
        return r;
}

static void find_restarts(Conclusion *c) {
        Work *w = c->watch.work;
        int r;

        r = restarts_conclude(w, &c->watch.answers, job_has_changed_members(w), &c->restarts);
        if (r < 0)
                work_event(w, EVENT_REPORT_INCOMPLETE, LOG_WARNING, NULL,
                           "It could not be determined which processes need a restart: %s", strerror(-r));
}

int processes_conclude(Work *w, TxnState state, Error **reterr) {
        _cleanup_(conclusion_done) Conclusion c = {};
        int r;

        service_watch_open(w, &c.watch);
        r = settle_services(&c, state);
        if (r == -ESHUTDOWN && state == TXN_STUCK)
                return 0;
        if (r == -ESHUTDOWN)
                return fail(reterr, r, "this host is shutting down; the job ends after the next boot");

        if (state != TXN_STUCK)
                find_restarts(&c);
        if (!NOTES(w, install_notes).deephaven_before)
                return 0;

        r = note_conclusion(&c, /* is_final= */ true);
        if (r < 0)
                work_event(w, EVENT_REPORT_INCOMPLETE, LOG_WARNING, NULL,
                           "The state of Deephaven's processes could not be noted: %s", strerror(-r));
        return 0;
}

bool processes_start_early(Work *w) {
        _cleanup_(conclusion_done) Conclusion c = {};

        if (!job_starts_services(w) || !job_has_run_installer(w) || txn_stuck_since(w->transaction) > 0)
                return false;
        if (host_goes_down())
                return false;

        service_watch_open(w, &c.watch);

        /* The rollback is incomplete, so the services are started under the same conditions as for a stuck job. */
        if (look_and_start(&c, TXN_STUCK, /* skip_silent= */ true) >= 0 && c.ended_usec > 0)
                (void) (note_conclusion(&c, /* is_final= */ false) < 0);
        return true;
}

int processes_renew_baseline(Work *w, Error **reterr) {
        _cleanup_(service_watch_done) ServiceWatch s = {};
        _cleanup_free_ DeephavenFacts *baseline = NULL;
        int r;

        service_watch_open(w, &s);
        r = service_watch_ask_first(&s, /* skip_silent= */ false);
        if (r < 0)
                return r;

        baseline = xcalloc(s.hosts.n + 1, sizeof(DeephavenFacts));
        for (size_t i = 0; i < s.hosts.n; i++) {
                DeephavenFacts *now = s.hosts.facts + i;

                processes_update(s.answers.before + i, now);
                first_job_inherit_services(w, now);
                baseline[i] = now->answered || now->monit_down ? *now : s.answers.before[i];
        }
        return NOTE_LIST(w, install_notes, deephaven_before, baseline, s.hosts.n, reterr);
}

int processes_note_now(Work *w) {
        _cleanup_(conclusion_done) Conclusion c = {};
        int r;

        service_watch_open(w, &c.watch);
        r = service_watch_ask_first(&c.watch, /* skip_silent= */ false);
        if (r < 0)
                return r;

        return note_conclusion(&c, /* is_final= */ false);
}
