/* SPDX-License-Identifier: LGPL-2.1-or-later */

#include "ssh-failure.h"

#include "ssh-command.h"

SshFailure ssh_failure_from_output(const char *output) {
        static const struct {
                const char *message;
                SshFailure failure;
        } known[] = {
                { "IDENTIFICATION HAS CHANGED", SSH_FAILURE_HOST_KEY_CHANGED },
                { "Host key verification failed", SSH_FAILURE_HOST_KEY_UNKNOWN },
                { "Permission denied", SSH_FAILURE_LOGIN_DENIED },
                { "connect to host", SSH_FAILURE_NO_CONNECTION },
                { "systemd-stdio-bridge", SSH_FAILURE_NO_BRIDGE },
        };

        for (size_t i = 0; i < ELEMENTSOF(known); i++)
                if (strstr(output, known[i].message))
                        return known[i].failure;
        return SSH_FAILURE_OTHER;
}

bool ssh_failure_is_refusal(SshFailure failure) {
        return failure != SSH_FAILURE_OTHER && failure != SSH_FAILURE_NO_CONNECTION;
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
                                          "%s", ssh ?: "ssh"));
        case SSH_FAILURE_NO_CONNECTION:
                return advice_join(advise_text("Check that %s is up, and that no firewall blocks ssh. If sshd listens "
                                               "on another address or port, repeat the setup",
                                               address),
                                   advise("To test the connection, run", "%s", ssh ?: "ssh"));
        case SSH_FAILURE_NO_BRIDGE:
                return advise_text("Install systemd-stdio-bridge on %s", address);
        default:
                return NULL;
        }
}
