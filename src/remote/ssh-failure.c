/* SPDX-License-Identifier: LGPL-2.1-or-later */

#include "ssh-failure.h"

#include <fnmatch.h>

#include "basic/string-util.h"
#include "ssh-command.h"

static SshFailure recognize_line(const char *line) {
        static const struct {
                const char *pattern;
                SshFailure failure;
        } known[] = {
                { "Host key verification failed.", SSH_FAILURE_HOST_KEY_UNKNOWN },
                { "*Permission denied (*).", SSH_FAILURE_LOGIN_DENIED },
                { "ssh: connect to host *", SSH_FAILURE_NO_CONNECTION },
                { "*systemd-stdio-bridge: *not found*", SSH_FAILURE_NO_BRIDGE },
                { "*systemd-stdio-bridge: No such file*", SSH_FAILURE_NO_BRIDGE },
                { "*not found: systemd-stdio-bridge", SSH_FAILURE_NO_BRIDGE },

                { "Connection closed by *", SSH_FAILURE_CLOSED },
                { "Connection reset by *", SSH_FAILURE_CLOSED },
                { "Disconnected from *", SSH_FAILURE_CLOSED },
                { "*_exchange_identification: *", SSH_FAILURE_CLOSED },
                { "stdio forwarding failed", SSH_FAILURE_CLOSED },

                { "ssh: *", SSH_FAILURE_EXPLAINED },
                { "channel *: open failed: *", SSH_FAILURE_EXPLAINED },
                { "client_loop: *", SSH_FAILURE_EXPLAINED },
                { "Connection to * closed*", SSH_FAILURE_EXPLAINED },
                { "Connection *timed out*", SSH_FAILURE_EXPLAINED },
                { "Received disconnect from *", SSH_FAILURE_EXPLAINED },
                { "Timeout, server * not responding.", SSH_FAILURE_EXPLAINED },
                { "Unable to negotiate *", SSH_FAILURE_EXPLAINED },
                { "Password change required*", SSH_FAILURE_EXPLAINED },

                /* sshd sends the messages of PAM in the same way as a banner. */
                { "Your account has expired*", SSH_FAILURE_EXPLAINED },
                { "*System is booting up.*", SSH_FAILURE_EXPLAINED },
                { "*System is going down.*", SSH_FAILURE_EXPLAINED },
        };

        for (size_t i = 0; i < ELEMENTSOF(known); i++)
                if (fnmatch(known[i].pattern, line, 0) == 0)
                        return known[i].failure;
        return SSH_FAILURE_UNKNOWN;
}

static bool is_blank(char c) {
        return (unsigned char) c <= ' ' || c == 0x7f;
}

/* Reads the last line that is not blank from the first *size bytes, and reduces *size to the bytes before that line. */
static SshReport take_last_line(const char *output, size_t *size) {
        SshReport report = {};
        const char *newline;
        size_t end = *size, length;

        while (end > 0 && is_blank(output[end - 1]))
                end--;

        newline = memrchr(output, '\n', end);
        *size = newline ? (size_t) (newline - output) + 1 : 0;

        length = end - *size;
        memcpy(report.line, output + *size, length < sizeof(report.line) ? length : sizeof(report.line) - 1);
        text_make_printable(report.line);
        report.failure = recognize_line(report.line);
        return report;
}

SshReport ssh_report_from_output(const char *output) {
        size_t size = strlen(output);
        SshReport last = take_last_line(output, &size), earlier = last;

        /* The line before a closed connection is the reason only if it is a known message. */
        while (earlier.failure == SSH_FAILURE_CLOSED)
                earlier = take_last_line(output, &size);
        if (earlier.failure == SSH_FAILURE_UNKNOWN)
                return last;

        if (earlier.failure == SSH_FAILURE_HOST_KEY_UNKNOWN && strstr(output, "IDENTIFICATION HAS CHANGED"))
                earlier.failure = SSH_FAILURE_HOST_KEY_CHANGED;
        return earlier;
}

/* This matches more than recognize_line(), because a host that is up must not be taken for a lost one. */
bool ssh_output_is_refusal(const char *output) {
        if (strstr(output, "IDENTIFICATION HAS CHANGED") || strstr(output, "Host key verification failed") ||
            strstr(output, "Permission denied"))
                return true;

        return strstr(output, "systemd-stdio-bridge") && !strstr(output, "connect to host");
}

/* A script may put a time or a host name around the message. "Connection to HOST closed." is the normal end of a
 * session with a terminal, and "Connection reset by peer" alone may come from any program. */
bool ssh_line_reports_outage(const char *line) {
        static const char *const patterns[] = {
                "*ssh: connect to host *",
                "*ssh: Could not resolve hostname *",
                "*_exchange_identification: *",
                "*Connection timed out during banner exchange*",
                "*Connection to * port * timed out*",
                "*Connection closed by * port [0-9]*",
                "*Connection reset by * port [0-9]*",
                "*Connection to * closed by remote host*",
                "*Read from remote host *: *",
                "*Timeout, server * not responding*",
                "*client_loop: send disconnect: *",
                "*packet_write_wait: Connection to *",
                "*ssh_dispatch_run_fatal: Connection to *",
                "*mux_client_request_session: read from master failed*",
                "*scp: Connection closed*",
                "lost connection",
        };

        for (size_t i = 0; i < ELEMENTSOF(patterns); i++)
                if (fnmatch(patterns[i], line, 0) == 0)
                        return true;
        return false;
}

LoginFault ssh_login_fault(const char *output) {
        const SshReport report = ssh_report_from_output(output);

        if (report.failure == SSH_FAILURE_LOGIN_DENIED || strstr(report.line, "Too many authentication failures"))
                return LOGIN_FAULT_DENIED;
        if (ssh_output_is_refusal(output))
                return LOGIN_FAULT_FINAL;
        if (fnmatch("ssh: *", report.line, 0) == 0)
                return LOGIN_FAULT_UNAVAILABLE;

        /* In all other cases, sshd may have logged a failed login. */
        return LOGIN_FAULT_REJECTED;
}

/* Setup uses the ssh login and the agent of the person who runs it, which a root shell may not have. */
static Advice *advise_setup(const char *situation, const char *address) {
        return advice_join(
                advise(PURPOSE("%s. From a login that can reach it with ssh, usually your own rather than a root "
                               "shell, run",
                               situation),
                       "dhetcd setup %s", address),
                advise_text("If dhetcd is not installed on a node yet, add --package=FILE to the setup command"));
}

Advice *ssh_failure_advice(SshFailure failure, const char *address, char *const *command) {
        _cleanup_free_ char *ssh = ssh_command_to_type(command);
        bool needs_keys = failure == SSH_FAILURE_HOST_KEY_UNKNOWN || failure == SSH_FAILURE_LOGIN_DENIED;

        if (needs_keys && !ssh_command_has_key(command))
                return advise_setup("This host has no ssh key", address);

        switch (failure) {
        case SSH_FAILURE_HOST_KEY_CHANGED:
                return advise("Its ssh host key has changed. To compare the keys, run", "dhetcd trust %s", address);
        case SSH_FAILURE_HOST_KEY_UNKNOWN:
                if (ssh_command_is_of_setup(command))
                        return advise_setup("Its ssh host key is unknown, so the node is not set up yet", address);
                return advise("Its ssh host key is unknown. To check it and trust it, run", "dhetcd trust %s", address);
        case SSH_FAILURE_LOGIN_DENIED:
                return advice_join(advise_setup("The node may not be set up yet", address),
                                   advise("If it is set up, look for a rule such as AllowUsers= or PermitRootLogin= in "
                                          "its sshd. To test the login, run",
                                          "%s", ssh));
        case SSH_FAILURE_NO_CONNECTION:
                return advice_join(advise_text("Check that %s is up, and that no firewall blocks ssh. If sshd listens "
                                               "on another address or port, repeat the setup",
                                               address),
                                   advise("To test the connection, run", "%s", ssh));
        case SSH_FAILURE_NO_BRIDGE:
                return advise_text("Install systemd-stdio-bridge on %s", address);
        case SSH_FAILURE_CLOSED:
                return advise_on(address, "ssh gives no reason. To read the log of sshd, run", SSHD_LOG_COMMAND);
        default:
                return advise("To test the login, run", "%s", ssh);
        }
}
