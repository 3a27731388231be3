/* SPDX-License-Identifier: LGPL-2.1-or-later */
#pragma once

/* One call of a method of org.dhetcd1.Host, from its message to its answer. What dhetcdd keeps of a job it reads and
 * writes itself, at once; all else is the work of a process (host-process.c), which is waited for. A second call that
 * asks for the same meanwhile waits for the same answer.
 *
 * Life: polkit → host_operation_new() reads the request → host_operation_start(): lock, then the method's function, or
 * its process → host_operation_end(). */

#include <sys/uio.h>

#include "basic/digest.h"
#include "basic/error.h"
#include "basic/event.h"
#include "basic/failpoint.h"
#include "basic/json-util.h"
#include "basic/names.h"
#include "basic/string-util.h"
#include "disk/lock-file.h"
#include "host-history.h"
#include "host.h"
#include "protocol/host-methods.h"
#include "protocol/host-requests.h"
#include "protocol/job-kind.h"
#include "systemd/polkit.h"

#define HOST_FAILPOINT(op, point) FAILPOINT("host", (op)->method->name, point)

#define CALLERS_MAX 64U

typedef struct HostOperation HostOperation;

typedef struct HostMethod {
        const char *name;
        int (*run)(HostOperation *op) _must_check_; /* may set op->answer; NULL: a process */
        unsigned flags;                             /* protocol/host-methods.h */
        bool carries_bytes;                         /* it is one of HOST_FILE_METHODS */
} HostMethod;

struct HostService {
        sd_event *event; /* borrowed */
        Polkit *polkit;
        sd_bus_slot *vtable;
        HostOperation *operations;
        AdminUserAnswer admin; /* the last answer to AdminUser; empty if there is none */
};

typedef struct HostProcess {
        pid_t pid; /* 0: none */
        int output;
        sd_event_source *exit, *timer;
        bool canceled; /* its job is being undone */
} HostProcess;

struct HostOperation {
        HostService *host;
        const HostMethod *method;
        HostOperation *next;
        sd_bus_message *callers[CALLERS_MAX];
        size_t n_callers;

        json_t *json;                 /* the request as it came */
        HostRequest request;          /* borrows from `json` */
        const char *job, *step;       /* the same, or NULL */
        const char *by;               /* the host that works on the job; NULL where it was not said */
        char digest[DIGEST_HEX_SIZE]; /* of the request */
        struct iovec received;        /* a part of a file; borrowed from the caller's message */
        struct iovec to_send;         /* the same for the answer; owned */

        HostProcess process;

        json_t *answer; /* an object; NULL: an empty one */
        Error *why;
        const char *error_name; /* DHETCD_ERROR_FAILED where NULL */
};

/* ---- for the interface ---- */

int host_operation_new(HostService *h, const HostMethod *method, sd_bus_message *m, HostOperation **ret,
                       Error **reterr) _must_check_;
HostOperation *host_operation_free(HostOperation *op);
DEFINE_CLEANUP(HostOperation *, host_operation_free)

/* Removes the operation from its host's list. */
void host_operation_unlink(HostOperation *op);

/* Answers everybody who waits, and frees the operation. r < 0: it failed, op->why says why. */
void host_operation_end(HostOperation *op, int r);

/* host-process.c: "dhetcd-host METHOD", whose end is host_operation_end(). */
int host_process_start(HostOperation *op) _must_check_;

/* ---- for the methods ---- */

/* Refuses the operation with DHETCD_ERROR_REFUSED. Returns a negative errno. */
int host_operation_refuse(HostOperation *op, const char *format, ...) _printf_(2, 3);

/* Writes an event with the operation's fields; `after` is a digest or NULL. */
void host_operation_event(HostOperation *op, EventKind kind, int priority, const char *after, const char *format, ...)
        _printf_(5, 6);

char *host_job_dir(const char *job); /* host/JOB */

/* Each of HOST_RECORD_METHODS: host-lock.c, host-deliver.c, host-interface.c. */
#define DECLARE(name, function, flags) int host_do_##function(HostOperation *op) _must_check_;
HOST_RECORD_METHODS(DECLARE)
HOST_FILE_METHODS(DECLARE)
#undef DECLARE

/* host-part.c: writes the received part into a file that only root can read, and does not sync it. The first part
 * replaces the file. Returns 1 after the last part. */
int host_part_write(HostOperation *op, const char *path) _must_check_;
/* Answers with the requested part of a file. */
int host_part_read(HostOperation *op, const char *path) _must_check_;

/* host-lock.c: whether its job has locked this host. -EBUSY where another one has, -ENOLCK where none has, -ESTALE
 * where another host works on the job now, or has ended it. */
int host_lock_check(HostOperation *op) _must_check_;
/* Returns whether another job has taken the lock over from the operation's job, which may regain it. */
bool host_lock_was_taken(const HostOperation *op);

/* Creates files that take up space until the job is undone, or ends, so that a full disk cannot keep it from being
 * undone: one beside our own, one on the disk of /etc. */
int host_room_keep(const char *job, Error **reterr) _must_check_;
int host_room_free(const char *job) _must_check_;
