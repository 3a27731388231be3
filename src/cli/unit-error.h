/* SPDX-License-Identifier: LGPL-2.1-or-later */
#pragma once

/* Reports an error of a command that may be running in one of dhetcd's units. */

#include "basic/error.h"

/* Later errors also appear in the journal of dhetcd-add@NODE.service for each of these nodes. */
void unit_error_add_nodes(char *const *nodes);

/* Prints the error, and returns EXIT_FAILED. In a unit, it logs an event instead, and sets the unit's status to the
 * first cause. dhetcd-failed@.service reads both. */
int unit_error_report(const Error *error);

/* The same, with the arguments of error_new(). */
#define fail_unit(...) unit_error_take(error_new(__VA_ARGS__))
int unit_error_take(Error *error);
