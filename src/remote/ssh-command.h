/* SPDX-License-Identifier: LGPL-2.1-or-later */
#pragma once

/* The ssh command that carries D-Bus to another host: no prompt, no unknown host key, nothing forwarded, and a dead
 * connection noticed in HOST_UNREACHABLE_SECONDS. */

#include "host-client.h"

/* The argument vector, NULL-terminated; free with strv_free(). -EINVAL for an address that is none (address_check()), a
 * user name that ssh could take for something else, or a path with characters that ssh's own quoting and expansion
 * would change. */
int ssh_command(const char *address, const SshOptions *options, char ***ret, Error **reterr) _must_check_;

/* The same login as somebody would type it, to which a command can be added. Caller frees. */
char *ssh_command_to_type(char *const *argv);

/* Return whether ssh has a key to offer, and whether that is the key of "dhetcd setup". */
bool ssh_command_has_key(char *const *argv);
bool ssh_command_is_of_setup(char *const *argv);

/* Returns the user as whom the command logs in. Caller frees. */
char *ssh_command_user(char *const *argv);
