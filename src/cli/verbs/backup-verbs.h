/* SPDX-License-Identifier: LGPL-2.1-or-later */
#pragma once

/* Each reports its failures, and returns an exit code. */

#include <systemd/sd-bus.h>

#include "protocol/backup-catalog.h"

/* Puts a job's ID or a file into the request, as the backup that the job is about. */
int request_backup(const char *name);

/* Puts the arguments BACKUP [JOB] of a verb into the request. */
int request_backup_and_job(const char *verb, char **words);

/* backup-export.c: dhetcd backup --export=FILE [JOB] */
int backup_export_verb(const char *job);

/* backup-list.c: dhetcd backup --list */
int backup_list_verb(sd_bus *bus);

/* Asks all hosts for their backups. Returns a negative errno, unlike the verbs. */
int backup_catalog(sd_bus *bus, Catalog *ret, Error **reterr);
