/* SPDX-License-Identifier: LGPL-2.1-or-later */
#pragma once

/* Reads what "monit status" and "monit summary" print, from version 5.6 on. */

#include "protocol/deephaven-facts.h"

/* Sets the processes of `facts`, and `answered` if the text is an answer of monit's daemon. etcd is left out, since
 * the checks of the members judge it, and so is a process whose name could not stand in a command. */
int monit_output_parse(const char *text, DeephavenFacts *facts) _must_check_;
