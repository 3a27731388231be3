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

/* Reads the problem that follows the message in an error of the host interface. The result points into the pool. */
int problem_of_reply(sd_bus_message *reply, Pool **pool, Error *ret) _must_check_;

/* Returns the first cause and the number of the others, for a list or a unit status. The result points into the pool or
 * the error. */
const char *error_cause(const Error *error, Pool **pool);

/* Appends the command lines to a list, without repeating any. */
void next_commands_list(const NextCommands *next, char ***list);
