/* SPDX-License-Identifier: LGPL-2.1-or-later */
#pragma once

/* A restore gives all members the data of a backup, or none. tests/model/restore.pml has its rules:
 *
 *   1. Restored data is staged beside the present data of every member, while the cluster runs.
 *   2. Every member is blocked from starting, and then stopped, and its data swapped.
 *   3. The decision is an entry in every host's history. Only then is any member unblocked.
 *
 * The job's own host goes forward once its log has the intent to decide. A host that takes the job over goes forward if
 * any host has the decision, and else back. */

#include "engine/aftermath.h"
#include "engine/backup/proof.h"
#include "engine/steps/skeleton.h"
#include "engine/steps/trial.h"
#include "engine/work.h"
#include "inspect/view.h"

extern const Examination restore_examination;
extern const Verification restore_verification;
extern const Step step_restore_unpack, step_restore_stage, step_restore_try, step_restore_save, step_restore_block,
        step_restore_config, step_restore_swap, step_restore_decide, step_restore_start;

/* ---- state.c ---- */

typedef struct RestoredCluster {
        const char *token;
        int64_t bump;            /* by how much the revision is raised */
        int64_t revision;        /* the least after the restore */
        const char *old_cluster; /* etcd's ID of the cluster that it replaces, in hexadecimal */
} RestoredCluster;
DECLARE_RECORD_PART(RestoredCluster, restored_cluster);

typedef struct RestoreNotes {
        const RestoredCluster *cluster;
        bool decision_recorded; /* on every host that takes part */
} RestoreNotes;
DECLARE_RECORD_PART(RestoreNotes, restore_notes);

/* The parts of PreviewNote. */
typedef enum PlanPart { PLAN_FOUND, PLAN_ACTION, PLAN_LOSS, _PLAN_PART_MAX } PlanPart;

typedef struct RestoreState {
        Backup *backup;
        bool previews;               /* the job is a rescue that only shows its plan */
        char **plan[_PLAN_PART_MAX]; /* with `previews`: the lines of restore_say() */
        bool members_of_backup;      /* this host knows no cluster, so the members are the backup's */
} RestoreState;

/* Makes a RestoreState the job's state, and opens the backup if the options name one. */
int restore_open_backup(Work *w, Error **reterr) _must_check_;
void restore_state_free(void *state);

/* Returns NULL if no backup was opened, as in a recovery. */
Backup *restore_backup(const Work *w);

void restore_describe_aftermath(Work *w, Aftermath *aftermath);

/* Returns whether the host has the vendor's software, but no member: it gets the backup's configuration. */
static inline bool host_is_fresh(const Work *w, const Host *h) {
        return host_is_member(h) && host_facts_known(&h->facts) && !h->facts.has_config && !h->facts.config_error;
}

/* ---- restore-data.c: shared with a rescue from a backup ---- */

/* Asks all members whether they can restore, proves the backup, reports what it lacks and whom it locks out, and notes
 * in the log what the later steps need. `v` has the cluster as it is. */
int restore_prepare(Work *w, const View *v, const HostFacts *own, Error **reterr) _must_check_;
/* Stages the backup's data on a host, as a member of that initial-cluster. With `keep_used`, an undo keeps the data
 * if etcd has run on it. Safe to call from on_hosts(). */
int restore_stage_host(Work *w, Host *h, const char *step, const char *cluster, bool keep_used,
                       Error **reterr) _must_check_;
/* Calls an action of Restore that takes no more than what the roster says. Safe to call from on_hosts(). */
int restore_act(Work *w, Host *h, const char *step, const char *action, Error **reterr) _must_check_;
/* Returns the backup's passwords for a request to Configure, or NULL if it has none. */
const json_t *restore_passwords(const Work *w);
/* Checks that the restored cluster has the backup's revision, and gives the client folders its ID. */
int restore_adopt_cluster(Work *w, const EtcdStatus *status, Error **reterr) _must_check_;
/* Logs a line of the plan. A probe returns it among its notes, and a preview stores it for its summary. */
void restore_say(Work *w, PlanPart part, const char *format, ...) _printf_(3, 4);

/* ---- restore-try.c ---- */

/* Returns the command for the same restore without one more member. Caller frees. */
char *restore_command_without(const Work *w, const Host *h);
/* Returns the trial of the data that a step has staged. */
Trial restore_trial(const Work *w, const char *staged_by);

/* ---- restore-start.c ---- */

/* Plan.finish_host: gives the decision to a host that has missed it, and starts its member. */
int restore_finish_host(Work *w, Host *h, Error **reterr) _must_check_;
