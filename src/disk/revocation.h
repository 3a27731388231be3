/* SPDX-License-Identifier: LGPL-2.1-or-later */
#pragma once

/* Whether a host whose key was removed from authorized_keys can still get in: by a copy of the key in another place
 * that sshd reads, or by a connection that it opened before. */

#include "login-keys.h"
#include "sshd.h"

/* Lists the existing files from which sshd takes the account's keys. */
int revocation_list_files(const Sshd *sshd, const char *account, char ***ret) _must_check_;

/* Fails if one of these files has a line of setup for the address, or has the key. `key` may be NULL. */
int revocation_check_files(const Sshd *sshd, const char *account, const char *address, const char *key,
                           Error **reterr) _must_check_;

/* The same for the output of AuthorizedKeysCommand, which only a root without a sandbox can run. */
int revocation_check_command(const Sshd *sshd, const char *account, const char *address, const char *key,
                             Error **reterr) _must_check_;

/* Lists the sockets of the established TCP connections from these addresses, which commas separate, as the links in
 * /proc/PID/fd name them. With `sshd`, only those to its ports are listed. */
int revocation_list_sockets(const char *from, const Sshd *sshd, char ***ret) _must_check_;
