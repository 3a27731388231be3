/* SPDX-License-Identifier: LGPL-2.1-or-later */

#include "start.h"

#include "hands-off.h"
#include "site/state.h"
#include "systemd/host-state.h"

#define SILENT_HOST_INTERVAL (3 * USEC_PER_SEC)

typedef struct Starter {
        ServiceWatch *watch;
        HandledService *chosen; /* the services that monit is told about next */
        size_t n_chosen;
        bool has_seen_configuration_server; /* monit was running or starting it after the job's first order */
        char *why_not;                      /* the first reason for leaving a service stopped */
} Starter;

static void starter_done(Starter *x) {
        free(x->chosen);
        free(x->why_not);
}

/* ---- choosing ---- */

static bool host_has_handled_service(const ServiceWatch *s, const char *host) {
        FOREACH_ITEM (service, s, handled)
                if (streq(service->host, host))
                        return true;
        return false;
}

static const char *find_host_obstacle(const ServiceWatch *s, size_t index) {
        const DeephavenFacts *before = s->answers.before + index, *now = s->hosts.facts + index;

        if (now->monit_down && host_has_handled_service(s, before->host))
                return "monit there was already started once, and either that has failed or a person has stopped it";
        return processes_obstacle(before, now);
}

static bool host_has_rank(const DeephavenFacts *facts, ProcessRank rank) {
        FOREACH_ITEM (process, facts, processes)
                if (process_rank(process->name) == rank)
                        return true;
        return false;
}

/* A stopped monit can only be started together with all of its services. */
static void choose_whole_host(Starter *x, size_t index, ProcessRank rank) {
        const DeephavenFacts *before = x->watch->answers.before + index;
        ProcessHost *host = x->watch->hosts.items + index;

        if (!host_has_rank(before, rank))
                return;

        FOREACH_ITEM (process, before, processes)
                x->chosen[x->n_chosen++] = (HandledService){ before->host, process->name, !process->unreported };
        host->start.all = host->wanted = true;
}

static void choose_services(Starter *x, size_t index, ProcessRank rank) {
        ServiceWatch *s = x->watch;
        const DeephavenFacts *before = s->answers.before + index, *now = s->hosts.facts + index;
        _cleanup_strv_ char **names = NULL, **monitored = NULL;
        ProcessHost *host = s->hosts.items + index;

        FOREACH_ITEM (process, before, processes) {
                PutBack action = process_put_back(process, now);

                if (process_rank(process->name) != rank || action == PUT_BACK_NOTHING)
                        continue;
                if (service_watch_find_handled(s, before->host, process->name)) {
                        x->why_not = x->why_not
                                             ?: format("%s on %s was already started once, and either that has failed "
                                                       "or a person has stopped it",
                                                       process->name, before->host);
                        continue;
                }

                strv_append(action == PUT_BACK_MONITOR ? &monitored : &names, process->name);
                if (action == PUT_BACK_MONITOR && !process->active && process_is_alive(process))
                        x->why_not = x->why_not ?: format("monit may have %s in passive mode", process->name);

                x->chosen[x->n_chosen++] = (HandledService){ before->host, process->name, !process->unreported };
        }

        host->wanted = names || monitored;
        host->start.names = pool_texts(&s->hosts.pool, names);
        host->start.monitored = pool_texts(&s->hosts.pool, monitored);
}

static void choose_on_host(Starter *x, size_t index, ProcessRank rank) {
        ServiceWatch *s = x->watch;
        const DeephavenFacts *before = s->answers.before + index, *now = s->hosts.facts + index;
        const char *obstacle = find_host_obstacle(s, index);
        ProcessHost *host = s->hosts.items + index;

        host->wanted = false;
        host->start = (StartProcessesRequest){};

        if (obstacle) {
                if (processes_are_alive(before) || (before->error && now->answered))
                        x->why_not = x->why_not ?: format("of %s: %s", host->address, obstacle);
                return;
        }

        if (now->monit_down)
                choose_whole_host(x, index, rank);
        else
                choose_services(x, index, rank);
}

/* ---- starting ---- */

static bool configuration_server_is_monitored(const Comparison *c) {
        for (size_t i = 0; i < c->n; i++)
                FOREACH_ITEM (process, c->now + i, processes)
                        if (process_rank(process->name) == RANK_CONFIGURATION && !process->stopped)
                                return true;
        return false;
}

/* A person who stops the configuration server wants all of Deephaven down. */
static void watch_configuration_server(Starter *x) {
        const ServiceWatch *s = x->watch;

        if (configuration_server_is_monitored(&s->answers))
                x->has_seen_configuration_server = s->has_started;
        else if (x->has_seen_configuration_server && configuration_server_was_stopped(&s->answers))
                services_forbid_start(s->work, "somebody has stopped the configuration server again");
}

/* Returns 1 if monit was told to start something, and 0 if not. */
static int start_rank(Starter *x, ProcessRank rank) {
        ServiceWatch *s = x->watch;
        int r;

        x->n_chosen = 0;
        for (size_t i = 0; i < s->hosts.n; i++)
                choose_on_host(x, i, rank);
        if (x->n_chosen == 0)
                return 0;

        /* A service is started only after it has been recorded in the job log. A failed write would leave Deephaven
         * down, so it is tried twice. */
        r = service_watch_note_handled(s, x->chosen, x->n_chosen);
        if (r < 0)
                r = service_watch_note_handled(s, x->chosen, x->n_chosen);
        if (r < 0) {
                x->why_not = x->why_not ?: format("the job log cannot be written: %s", strerror(-r));
                return 0;
        }

        s->has_started = true;
        process_hosts_start(&s->hosts);

        r = service_watch_ask(s);
        if (r < 0)
                return r;

        watch_configuration_server(x);
        return 1;
}

static bool person_has_taken_charge(Starter *x) {
        Work *w = x->watch->work;
        const char *reason;

        watch_configuration_server(x);
        services_heed_stop(w);
        reason = services_start_is_forbidden(w);
        if (!reason)
                return false;

        x->why_not = x->why_not ?: xstrdup(reason);
        return true;
}

/* Each group of services in the start order is checked again after a wait, because monit may have started to answer on
 * a host that has just booted. */
static int start_in_order(Starter *x, bool has_waited) {
        free(TAKE_PTR(x->why_not));

        for (ProcessRank rank = 0; rank < _RANK_END; rank++)
                for (bool is_first_look = true;; is_first_look = false) {
                        int r;

                        if (person_has_taken_charge(x))
                                return 0;
                        if (work_is_interrupted(x->watch->work))
                                return host_goes_down() ? -ESHUTDOWN : 0;

                        r = start_rank(x, rank);
                        if (r < 0)
                                return r;
                        if (r == 0 && (has_waited || !is_first_look))
                                break;

                        has_waited = false;
                        r = service_watch_await(x->watch, rank);
                        if (r < 0)
                                return r;
                }
        return 0;
}

/* ---- hosts that did not answer ---- */

/* Selects the unreachable hosts that are queried again. A host that the job has already waited for in one of its steps
 * is not waited for a second time. */
static size_t choose_silent_hosts(ServiceWatch *s) {
        size_t n = 0;

        for (size_t i = 0; i < s->hosts.n; i++) {
                const Host *h = work_find_host(s->work, s->hosts.items[i].address);

                s->hosts.items[i].wanted = s->hosts.facts[i].silent && processes_are_alive(s->answers.before + i) &&
                                           (!h || h->reach == REACH_ANSWERS);
                n += s->hosts.items[i].wanted;
        }
        return n;
}

static int start_on_late_hosts(Starter *x) {
        uint64_t end = now_boot() + FAULT_PATIENCE;
        ServiceWatch *s = x->watch;

        for (size_t silent; (silent = choose_silent_hosts(s)) > 0 && now_boot() < end;) {
                int r;

                work_progress(s->work, "waiting for the hosts that have not answered");
                r = service_watch_pause(s, SILENT_HOST_INTERVAL);
                if (r <= 0)
                        return r;

                r = service_watch_ask(s);
                if (r < 0)
                        return r;
                if (choose_silent_hosts(s) == silent)
                        continue;

                r = start_in_order(x, /* has_waited= */ false);
                if (r < 0)
                        return r;
        }
        return 0;
}

int services_start(ServiceWatch *s, bool has_waited, char **ret_why) {
        _cleanup_(starter_done) Starter x = { .watch = s };
        int r;

        x.chosen = xcalloc(service_watch_count(s) + 1, sizeof(HandledService));

        r = start_in_order(&x, has_waited);
        if (r < 0)
                return r;

        r = start_on_late_hosts(&x);
        *ret_why = TAKE_PTR(x.why_not);
        return r;
}
