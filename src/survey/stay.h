/* SPDX-License-Identifier: LGPL-2.1-or-later */
#pragma once

/* Starting a survey's sandbox and loading its libraries takes longer than the survey. So where a job has another one
 * coming, the process stays for it: it listens on a socket in its unit's runtime directory, which only root can enter.
 * A connection carries one request and its answer. */

#include <stdio.h>

#include "basic/cleanup.h"

/* Answers one request. Returns 1 if the process is to stay for another, else 0 or an error. */
typedef int (*StayFunction)(FILE *in, FILE *out);

/* Opens the socket. No child that is forked later inherits it, or a connection. */
int stay_listen(void) _must_check_;

/* Serves requests until the function says so, or none has come for SURVEY_STAY_USEC. */
void stay_serve(StayFunction answer);
