/* SPDX-License-Identifier: LGPL-2.1-or-later */
#pragma once

#include <systemd/sd-bus.h>

/* Returns the versions of this host's distribution, kernel, systemd and Deephaven as one line, for bug reports. Caller
 * frees. */
char *system_versions(sd_bus *bus);
