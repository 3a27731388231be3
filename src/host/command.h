/* SPDX-License-Identifier: LGPL-2.1-or-later */
#pragma once

/* A command that changes nothing, in a transient unit. It may be somebody else's, as the vendor's dh_users is: it runs
 * as a user who owns nothing, without a capability, and can write nowhere (units/stranger.conf). A survey has
 * units/survey.conf instead, and "users-private" also has units/unreadable.conf. */

#include <stdbool.h>
#include <stdint.h>
#include <systemd/sd-bus.h>

#include "basic/error.h"

typedef struct Command {
        const char *name; /* of its unit, dhetcd-NAME-PID.service */
        const char *description;
        const char *const *argv;
        uint64_t timeout;
        bool network;
        const char *input; /* its standard input; NULL: none */
        /* Each of `roots` that exists both on the host and below the folder `copies` is replaced by its copy,
         * read-only. NULL: the command sees the host's own files. */
        const char *copies;
        char *const *roots;
        char *const *hidden;          /* paths that it cannot access, beside those of its drop-in */
        char *const *read_only_binds; /* source and destination, in turns; not together with `copies` */

        /* For a trial, as TransientUnit has them. */
        const char *emptied, *binds_to;
        char *const *binds;
} Command;

/* Runs a command and stores the first size - 1 bytes of its output as a string. */
int command_run(sd_bus *bus, const Command *c, char *ret, size_t size, Error **reterr) _must_check_;
