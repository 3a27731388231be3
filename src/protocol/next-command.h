/* SPDX-License-Identifier: LGPL-2.1-or-later */
#pragma once

/* The commands that a message advises, for programs. A message passes through other hosts, logs, bus errors and older
 * releases as text, so the text is the only source, and JSON cannot advise anything else than a person reads:
 *
 *      ...; recover it first: dhetcd recover 0123abcd                  after a colon, to the end of the clause
 *      Stop it with "systemctl stop dh-etcd"                           in quotes or parentheses
 *      If it is permanently lost, run on 10.0.0.2: dhetcd rescue       with a condition, and on another host
 *      10.0.0.3: ...; on that host, see: journalctl -u dhetcdd         on the host that was named last */

#include "basic/record.h"

typedef struct NextCommand {
        const char *command;
        const char *host; /* NULL: the host that gave the answer */
        const char *text; /* the words that go with the command: its purpose or its condition */
} NextCommand;
DECLARE_RECORD_PART(NextCommand, next_command);

#define NEXT_COMMANDS_MAX 32U

/* A flat part of other records, with the key "next". */
typedef struct NextCommands {
        NextCommand *items;
        size_t n_items;
} NextCommands;
DECLARE_RECORD_PART(NextCommands, next_commands);

/* These append to the list, except for repetitions and beyond NEXT_COMMANDS_MAX. The message may be NULL. */
int next_commands_add(NextCommands *next, Pool **pool, NextCommand command) _must_check_;
int next_commands_parse(NextCommands *next, Pool **pool, const char *message) _must_check_;
