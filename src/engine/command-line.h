/* SPDX-License-Identifier: LGPL-2.1-or-later */
#pragma once

#include "request.h"

/* Returns the command that asks for this job again, with one more option such as "force" or "leave-out=10.0.0.2". The
 * kind must name no nodes. Caller frees; NULL on OOM. */
char *request_command(const Request *request, const char *option);

/* As advise_on(), with request_command(). */
Advice *advise_option(const Request *request, const char *host, const char *option, const char *purpose);
