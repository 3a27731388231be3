/* SPDX-License-Identifier: LGPL-2.1-or-later */
#pragma once

/* Decides when a login to a host is tried again, for dhetcd's own connections and for the installer's ssh alike.
 * engine/retry.h decides whether the job waits at all.
 *
 * The state belongs to the job and not to a connection. However many callers ask for a host, and however their loops
 * are nested, the host is therefore waited for only once, and its sshd sees only a few rejected logins. */

#include <stdbool.h>
#include <stdint.h>

#include "basic/error.h"

typedef enum LoginFault {
        LOGIN_FAULT_NONE,        /* the host has answered, if only with an error */
        LOGIN_FAULT_FINAL,       /* another attempt would not help, as with a wrong host key */
        LOGIN_FAULT_LOST,        /* an established connection has broken */
        LOGIN_FAULT_UNAVAILABLE, /* the host, its sshd, its bus or its polkit does not answer */
        LOGIN_FAULT_REJECTED,    /* sshd has closed the connection, which fail2ban may count as a failed login */
        LOGIN_FAULT_DENIED,      /* "Permission denied"; counts as rejected if the login has worked before */
} LoginFault;

/* Makes one attempt, and sets *ret_fault in any case. */
typedef int (*LoginAttempt)(void *userdata, LoginFault *ret_fault, Error **reterr);

typedef struct LoginTarget {
        const char *host;
        const char *user; /* NULL for dhetcd's own login */
        bool required;    /* the job cannot succeed without this login */
        int cancel_fd;    /* ends a wait with -ECANCELED; may be -1 */
} LoginTarget;

/* The callbacks run in the thread of the call. */
typedef struct ReconnectPolicy {
        /* Returns how long the job waits for the login at this moment, which may be 0. */
        uint64_t (*patience)(void *userdata, const LoginTarget *target, bool has_worked);
        void (*on_wait)(void *userdata, const LoginTarget *target, uint64_t until, const Error *why);
        void (*on_return)(void *userdata, const char *host, uint64_t waited);
        void (*on_give_up)(void *userdata);
        void *userdata;
        bool limits_rejections; /* otherwise a rejected login counts as an unavailable host */
} ReconnectPolicy;

typedef struct Reconnector Reconnector;

Reconnector *reconnector_new(const ReconnectPolicy *policy);
Reconnector *reconnector_free(Reconnector *c);

/* Repeats an attempt while its fault may pass. A lost connection is retried for HOST_UNREACHABLE_SECONDS even if the
 * job has no patience, or if `c` is NULL. If a rejected login is neither due again nor waited for, its last error is
 * returned without an attempt. */
int reconnector_run(Reconnector *c, const LoginTarget *target, LoginAttempt attempt, void *userdata,
                    Error **reterr) _must_check_;

/* Like fail_with(), but adds to the cause how long the job has waited for the fault to pass. */
int fail_after_waiting(Error **reterr, int error, const Error *why, uint64_t waited);
