/* SPDX-License-Identifier: LGPL-2.1-or-later */
#pragma once

#include <stdbool.h>
#include <systemd/sd-bus.h>

/* Returns whether a signal comes from the sender that its match names. The bus applies matches to broadcasts only, and
 * sd-bus cannot tell who owns a well-known name. So any account can reach a handler by addressing its signal. */
static inline bool signal_is_authentic(sd_bus_message *signal) {
        return !sd_bus_message_get_destination(signal);
}
