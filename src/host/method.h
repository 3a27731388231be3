/* SPDX-License-Identifier: LGPL-2.1-or-later */
#pragma once

/* dhetcd-host: one call of a method of org.dhetcd1.Host, from top to bottom, in a process of its own. dhetcdd has
 * checked rights and lock; it starts "dhetcd-host METHOD" with the request on its standard input, and sends
 * what comes out of it to whoever asked. A method that changes something goes on when its connection is lost or dhetcdd
 * is restarted: as the transient unit dhetcd-host-JOB-STEP-METHOD.service, which the first process waits for
 * (run-unit.c), and the same call again finds. */

#include <stdint.h>
#include <systemd/sd-bus.h>

#include "basic/event.h"
#include "basic/failpoint.h"
#include "basic/json-util.h"
#include "host/methods/admin-user.h"
#include "protocol/host-methods.h"
#include "protocol/host-requests.h"
#include "protocol/roster.h"

#define RELOAD_TIMEOUT (120 * USEC_PER_SEC) /* for a daemon-reload */

#define METHOD_UNIT "dhetcd-host-%s-%s-%s.service" /* job, step, method */

typedef struct Call {
        const char *method;
        unsigned flags;         /* protocol/host-methods.h */
        const char *job, *step; /* borrowed from the request; NULL where it has none */
        char *dir;              /* host/JOB */
        json_t *json;           /* the request as it came */
        HostRequest request;    /* borrows from `json` */
        PortablePlan plan;      /* of the job, if it has locked this host; else empty */
        const void *userdata;   /* of a method, for its StageWork */
        char address[256];      /* of this host */
        AdminUser admin;        /* METHOD_ADMIN */
        sd_bus *bus;            /* from bus_open_with_event() */
} Call;

/* Each sets *ret to its answer, or leaves it NULL where it has nothing to say. */
#define DECLARE(name, function, flags) int function##_run(const Call *c, json_t **ret, Error **reterr) _must_check_;
HOST_PROCESS_METHODS(DECLARE)
#undef DECLARE

unsigned method_flags(const char *name); /* 0 also if there is no such method */

/* Runs the call as a transient unit and returns its answer. */
int call_run_unit(const Call *c, json_t **ret, Error **reterr) _must_check_;

uint64_t call_timeout(const Call *c); /* microseconds: what its scripts and units may take */

char *call_snapshot(const Call *c, const char *step); /* its path; caller frees */

/* A note is a record for the undo, in host/JOB/notes/STEP.NAME. */
typedef struct NoteKind {
        const char *name;
        const RecordType *(*type)(void); /* NULL: only the note's presence counts */
} NoteKind;

typedef int (*NoteWork)(const Call *c, const char *step, const void *note, Error **reterr);

/* Only the first note of a step counts. */
int call_note(const Call *c, const NoteKind *kind, const void *note, Error **reterr) _must_check_;
/* Calls `work` for the note of each step; 1 where any of them returned 1. Without `work`, 1 if there is a note. */
int call_each_note(const Call *c, const NoteKind *kind, NoteWork work, Error **reterr) _must_check_;
int call_forget_note(const Call *c, const char *step, const NoteKind *kind, Error **reterr) _must_check_;
int call_forget_notes(const Call *c, Error **reterr) _must_check_;

EventContext call_context(const Call *c);

/* Writes an event with the call's fields. */
void call_event(const Call *c, EventKind kind, int priority, const char *format, ...) _printf_(4, 5);

#define CALL_FAILPOINT(c, point) FAILPOINT("host", (c)->method, point)
