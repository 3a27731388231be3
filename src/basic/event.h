/* SPDX-License-Identifier: LGPL-2.1-or-later */
#pragma once

/* Events: every line dhetcd writes to the journal is one of these, with a MESSAGE_ID that has an entry in
 * contrib/catalog/dhetcd.catalog, and the fields of the context it happened in. The fields are listed in
 * dhetcd-journal(7). */

#include <stdarg.h>
#include <stdbool.h>
#include <stdbool.h>
#include <stdint.h>
#include <syslog.h>

#include "cleanup.h"

/* Remarks that do not end a job. A plan shows them too. WARNING is for those that no other kind explains. */
#define WARNING_KINDS(X)                                                                                               \
        X(WARNING, "b1c40ed2fd7a4b0d9a2c6dbb3f3f0a16")                                                                 \
        X(EVEN_MEMBERS, "b1c40ed2fd7a4b0d9a2c6dbb3f3f0aa0")                                                            \
        X(CHECK_WARNING, "b1c40ed2fd7a4b0d9a2c6dbb3f3f0aa1")                                                           \
        X(JOB_NOTE, "b1c40ed2fd7a4b0d9a2c6dbb3f3f0aa2")                                                                \
        X(CERTIFICATE_NOTE, "b1c40ed2fd7a4b0d9a2c6dbb3f3f0aa3")                                                        \
        X(HOST_LEFT_OUT, "b1c40ed2fd7a4b0d9a2c6dbb3f3f0aa4")                                                           \
        X(STEP_RETRIED, "b1c40ed2fd7a4b0d9a2c6dbb3f3f0aa5")                                                            \
        X(FILE_KEPT, "b1c40ed2fd7a4b0d9a2c6dbb3f3f0aa6")                                                               \
        X(BACKUP_INCOMPLETE, "b1c40ed2fd7a4b0d9a2c6dbb3f3f0aa7")                                                       \
        X(REPORT_INCOMPLETE, "b1c40ed2fd7a4b0d9a2c6dbb3f3f0aa8")                                                       \
        X(RECORD_FAILED, "b1c40ed2fd7a4b0d9a2c6dbb3f3f0aa9")                                                           \
        X(SETTING_IGNORED, "b1c40ed2fd7a4b0d9a2c6dbb3f3f0aaa")                                                         \
        X(CALL_FAILED, "b1c40ed2fd7a4b0d9a2c6dbb3f3f0aab")                                                             \
        X(ETCD_SLOW, "b1c40ed2fd7a4b0d9a2c6dbb3f3f0aac")                                                               \
        X(WORKER_FAILED, "b1c40ed2fd7a4b0d9a2c6dbb3f3f0aad")

#define EVENT_KINDS(X)                                                                                                 \
        X(JOB_QUEUED, "b1c40ed2fd7a4b0d9a2c6dbb3f3f0a01")                                                              \
        X(JOB_WAITING, "b1c40ed2fd7a4b0d9a2c6dbb3f3f0a02")                                                             \
        X(JOB_REFUSED, "b1c40ed2fd7a4b0d9a2c6dbb3f3f0a03")                                                             \
        X(JOB_SUCCEEDED, "b1c40ed2fd7a4b0d9a2c6dbb3f3f0a04")                                                           \
        X(JOB_ROLLED_BACK, "b1c40ed2fd7a4b0d9a2c6dbb3f3f0a05")                                                         \
        X(JOB_STUCK, "b1c40ed2fd7a4b0d9a2c6dbb3f3f0a06")                                                               \
        X(JOB_CANCELED, "b1c40ed2fd7a4b0d9a2c6dbb3f3f0a07")                                                            \
        X(TXN_RECOVERING, "b1c40ed2fd7a4b0d9a2c6dbb3f3f0a0d")                                                          \
        X(STEP_STARTED, "b1c40ed2fd7a4b0d9a2c6dbb3f3f0a0e")                                                            \
        X(STEP_DONE, "b1c40ed2fd7a4b0d9a2c6dbb3f3f0a0f")                                                               \
        X(STEP_SKIPPED, "b1c40ed2fd7a4b0d9a2c6dbb3f3f0a10")                                                            \
        X(STEP_FAILED, "b1c40ed2fd7a4b0d9a2c6dbb3f3f0a11")                                                             \
        X(STEP_PROGRESS, "b1c40ed2fd7a4b0d9a2c6dbb3f3f0a12")                                                           \
        X(STEP_UNDOING, "b1c40ed2fd7a4b0d9a2c6dbb3f3f0a13")                                                            \
        X(STEP_UNDONE, "b1c40ed2fd7a4b0d9a2c6dbb3f3f0a14")                                                             \
        X(UNDO_FAILED, "b1c40ed2fd7a4b0d9a2c6dbb3f3f0a15")                                                             \
        WARNING_KINDS(X)                                                                                               \
        X(SNAPSHOT_TAKEN, "b1c40ed2fd7a4b0d9a2c6dbb3f3f0a17")                                                          \
        X(HOST_RESTORED, "b1c40ed2fd7a4b0d9a2c6dbb3f3f0a18")                                                           \
        X(SCRIPT_OUTPUT, "b1c40ed2fd7a4b0d9a2c6dbb3f3f0a19")                                                           \
        X(FILE_CHANGED, "b1c40ed2fd7a4b0d9a2c6dbb3f3f0b01")                                                            \
        X(FILE_DIFF, "b1c40ed2fd7a4b0d9a2c6dbb3f3f0b02")                                                               \
        X(UNIT_CHANGED, "b1c40ed2fd7a4b0d9a2c6dbb3f3f0a1b")                                                            \
        X(HOST_CHANGED, "b1c40ed2fd7a4b0d9a2c6dbb3f3f0a1c")                                                            \
        X(TXN_REVERT_REFUSED, "b1c40ed2fd7a4b0d9a2c6dbb3f3f0a41")                                                      \
        X(JOB_REVERTING, "b1c40ed2fd7a4b0d9a2c6dbb3f3f0a42")                                                           \
        X(ACCESS_DENIED, "b1c40ed2fd7a4b0d9a2c6dbb3f3f0a1d")                                                           \
        X(JOB_RESCUED, "b1c40ed2fd7a4b0d9a2c6dbb3f3f0a1e")                                                             \
        X(RESCUE_PLAN, "b1c40ed2fd7a4b0d9a2c6dbb3f3f0a1f")                                                             \
        X(RESCUE_NEXT, "b1c40ed2fd7a4b0d9a2c6dbb3f3f0a20")                                                             \
        X(JOB_TAKEN_OVER, "b1c40ed2fd7a4b0d9a2c6dbb3f3f0a21")                                                          \
        X(TXN_FOLLOWED, "b1c40ed2fd7a4b0d9a2c6dbb3f3f0a22")                                                            \
        X(HOST_TRUSTED, "b1c40ed2fd7a4b0d9a2c6dbb3f3f0a30")                                                            \
        X(HOST_DISTRUSTED, "b1c40ed2fd7a4b0d9a2c6dbb3f3f0a31")                                                         \
        X(HOST_KEY_CHANGED, "b1c40ed2fd7a4b0d9a2c6dbb3f3f0a32")                                                        \
        X(JOB_SCHEDULED, "b1c40ed2fd7a4b0d9a2c6dbb3f3f0a33")                                                           \
        X(JOB_UNSCHEDULED, "b1c40ed2fd7a4b0d9a2c6dbb3f3f0a34")                                                         \
        X(JOB_MISSED, "b1c40ed2fd7a4b0d9a2c6dbb3f3f0a35")                                                              \
        X(JOB_REPEATED, "b1c40ed2fd7a4b0d9a2c6dbb3f3f0b20")                                                            \
        X(JOB_FAILED, "b1c40ed2fd7a4b0d9a2c6dbb3f3f0a36")                                                              \
        X(REHEARSAL_PROBLEM, "b1c40ed2fd7a4b0d9a2c6dbb3f3f0a90")                                                       \
        X(REHEARSAL_UNTRIED, "b1c40ed2fd7a4b0d9a2c6dbb3f3f0a91")                                                       \
        X(MEMBER_STOPPED, "b1c40ed2fd7a4b0d9a2c6dbb3f3f0a71")                                                          \
        X(CLUSTER_SPLIT, "b1c40ed2fd7a4b0d9a2c6dbb3f3f0a72")                                                           \
        X(JOB_ACCOUNT, "b1c40ed2fd7a4b0d9a2c6dbb3f3f0a61")                                                             \
        X(PROCESS_MISSING, "b1c40ed2fd7a4b0d9a2c6dbb3f3f0ad0")                                                         \
        X(PROCESSES_STARTED, "b1c40ed2fd7a4b0d9a2c6dbb3f3f0ad1")                                                       \
        X(INSTALLATION_UNFINISHED, "b1c40ed2fd7a4b0d9a2c6dbb3f3f0ad2")                                                 \
        X(LEFT_TO_DO, "b1c40ed2fd7a4b0d9a2c6dbb3f3f0a60")                                                              \
        X(INSTALLER_OVERDUE, "b1c40ed2fd7a4b0d9a2c6dbb3f3f0ad3")                                                       \
        X(INSTALLER_SILENT, "b1c40ed2fd7a4b0d9a2c6dbb3f3f0af7")                                                        \
        X(INSTALLER_OUTAGE, "b1c40ed2fd7a4b0d9a2c6dbb3f3f0af0")                                                        \
        X(JOB_CONTINUES, "b1c40ed2fd7a4b0d9a2c6dbb3f3f0ad4")                                                           \
        X(SERVICES_DOWN, "b1c40ed2fd7a4b0d9a2c6dbb3f3f0ad5")                                                           \
        X(TIMER_NOT_DUE, "b1c40ed2fd7a4b0d9a2c6dbb3f3f0ad6")                                                           \
        X(UNIT_ERROR, "b1c40ed2fd7a4b0d9a2c6dbb3f3f0ae8")                                                              \
        X(SNAPSHOT_INCOMPLETE, "b1c40ed2fd7a4b0d9a2c6dbb3f3f0ad7")                                                     \
        X(REPORT_DETAIL, "b1c40ed2fd7a4b0d9a2c6dbb3f3f0ae1")                                                           \
        X(INSTALLER_OUTPUT, "b1c40ed2fd7a4b0d9a2c6dbb3f3f0a38")

typedef enum EventKind {
#define X(name, id) EVENT_##name,
        EVENT_KINDS(X)
#undef X
                _EVENT_KIND_MAX,
} EventKind;

/* What an event happened in; every member may be NULL or 0 and is then no field. All pointers are borrowed. */
typedef struct EventContext {
        const char *job;     /* DHETCD_JOB */
        const char *step;    /* DHETCD_STEP */
        unsigned step_index; /* DHETCD_STEP_INDEX, from 1 */
        unsigned step_count; /* DHETCD_STEP_COUNT */
        const char *node;    /* DHETCD_NODE: the address being added */
        const char *host;    /* DHETCD_HOST: the host the event is about */
        const char *phase;   /* DHETCD_PHASE: intent, done, skipped, failed, undo, undone, progress … */
        const char *unit;    /* DHETCD_UNIT */
        uint64_t member_id;  /* DHETCD_MEMBER_ID, in hexadecimal */
        const char *before;  /* DHETCD_HASH_BEFORE */
        const char *after;   /* DHETCD_HASH_AFTER */
        uint64_t done;       /* DHETCD_DONE, DHETCD_TOTAL, DHETCD_RATE (a second): how far it has come */
        uint64_t total;
        uint64_t rate;
        const char *what;                                   /* DHETCD_WHAT: what these count, "bytes" or "entries" */
        const char *action;                                 /* DHETCD_ACTION: polkit's */
        const char *caller_uid, *caller_comm, *caller_unit; /* DHETCD_CALLER_UID, …_COMM, …_UNIT: who was denied it */
        const char *requester, *reason;                     /* DHETCD_REQUESTER, DHETCD_REASON */
        int error;                                          /* ERRNO, positive or negative */

        char *const *job_units; /* OBJECT_SYSTEMD_UNIT, once for each: "journalctl -u" shows the event under them */
        char *const *files;     /* DHETCD_FILE, once for each */
        char *const *commands;  /* DHETCD_COMMAND, once for each command that the message advises */
} EventContext;

/* Writes one event. `priority` is LOG_*. Also to standard error when it is a terminal or when no journal is there.
 * A failing journal never fails the work. */
void log_event(EventKind kind, int priority, const EventContext *context, const char *format, ...) _printf_(4, 5);
void log_event_args(EventKind kind, int priority, const EventContext *context, const char *format, va_list ap)
        _printf_(4, 0);

/* Logs that a job has changed a file or, with `undo`, restored it. `before` and `after` are NULL if the file did not
 * exist at that time. Only the hashes in `context` are logged. */
void log_file_change(EventContext context, const char *path, const char *before, const char *after, bool undo);

bool event_is_warning(EventKind kind);

/* The MESSAGE_ID of a kind, 32 hexadecimal digits. */
const char *event_message_id(EventKind kind);
