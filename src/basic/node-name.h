/* SPDX-License-Identifier: LGPL-2.1-or-later */
#pragma once

/* What people type for a node. Inside dhetcd a node is its address, in one spelling. */

#include "string-util.h"

/* Stores the canonical spelling of an IP address: IPv6 may have capitals, zeros and brackets, or be a mapped IPv4
 * address. Returns false for any other text; also for IPv4 with leading zeros, which some programs read as octal. */
bool address_canonical(const char *text, char ret[static ADDRESS_MAX]);

/* Returns whether the text may be the name of a host or of a member, or a member's ID. A mistyped address is none. */
bool node_name_is_valid(const char *text);

/* Decodes the instance of a unit's name in place. systemd reads "-" as "/" there, and no node's name has a slash. */
void node_name_from_instance(char *instance);

/* Returns the node in a name such as dhetcd-add@dh2.timer, or NULL if the unit has no instance. Caller frees. */
char *node_name_of_unit(const char *unit);
