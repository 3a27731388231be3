/* SPDX-License-Identifier: LGPL-2.1-or-later */
#pragma once

#include "basic/config.h"

/* Gives this process the variables of its user's login, then `assignments`, and then those of Environment=, for the
 * vendor's program that it is about to execute. What cannot be taken over is reported on standard error, without any
 * variable's value. */
void login_environment_apply(const Config *config, char *const *assignments);
