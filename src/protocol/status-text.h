/* SPDX-License-Identifier: LGPL-2.1-or-later */
#pragma once

/* Prefixes that one program writes into a unit status or a journal message, and another one recognizes. Each macro
 * takes conversions, so that it makes the format of both printf() and sscanf(). Scripts match these prefixes too. */

/* The status of a unit whose job has ended. */
#define JOB_END_PREFIX(id, state) "Job " id ": " state ": "

/* The status of a unit that was stopped while its job continues. */
#define JOB_CONTINUES_PREFIX(id) "Job " id " continues"
#define JOB_CONTINUES_REASON                                                                                           \
        ", because Deephaven could stay down if the installer does not finish. To terminate a running installer "      \
        "anyway: dhetcd cancel %s"

/* A message about one step of a job. */
#define STEP_PREFIX(index, count, name) "[" index "/" count "] " name ": "

/* The results of a nightly backup job that has nothing to do on this host. */
#define NIGHT_WITHOUT_ROOT_CLIENT "this host has no etcd root client, and leaves the backup to the members that have it"
#define NIGHT_OF_FORMER_MEMBER "this host is no longer a member, so its timer makes no nightly backup"

/* The first line of a job's summary in the journal. */
#define JOB_SUMMARY_TITLE(id) "Summary of job " id ":"
