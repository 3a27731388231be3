/* SPDX-License-Identifier: LGPL-2.1-or-later */
#pragma once

/* An Error as JSON, which dhetcd-json(5) calls a problem. */

#include <systemd/sd-bus.h>

#include "record.h"

DECLARE_RECORD_PART(NextCommand, next_command);
DECLARE_RECORD_PART(NextCommands, next_commands); /* a flat part of other records, with the key "next" */
DECLARE_RECORD_PART(Quotation, quotation);
DECLARE_RECORD_PART(Error, problem);

/* Reads the problem that follows the message in an error of the host interface. The result points into the pool. */
int problem_of_reply(sd_bus_message *reply, Pool **pool, Error *ret) _must_check_;

/* Appends to the list, except for repetitions and beyond NEXT_COMMANDS_MAX. The strings are not copied. */
int next_commands_add(NextCommands *next, Pool **pool, NextCommand command) _must_check_;
