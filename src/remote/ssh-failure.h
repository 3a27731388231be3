/* SPDX-License-Identifier: LGPL-2.1-or-later */
#pragma once

/* Recognizes why ssh could not log in to a host, and advises what to do about it. */

#include "basic/advice.h"

typedef enum SshFailure {
        SSH_FAILURE_OTHER,
        SSH_FAILURE_NO_CONNECTION,
        SSH_FAILURE_HOST_KEY_CHANGED,
        SSH_FAILURE_HOST_KEY_UNKNOWN,
        SSH_FAILURE_LOGIN_DENIED,
        SSH_FAILURE_NO_BRIDGE,
} SshFailure;

SshFailure ssh_failure_from_output(const char *output);

/* Returns true if another attempt would fail in the same way. */
bool ssh_failure_is_refusal(SshFailure failure);

/* `command` is the ssh command line that failed. Returns NULL if there is no advice. */
Advice *ssh_failure_advice(SshFailure failure, const char *address, char *const *command) _must_check_;
