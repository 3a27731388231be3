/* SPDX-License-Identifier: LGPL-2.1-or-later */
#pragma once

/* An Error as JSON, which dhetcd-json(5) calls a problem. */

#include <systemd/sd-bus.h>

#include "record.h"

DECLARE_RECORD_PART(NextCommand, next_command);
DECLARE_RECORD_PART(NextCommands, next_commands); /* a flat part of other records, with the key "next" */
DECLARE_RECORD_PART(Quotation, quotation);
DECLARE_RECORD_PART(Reason, reason);
DECLARE_RECORD_PART(Hint, hint);
DECLARE_RECORD_PART(Error, problem);

/* Reads the problem that follows the message in an error of the host interface. The result points into the pool.
 * `host` is the sender, or NULL for this host. Returns 1 if the reply has the format of a release before 1.7.0, and 0
 * if it has the current format. */
int problem_of_reply(sd_bus_message *reply, const char *host, Pool **pool, Error *ret) _must_check_;

/* Appends to the list, except for repetitions and beyond NEXT_COMMANDS_MAX. The strings are not copied. */
int next_commands_add(NextCommands *next, Pool **pool, NextCommand command) _must_check_;

/* Returns the first cause and the number of the others, for a list or a unit status. The result points into the pool or
 * the error. */
const char *error_cause(const Error *error, Pool **pool);

/* Appends the command lines to a list, without repeating any. */
int next_commands_list(const NextCommands *next, char ***list) _must_check_;
