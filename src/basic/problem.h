/* SPDX-License-Identifier: LGPL-2.1-or-later */
#pragma once

/* An Error as JSON, which dhetcd-json(5) calls a problem. */

#include "record.h"

DECLARE_RECORD_PART(NextCommand, next_command);
DECLARE_RECORD_PART(NextCommands, next_commands); /* a flat part of other records, with the key "next" */
DECLARE_RECORD_PART(Quotation, quotation);
DECLARE_RECORD_PART(Error, problem);

/* Appends to the list, except for repetitions and beyond NEXT_COMMANDS_MAX. The strings are not copied. */
int next_commands_add(NextCommands *next, Pool **pool, NextCommand command) _must_check_;
