/* SPDX-License-Identifier: LGPL-2.1-or-later */
#pragma once

#include <sys/types.h>

#include "error.h"

/* Starts a program (found in $PATH) with these descriptors as its standard input, output and error; -1: with ours. No
 * signal is blocked or ignored in it, and it is in a process group of its own: a ^C on a terminal is ours to handle. */
int process_spawn(char *const *command, int in, int out, int err, pid_t *ret) _must_check_;

/* Fails unless this process is in a private network. systemd goes on without PrivateNetwork= where the kernel has no
 * network namespaces. */
int process_check_private_network(Error **reterr) _must_check_;

#define PROGRAM_OUTPUT_MAX (256U * 1024U)

/* Runs a program (found in PATH; no shell) with a small environment of its own, in English and in the host's time zone,
 * and waits for its end. Returns its exit status and its standard output, and discards standard error. Fails with
 * -ETIMEDOUT after `seconds`, -ENOENT if the program is missing, -EACCES if it cannot be executed, and -E2BIG if it
 * prints PROGRAM_OUTPUT_MAX bytes or more. */
int program_read(const char *const *argv, unsigned seconds, char **ret_output) _must_check_;

/* Like program_read(), for a program whose output matters only if it fails or times out. The error then quotes the last
 * lines of both outputs, so they must not contain secrets. */
int program_call(const char *const *argv, unsigned seconds, Error **reterr) _must_check_;
