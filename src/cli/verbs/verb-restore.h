/* SPDX-License-Identifier: LGPL-2.1-or-later */
#pragma once

/* Each reports its failures, and returns an exit code. */

/* Puts a job's ID or a file into the request, as the backup that the job is about. */
int request_backup(const char *name);

/* dhetcd plan restore WORD… */
int plan_restore_verb(char **words);

/* backup-export.c: dhetcd backup --export=FILE [JOB] */
int backup_export_verb(const char *job);
