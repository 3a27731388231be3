/* SPDX-License-Identifier: LGPL-2.1-or-later */
#pragma once

/* Recognizes why ssh could not log in to a host, and advises what to do about it. */

#include "basic/advice.h"
#include "reconnect.h"

#define SSHD_LOG_COMMAND "journalctl -e -t sshd -t sshd-session"

typedef enum SshFailure {
        SSH_FAILURE_UNKNOWN,   /* the last line may be anything, even a login banner */
        SSH_FAILURE_EXPLAINED, /* the line states the reason, and there is no specific advice */
        SSH_FAILURE_CLOSED,    /* the connection was closed without a reason, as when PAM rejects the user */
        SSH_FAILURE_NO_CONNECTION,
        SSH_FAILURE_HOST_KEY_CHANGED,
        SSH_FAILURE_HOST_KEY_UNKNOWN,
        SSH_FAILURE_LOGIN_DENIED,
        SSH_FAILURE_NO_BRIDGE,
} SshFailure;

typedef struct SshReport {
        SshFailure failure;
        char line[QUOTED_LINE_SIZE]; /* the printable line that shows the failure; empty if ssh printed nothing */
} SshReport;

/* `output` is the standard error of ssh, which includes the other host's banner and is untrusted. */
SshReport ssh_report_from_output(const char *output);

/* Returns true if the host has answered, and another attempt would fail in the same way. */
bool ssh_output_is_refusal(const char *output);

/* Returns whether a line of a script's output contains one of OpenSSH's messages for a failed or lost connection. */
bool ssh_line_reports_outage(const char *line);

/* Classifies a login that has failed with this output. */
LoginFault ssh_login_fault(const char *output);

/* `command` is the ssh command line that failed. */
Advice *ssh_failure_advice(SshFailure failure, const char *address, char *const *command) _must_check_;
