/* SPDX-License-Identifier: LGPL-2.1-or-later */
#pragma once

#include <systemd/sd-bus.h>

#include "basic/json-util.h"

/* Sets the bus error that stands for an errno; `text` may be NULL. */
int manager_set_error(sd_bus_error *error, int r, const char *text);

int manager_reply_json(sd_bus_message *message, const json_t *v); /* NULL is -ENOMEM */
