/* SPDX-License-Identifier: LGPL-2.1-or-later */
#pragma once

/* dhetcd renew. Until the point of no return every member and client trusts the old certificates too, so each host can
 * get its old files back without a restart. The job's own log decides its recovery. Before any later step, every
 * host has the decision in its history, so that a takeover goes forward; see
 * tests/model/renew.pml. */

#include "disk/history/history.h"
#include "engine/notes.h"
#include "engine/steps/skeleton.h"
#include "guidance/tasks.h"
#include "engine/work.h"

typedef struct RenewNotes {
        bool expired;       /* the members are restarted together */
        bool no_quorum;     /* too few members could start, so none is restarted: a rescue or a restore follows */
        bool resumed;       /* the package is that of an earlier job's first phase */
        bool forced;        /* --force has allowed another issuer, in this job or in its first phase */
        bool new_ca;        /* clients have to learn a CA */
        bool relearns;      /* a member has lost what the first phase had made it trust */
        uint64_t ca_usec;   /* CLOCK_REALTIME: when the client files of all hosts had the new CA */
        const json_t *tls;  /* { ADDRESS: the fact "tls" that the member will have } */
        const char *pauses; /* why the job ends after its first phase */
} RenewNotes;
DECLARE_RECORD_PART(RenewNotes, renew_notes);

/* Returns whether a member's certificate had expired when the job began. */
static inline bool renewal_is_expired(const Work *w) {
        return NOTES(w, renew_notes).expired;
}

/* Returns the certificates that a member will have; NULL if they are not noted. */
const TlsFacts *renewed_tls(const Work *w, const char *address, Pool **pool);

/* ---- examine.c ---- */

/* Returns when the first certificate of one port of the fact "tls" expires, or its CA; UINT64_MAX if it has none. */
uint64_t port_expires(const PortFacts *port);
uint64_t member_expires(const Host *h); /* the same for both ports of a host */

/* ---- partial.c: expired certificates, and members that are off or have no usable data ---- */

/* Refuses the job for such a member or, with --partial, arranges the roster without it. */
int partial_choose_members(Work *w, View *v, Error **reterr) _must_check_;
/* Step.check of the steps that need a quorum. */
int partial_needs_quorum(Work *w, Error **reterr) _must_check_;

/* ---- renew-try.c ---- */

/* Fails if a member's allowed-cn would refuse a new peer certificate. */
int renewal_check_allowed_names(const Work *w, Error **reterr) _must_check_;

/* ---- outside-clients.c ---- */

/* Names the hosts of cluster.cnf that the job does not change. *ret is NULL if there is none. Where the file cannot be
 * read, it is a phrase for any other host. Caller frees. */
char *outside_hosts(const Work *w);

void renewal_list_tasks(Work *w, Tasks *left); /* Plan.list_tasks */

/* ---- running-processes.c ---- */

/* Refuses a second phase that would certainly cut off a process. In a plan, also reports the processes that need a
 * restart. A job reports them at its end instead. */
int renewal_check_processes(Work *w, View *v, Error **reterr) _must_check_;

/* Returns 1 and the reason for a pause if Deephaven may be running on a host of the job, and otherwise 0. */
int renewal_find_running(Work *w, char **ret_why) _must_check_;

/* ---- first-phase.c: the package between the two jobs of a renewal; only root can read it ---- */

/* Reads the history. Returns 1 if it has a first phase for exactly these members, else 0. */
int first_phase_find(const Work *w, History *ret, Error **reterr) _must_check_;
bool first_phase_is_kept_here(const HistoryEntry *last);
int first_phase_take(const Work *w, Error **reterr) _must_check_;    /* as the job's package */
int first_phase_describe(Work *w, HistoryEntry *entry) _must_check_; /* Plan.describe_entry */

/* ---- renew-trust.c ---- */

/* Has the host trust the new certificates beside the old ones; with `check`, only checks that it could. */
int renewal_trust_host(Work *w, Host *h, bool check, Error **reterr) _must_check_;

/* ---- renew-finish.c ---- */

/* Plan.finish_host. A host that has missed the last steps trusts the old CA too, which does no harm. */
int renewal_finish_host(Work *w, Host *h, Error **reterr) _must_check_;

extern const Examination renew_examination;
extern const Step step_renew_generate, step_renew_prepare, step_renew_backup, step_renew_trust, step_renew_members,
        step_renew_clients, step_renew_try, step_renew_gate, step_renew_restart, step_renew_finish, step_renew_retire;
