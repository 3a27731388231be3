/* SPDX-License-Identifier: LGPL-2.1-or-later */
#pragma once

/* A restore gives all members the data of a backup, or none. tests/model/restore.pml has its rules:
 *
 *   1. Restored data is staged beside the present data of every member, while the cluster runs.
 *   2. Every member is blocked from starting, and then stopped, and its data swapped.
 *   3. The decision is recorded in every host's copy of the plan. Only then is any member unblocked.
 *
 * The job's own host goes forward once its log has the intent to decide. A host that takes the job over goes forward if
 * any host's plan has the decision, and else back. */

#include "engine/backup/proof.h"
#include "engine/work.h"
#include "inspect/view.h"

extern const Step step_restore_probe, step_restore_lock, step_restore_unpack, step_restore_stage, step_restore_save,
        step_restore_block, step_restore_config, step_restore_swap, step_restore_decide, step_restore_start,
        step_restore_verify;

/* Returns whether the host has the vendor's software, but no member: it gets the backup's configuration. */
static inline bool host_is_fresh(const Work *w, const Host *h) {
        return host_is_member(h) && host_facts_known(&h->facts) && !h->facts.has_config && !h->facts.config_error;
}

/* ---- restore-data.c: shared with a rescue from a backup ---- */

/* Asks all members whether they can restore, proves the backup, reports what it lacks and whom it locks out, and notes
 * in the log what the later steps need. `v` has the cluster as it is. */
int restore_prepare(Work *w, const View *v, const HostFacts *own, char **reterr) _must_check_;
/* Stages the backup's data on a host, as a member of that initial-cluster. Safe to call from on_hosts(). */
int restore_stage_host(Work *w, Host *h, const char *cluster, char **reterr) _must_check_;
/* Calls an action of Restore that takes no more than what the roster says. Safe to call from on_hosts(). */
int restore_act(Work *w, Host *h, const char *step, const char *action, char **reterr) _must_check_;
/* Returns the backup's passwords for a request to Configure, or NULL if it has none. */
const json_t *restore_passwords(const Work *w);
/* Checks that the restored cluster has the backup's revision, and gives the client folders its ID. */
int restore_adopt_cluster(Work *w, const EtcdStatus *status, char **reterr) _must_check_;
/* Logs a line of the plan; a probe returns it among its notes. */
void restore_say(Work *w, const char *format, ...) _printf_(2, 3);

/* ---- restore-unpack.c ---- */

/* Returns the number of the address's server in the backup's package, or 0 if it has none. */
unsigned restore_package_number(const Backup *b, const char *address);

/* ---- restore-start.c ---- */

/* Plan.finish_host: gives the decision to a host that has missed it, and starts its member. */
int restore_finish_host(Work *w, Host *h, char **reterr) _must_check_;
