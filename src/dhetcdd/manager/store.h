/* SPDX-License-Identifier: LGPL-2.1-or-later */
#pragma once

/* Every change of a job goes through here: to disk first, then to whoever watches. A disk that takes no more is
 * reported and does not end the work, since the transaction's own log decides what is true. But how a job ended that
 * was never begun stands nowhere else: it is written again until it is on disk. */

#include <systemd/sd-bus.h>
#include <systemd/sd-event.h>

#include "dhetcdd/job-queue.h"

typedef struct JobStore {
        sd_event *event; /* borrowed, like the bus */
        sd_bus *bus;
        const char *dir;
        JobQueue queue;
        sd_event_source *wake_source; /* set by whoever runs the queue */
        sd_event_source *save_source; /* when to write again what the disk did not take */
} JobStore;

int store_load(JobStore *s) _must_check_;
void store_done(JobStore *s);

/* Returns whether the bus is connected. If not, this daemon is about to exit, and the next one continues its work. */
static inline bool store_has_bus(const JobStore *s) {
        return sd_bus_is_open(s->bus) > 0;
}

/* Has the queue run in the next turn of the event loop, and so never inside a method call. */
void store_wake(JobStore *s);

void store_save_job(JobStore *s, Job *j);
void store_set_job(JobStore *s, Job *j, JobState state, const char *text);
void store_show_job(JobStore *s, Job *j, const char *text); /* what its worker does; in memory alone */
void store_report_job(JobStore *s, const Job *j);           /* the signal and the metrics */
void store_emit_job_changed(JobStore *s, const Job *j);
