/* SPDX-License-Identifier: LGPL-2.1-or-later */
#pragma once

/* The person whose ssh login "dhetcd setup" uses. Setup runs as that person, since sudo may log what is typed under it.
 * Under sudo, its ssh runs as the user who typed sudo, with that user's agent and ~/.ssh. */

#include <stdbool.h>
#include <sys/types.h>

#include "basic/cleanup.h"

typedef struct Operator {
        char *name; /* NULL: the programs run as this process does */
        uid_t uid;
        gid_t gid;
        char **environment;
} Operator;

void operator_done(Operator *o);

void operator_find(Operator *ret);

/* Setup installs any package as root, so a sudo rule that allows only dhetcd must not be enough for it. */
bool operator_is_denied_a_shell(const Operator *o);

/* Returns whether this process runs under a sudo that logs what the operator types. */
bool operator_input_is_logged(const Operator *o);

/* Starts a program as the operator, or as root for NULL, with `fd` as its input and output and `error_fd` as its error
 * output. It stays in our process group, so that it can ask at the terminal. */
int operator_spawn(const Operator *o, const char *const *argv, int fd, int error_fd, pid_t *ret) _must_check_;

/* Returns what to give ssh for a host that nobody has named: its name if the operator's ssh knows it only by that, and
 * else its address. Caller frees. */
char *operator_destination(const Operator *o, const char *address);

/* What the configuration of ssh says about a destination. */
typedef struct SshHabits {
        char *host_name;
        char *checking; /* StrictHostKeyChecking; NULL: ssh has not answered */
        bool proxied;
} SshHabits;

void ssh_habits_done(SshHabits *h);

/* Reads the output of "ssh -G". */
void ssh_habits_parse(char *text, SshHabits *ret);

/* Asks the operator's ssh, or that of this process for NULL. It makes no connection. */
void operator_ssh_habits(const Operator *o, const char *destination, SshHabits *ret);
