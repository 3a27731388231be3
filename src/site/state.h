/* SPDX-License-Identifier: LGPL-2.1-or-later */
#pragma once

#include "deephaven/cnf/cnf-changes.h"
#include "engine/notes.h"
#include "protocol/deephaven-facts.h"

/* What this layer and those above it, up to src/hooks, know about a job in this process alone. InstallNotes
 * has the state that survives a crash. */
typedef struct InstallerState {
        bool before_installer;   /* the examination leaves out what the installer will provide */
        bool after_installer;    /* the examination refuses a new node for which the installer has not provided that */
        char **installer_output; /* the last lines of a failed first run, which that refusal quotes */
        bool may_upgrade;        /* the installer is not known to install the current version of Deephaven */
        EtcdMembers *members_before; /* the member list before the installer; NULL in a recovery */

        /* Whether this worker may start Deephaven's services; see services/may-act.h. */
        bool may_be_taken_over;      /* another host has the job, or this recovery has not ruled that out yet */
        const char *start_forbidden; /* see services_forbid_start() */
        bool start_refused;          /* processes_may_start() has returned false when it was last asked */
        uint64_t next_early_start; /* CLOCK_BOOTTIME: a waiting rollback does not try to start them before this time */

        struct FirstJob *first_job; /* the notes of the job that this one repeats; see services/first-job.h */
        const char *own_cnf;        /* SHA-256 of the installer's cluster.cnf after this repetition's own edits */

        Pool *cnf_pool;         /* has those two, and the results of work_match_cnf() */
        json_t *host_addresses; /* the answers that it has asked for; see CnfEvidence */

        CnfChanges pending_changes; /* see pending.h */
        char **logged_changes;
        bool regenerates_cnf; /* the job runs the jar, so the generated part of cluster.cnf needs no approval */
} InstallerState;

void *installer_state_new(void);
void installer_state_free(void *state);

static inline InstallerState *installer_state(const Work *w) {
        return w->hook_state;
}

/* A service that the job has started after the installer, or has seen running since. If the service is stopped later, a
 * person has probably done that. */
typedef struct HandledService {
        const char *host, *name;
        bool started; /* by the job */
} HandledService;
DECLARE_RECORD_PART(HandledService, handled_service);

/* An etcd member that was running before the current run of the installer; see installer/members.h. */
typedef struct RunningMember {
        const char *host;
        const char *digest;     /* of the facts that identify its configuration, data and binary */
        const char *version;    /* of etcd; NULL if the member was not serving */
        const char *invocation; /* the ID that its stopped unit had when the job was about to start it, or NULL */
} RunningMember;
DECLARE_RECORD_PART(RunningMember, running_member);

typedef struct InstallNotes {
        bool complete;                         /* the installer has run to its end */
        bool exit_unconfirmed;                 /* master_install.sh may not have exited by itself */
        bool old_is_alive;                     /* the replaced member was running when the job started */
        const char *runs;                      /* see install_describe_runs() */
        const char *cnf_original, *cnf_edited; /* SHA-256 of cluster.cnf before the job's edit, and after the jar */
        const char *cluster_unknown;           /* why install_query_cluster() failed last */
        const char *reinstalls_for;            /* see install_note_cluster() */
        const char *old_node;                  /* the label of the replaced member in cluster.cnf; see old-node.h */
        bool first_run_left_out;               /* the installer is to run only after the addition */
        const char *installs;                  /* as in PlanAnswer, like the next one */
        char *const *lost_roles;
        const char *old_name; /* the NAME of the node that is deleted with those roles */

        const DeephavenFacts *deephaven_before; /* of each host; services/ask.h */
        size_t n_deephaven_before;
        const HandledService *handled_services;
        size_t n_handled_services;
        const RunningMember *running_members; /* empty once the job has dealt with them after the run */
        size_t n_running_members;
        const char *start_forbidden; /* see services_forbid_start() */
        const Hint *restart_tasks;   /* services/restarts.h */
        size_t n_restart_tasks;
} InstallNotes;
DECLARE_RECORD_PART(InstallNotes, install_notes);

static inline const char *installer_dir(const Work *w) {
        return w->request->options.installer_dir;
}

/* Returns whether the job can reach the nodes of cluster.cnf through the installer's ssh login. */
static inline bool job_has_login(const Work *w) {
        return installer_dir(w) && (w->request->kind->runs_installer || w->request->kind->rehearses);
}

/* Returns whether the job is of a type that starts the services which its installer has left stopped. */
static inline bool job_starts_services(const Work *w) {
        return w->request->kind->runs_installer && w->request->kind->adds;
}

/* Returns whether the installer is to run only up to the failure that the Deephaven procedure expects. */
static inline bool install_expects_setup_check(const Work *w) {
        return streq(w->request->options.expect, "etcd-setup-check");
}
