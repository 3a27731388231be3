/* SPDX-License-Identifier: LGPL-2.1-or-later */

#include "watch.h"

#include "basic/config-values.h"
#include "inspect/installation.h"
#include "site/effects.h"
#include "site/state.h"
#include "systemd/host-state.h"

#define SECOND_LOOK_SECONDS 20

static void load_handled(ServiceWatch *s) {
        const InstallNotes notes = NOTES(s->work, install_notes);

        s->handled = notes.handled_services;
        s->n_handled = notes.n_handled_services;
}

void service_watch_open(Work *w, ServiceWatch *ret) {
        _cleanup_(installer_run_done) InstallerRun run = {};

        ret->work = w;
        process_hosts_open_noted(w, &ret->hosts);

        ret->answers = (Comparison){ NOTES(w, install_notes).deephaven_before, ret->hosts.facts, ret->hosts.n,
                                     job_has_run_installer(w) };
        ret->answers.is_installed = ret->answers.installer_ran && !installation_is_unfinished(&run);
        for (size_t i = 0; i < ret->hosts.n; i++)
                if (address_is_local(ret->hosts.items[i].address) > 0)
                        ret->answers.own_host = i;

        ret->deadline = now_boot() + PROCESSES_LIMIT;
        load_handled(ret);
}

void service_watch_done(ServiceWatch *s) {
        process_hosts_done(&s->hosts);
}

bool service_watch_has_baseline(const ServiceWatch *s) {
        for (size_t i = 0; i < s->hosts.n; i++)
                if (s->answers.before[i].answered)
                        return true;
        return false;
}

size_t service_watch_count(const ServiceWatch *s) {
        size_t n = 0;

        for (size_t i = 0; i < s->hosts.n; i++)
                n += s->answers.before[i].n_processes;
        return n;
}

/* ---- services that the job leaves alone from now on ---- */

const HandledService *service_watch_find_handled(const ServiceWatch *s, const char *host, const char *name) {
        FOREACH_ITEM (service, s, handled)
                if (streq(service->host, host) && streq(service->name, name))
                        return service;
        return NULL;
}

int service_watch_note_handled(ServiceWatch *s, const HandledService *services, size_t n) {
        const InstallNotes addition = { .handled_services = services, .n_handled_services = n };
        int r;

        if (n == 0)
                return 0;

        r = notes_append(s->work, install_notes_type(), &addition, offsetof(InstallNotes, handled_services),
                         /* error= */ NULL, /* reterr= */ NULL);
        if (r < 0)
                return r;

        load_handled(s);
        return 0;
}

/* A pending start does not count, because monit forgets it when it is reloaded. */
static int note_running_services(ServiceWatch *s) {
        _cleanup_free_ HandledService *running = xcalloc(service_watch_count(s) + 1, sizeof(HandledService));
        size_t n = 0;

        for (size_t i = 0; i < s->hosts.n; i++)
                FOREACH_ITEM (process, s->answers.before + i, processes) {
                        const DeephavenProcess *now = deephaven_find_process(s->hosts.facts + i, process->name);
                        const char *host = s->answers.before[i].host;

                        if (!now || now->stopped || (!now->running && now->pid == 0))
                                continue;
                        if (!service_watch_find_handled(s, host, process->name))
                                running[n++] = (HandledService){ host, process->name };
                }
        return service_watch_note_handled(s, running, n);
}

/* ---- asking ---- */

int service_watch_ask(ServiceWatch *s) {
        int r;

        r = process_hosts_ask(&s->hosts);
        if (r < 0)
                return r;

        if (deephaven_is_mostly_up(&s->answers))
                s->resumed_usec = s->resumed_usec ?: now_real();
        else
                s->resumed_usec = 0;

        /* If the job log cannot be written, the write is tried again after the next query. */
        if (s->notes_running)
                (void) (note_running_services(s) < 0);
        return 0;
}

/* Querying a lost host costs a timeout. A host that had no services before the job is therefore queried only if the
 * installer has run, and may have added some. */
int service_watch_ask_first(ServiceWatch *s, bool skip_silent) {
        for (size_t i = 0; i < s->hosts.n; i++) {
                const DeephavenFacts *before = s->answers.before + i;
                const Host *h = work_find_host(s->work, before->host);
                ProcessHost *host = s->hosts.items + i;

                host->by_login = before->by_login && job_has_login(s->work);
                host->admin = before->admin;
                host->wanted = s->answers.installer_ran || (service_watch_has_baseline(s) && !before->silent);
                if (h && host_is_lost(h))
                        host->wanted = processes_are_alive(before);
                if (h && h->reach != REACH_ANSWERS && skip_silent)
                        host->wanted = false;
        }
        return service_watch_ask(s);
}

/* ---- waiting ---- */

/* Starting the services is part of the rollback that a cancellation asks for, so a cancellation does not cut it
 * short. */
static bool must_stop_waiting(const ServiceWatch *s) {
        if (s->has_started)
                return work_is_interrupted(s->work);
        return work_is_stopped(s->work);
}

int service_watch_pause(const ServiceWatch *s, uint64_t usec) {
        for (uint64_t end = now_boot() + usec; now_boot() < end; sleep(1)) {
                if (host_goes_down())
                        return -ESHUTDOWN;
                if (must_stop_waiting(s))
                        return 0;
        }
        return 1;
}

/* Selects the hosts that are worth asking again, and returns for how long. */
static uint64_t choose_awaited(ServiceWatch *s, ProcessRank up_to) {
        uint64_t longest = 0;

        for (size_t i = 0; i < s->hosts.n; i++) {
                uint64_t patience = processes_patience(&s->answers, i, up_to);

                s->hosts.items[i].wanted = patience > 0;
                if (patience > longest)
                        longest = patience;
        }

        /* No other process can start while the configuration server is stopped, so a long wait would be useless. */
        if (longest > PROCESSES_GRACE && configuration_server_was_stopped(&s->answers))
                return PROCESSES_GRACE;
        return longest;
}

/* The interval between the queries grows, because each query may need an ssh login. */
int service_watch_await(ServiceWatch *s, ProcessRank up_to) {
        uint64_t since = now_boot();

        for (unsigned best = 0;;) {
                uint64_t patience = choose_awaited(s, up_to);
                int r;

                if (processes_progress(&s->answers) > best) {
                        best = processes_progress(&s->answers);
                        since = now_boot();
                }
                if (now_boot() >= since + patience || now_boot() >= s->deadline)
                        return 0;

                work_progress(s->work, "waiting for Deephaven's processes");
                r = service_watch_pause(s, USEC_PER_SEC + (now_boot() - since) / 10);
                if (r <= 0)
                        return r;

                r = service_watch_ask(s);
                if (r < 0)
                        return r;
        }
}

/* Returns the pause before the second query. The integration tests shorten it with $DHETCD_SECOND_LOOK_SEC. */
static uint64_t second_look_usec(void) {
        const char *text = getenv("DHETCD_SECOND_LOOK_SEC");
        uint64_t seconds;

        if (!text || seconds_from_string(text, 1, SECOND_LOOK_SECONDS, &seconds) < 0)
                return SECOND_LOOK_SECONDS * USEC_PER_SEC;
        return seconds * USEC_PER_SEC;
}

int service_watch_look_again(ServiceWatch *s) {
        DeephavenFacts *first = pool_calloc(&s->hosts.pool, s->hosts.n, sizeof(DeephavenFacts));
        int r;

        work_progress(s->work, "checking that Deephaven's processes keep running");
        r = service_watch_pause(s, second_look_usec());
        if (r <= 0)
                return r;

        for (size_t i = 0; i < s->hosts.n; i++) {
                s->hosts.items[i].wanted = s->hosts.facts[i].answered;
                first[i] = s->hosts.facts[i];
                first[i].pool = s->hosts.items[i].wanted ? TAKE_PTR(s->hosts.facts[i].pool) : NULL;
        }
        r = process_hosts_ask(&s->hosts);

        for (size_t i = 0; i < s->hosts.n; i++) {
                processes_compare_looks(first + i, s->hosts.facts + i);
                deephaven_facts_done(first + i);
        }
        return r;
}
