/* SPDX-License-Identifier: LGPL-2.1-or-later */
#pragma once

/* Metrics as files for the textfile collector of Prometheus' node exporter. */

#include <stdbool.h>
#include <stdio.h>
#include <systemd/sd-bus.h>

#include "basic/cleanup.h"

#define BACKUP_METRICS_FILE "dhetcd-backup.prom"

/* `directory` may be NULL. */
bool textfile_has_collector(const char *directory);

/* Write the HELP and TYPE lines of a gauge, and a whole gauge without labels. */
void textfile_header(FILE *f, const char *name, const char *help);
void textfile_gauge(FILE *f, const char *name, const char *help, uint64_t value);

/* Replaces DIRECTORY/NAME, readable by everybody, if there is a collector. Where the caller's sandbox does not allow
 * that, a transient unit does it a moment later. A failure is logged. */
void textfile_publish(sd_bus *bus, const char *directory, const char *name, const char *text);

/* A backup may fail before it has a job, so its result has a file of its own. */
void textfile_publish_backup_result(sd_bus *bus, const char *directory, bool success);

/* The work of the transient unit. */
int textfile_install_staged(const char *directory, const char *name) _must_check_;
