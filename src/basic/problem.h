/* SPDX-License-Identifier: LGPL-2.1-or-later */
#pragma once

/* An Error as JSON, which dhetcd-json(5) calls a problem. */

#include <systemd/sd-bus.h>

#include "record.h"

#define FULL_LOG_PURPOSE "For the full log, run" /* of the hint for a failure that has no other command */

DECLARE_RECORD_PART(Quotation, quotation);
DECLARE_RECORD_PART(Reason, reason);
DECLARE_RECORD_PART(Hint, hint);
DECLARE_RECORD_PART(Hint, task);
DECLARE_RECORD_PART(Error, problem);

/* Reads the problem that follows the message in an error of the host interface. The result points into the pool. */
int problem_of_reply(sd_bus_message *reply, Pool **pool, Error *ret) _must_check_;

/* Returns the first cause and the number of the others, for a list or a unit status. The result points into the pool or
 * the error. */
const char *error_cause(const Error *error, Pool **pool);

/* Returns the JSON field "next", which lists the hints that have a command. `problem` may be NULL. */
json_t *hints_to_next(const Hint *hints, size_t n);
json_t *problem_to_next(const void *problem);

/* Appends the commands of the hints to a list, without repeating any. */
void hints_list_commands(const Hint *hints, size_t n, char ***list);
