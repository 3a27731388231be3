/* SPDX-License-Identifier: LGPL-2.1-or-later */
#pragma once

#include "request.h"

/* Returns the command that asks for this job again, with one more option such as "force" or "leave-out=10.0.0.2". The
 * kind must name no nodes. Caller frees; NULL on OOM. */
char *request_command(const Request *request, const char *option);

/* As fail(), with a colon and that command after the text. */
int fail_with_option(const Request *request, const char *option, char **reterr, int error, const char *format, ...)
        _printf_(5, 6);
