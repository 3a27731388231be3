/* SPDX-License-Identifier: LGPL-2.1-or-later */
#pragma once

/* Follows Deephaven's services after a job's steps: asks the hosts, and waits for services that are starting. */

#include "ask.h"
#include "compare.h"
#include "engine/notes.h"
#include "site/state.h"

typedef struct ServiceWatch {
        Work *work;
        ProcessHosts hosts;
        Comparison answers;    /* the last ones of `hosts`, and those from before the job in the same order */
        uint64_t deadline;     /* CLOCK_BOOTTIME: of all waiting */
        uint64_t resumed_usec; /* CLOCK_REALTIME: since when deephaven_is_mostly_up() has been true, or 0 */
        bool has_started;      /* the job has told monit to start something; it then waits even if canceled */
        bool notes_running;    /* each answer adds the services that are running to `handled` */

        /* A copy of InstallNotes.handled_services. */
        const HandledService *handled;
        size_t n_handled;
} ServiceWatch;

void service_watch_open(Work *w, ServiceWatch *ret);
void service_watch_done(ServiceWatch *s);

/* Returns whether monit has answered on any host before the job. */
bool service_watch_has_baseline(const ServiceWatch *s);

/* Returns how many services monit has listed on all hosts before the job. */
size_t service_watch_count(const ServiceWatch *s);

/* Asks all hosts that matter. With `skip_silent`, it leaves out those that have just failed to answer the job. */
int service_watch_ask_first(ServiceWatch *s, bool skip_silent) _must_check_;

/* Asks the hosts that are marked as wanted. */
int service_watch_ask(ServiceWatch *s) _must_check_;

/* Sleeps. Returns 0 if the worker was told to end, -ESHUTDOWN if the host is shutting down, and otherwise 1. */
int service_watch_pause(const ServiceWatch *s, uint64_t usec) _must_check_;

/* Waits a bounded time for the wanted services up to that rank. */
int service_watch_await(ServiceWatch *s, ProcessRank up_to) _must_check_;

/* Asks again after a pause, in order to notice processes that exit soon after their start. */
int service_watch_look_again(ServiceWatch *s) _must_check_;

/* Returns the service's entry in the job log, or NULL. */
const HandledService *service_watch_find_handled(const ServiceWatch *s, const char *host, const char *name);

/* Adds entries to the job log. */
int service_watch_note_handled(ServiceWatch *s, const HandledService *services, size_t n) _must_check_;
