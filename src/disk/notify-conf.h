/* SPDX-License-Identifier: LGPL-2.1-or-later */
#pragma once

/* notify.conf reaches the units that deliver as an EnvironmentFile=. systemd drops silently what it cannot use, so
 * dhetcd reads the file in the same way, and names those lines. */

#include <stdbool.h>
#include <stddef.h>

#include "basic/cleanup.h"

#define NOTIFY_CONF "/etc/dhetcd/notify.conf"

typedef struct NotifyConf {
        bool has_recipient;
        char **ignored; /* "PATH:LINE: CAUSE" for each setting without effect; never a value, which may be secret */
} NotifyConf;

void notify_conf_done(NotifyConf *conf);

NotifyConf notify_conf_parse(const char *text, size_t size);

/* Parses this host's file. A missing file has no recipient. */
int notify_conf_read(NotifyConf *ret) _must_check_;
