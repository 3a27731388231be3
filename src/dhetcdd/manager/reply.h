/* SPDX-License-Identifier: LGPL-2.1-or-later */
#pragma once

#include <systemd/sd-bus.h>

#include "basic/error.h"
#include "basic/json-util.h"

/* Sets the bus error that stands for an errno; `why` may be NULL. */
int manager_set_error(sd_bus_error *error, int r, const Error *why);

/* The same with a format of error_new(). */
#define manager_fail(error, r, ...)                                                                                    \
        ({                                                                                                             \
                _cleanup_free_ Error *_why = error_new(__VA_ARGS__);                                                   \
                manager_set_error(error, r, _why);                                                                     \
        })

/* An error on the bus is only a text, so the last ones are kept for GetCommands. manager_sent_error() returns the error
 * with exactly this text, or NULL. */
void manager_keep_error(const Error *why);
const Error *manager_sent_error(const char *text);

int manager_reply_json(sd_bus_message *message, const json_t *v);
