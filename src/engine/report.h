/* SPDX-License-Identifier: LGPL-2.1-or-later */
#pragma once

/* Where a job reports: the journal, and the status line of its unit. */

#include "basic/error.h"
#include "basic/event.h"
#include "roster.h"

typedef struct Reporter {
        unsigned step_index, step_count; /* of the present step, from 1 */
        const char *phase;
        bool undoing;        /* the whole job */
        uint64_t step_begun; /* CLOCK_BOOTTIME */
        json_t *logged;      /* {TEXT: CLOCK_BOOTTIME} of what may be said again and again; owned */
        char *waits_for;     /* the text of work_waits(), first logged at waits_since; owned */
        uint64_t waits_since;
        json_t *warnings;     /* of a probe, which writes nothing to the journal; else NULL; owned */
        json_t *remarks;      /* those of the warnings that ask nothing of the reader; owned */
        char **commands;      /* the commands that the warnings advise; owned */
        bool explains_risks;  /* the probe answers a request for a full plan */
        bool needless_logged; /* a skipped step has shown Work.needless */
} Reporter;

void reporter_done(Reporter *reporter);

EventContext work_context(const Work *w, const Host *h); /* of the present step; borrowed */
/* Logs an event of the job. The format and its arguments are those of error_new(), so they may include advice. */
#define work_event(w, kind, priority, h, ...) work_take_event(w, kind, priority, h, error_new(__VA_ARGS__))
void work_take_event(Work *w, EventKind kind, int priority, const Host *h, Error *message);
/* Explains a general risk or optional preparation. A plan shows such a note, whereas a rehearsal and a schedule do not.
 * The journal of a real job has it as a detail. */
#define work_explain(w, ...) work_take_explanation(w, error_new(__VA_ARGS__))
void work_take_explanation(Work *w, Error *message);
/* Logs a line for the current step. With `repeats`, the same text is logged at most once a minute. */
void work_log_step(Work *w, EventKind kind, int priority, const EventContext *context, bool repeats, const char *text);
/* Logs progress of the present step, once a minute where the text is the same. */
void work_progress(Work *w, const char *format, ...) _printf_(2, 3);
/* The same, about one host (may be NULL), and how far what takes long has come. */
typedef struct Progress {
        uint64_t done, total, rate; /* the rate a second; 0: not known */
        const char *what;           /* "bytes", "entries"; NULL: nothing is counted */
        const char *phase;          /* NULL: "progress" */
        const char *unit;           /* the systemd unit it is about, or NULL */
} Progress;
void work_progress_of(Work *w, const Host *h, const Progress *progress, const char *format, ...) _printf_(4, 5);
/* Logs what the job is waiting for; `until` (CLOCK_BOOTTIME) is the deadline. Only the journal has the hints. */
void work_waits(Work *w, uint64_t until, const Error *why);
/* Sets the status line without logging. */
void work_status(const Work *w, const char *text);
/* "waiting since 02:05:10, until 02:10:10: …", both CLOCK_BOOTTIME. A deadline that has passed is left out. Caller
 * frees. */
char *waiting_text(uint64_t since, uint64_t until, const char *why);
/* Relays what a script printed as a unit of another host into this host's journal. */
void work_relay(Work *w, const Host *h, const char *unit, char *const *lines);
