/* SPDX-License-Identifier: LGPL-2.1-or-later */
#pragma once

/* dhetcd renew. Until the point of no return every member and client trusts the old certificates too, so each host can
 * get its old files back without a restart. The job's own log decides its recovery. Before members with expired
 * certificates are restarted, every host gets the decision too, so that a takeover goes forward; see
 * tests/model/renew.pml. */

#include "engine/work.h"

/* Notes in the job's log. */
#define RENEWAL_EXPIRED "expired" /* true: the members are restarted together */
#define RENEWAL_RESUMED "resumed" /* true: the package is that of an earlier job's first phase */
#define RENEWAL_FORCED "forced"   /* true: --force was given, in this job or in its first phase */
#define RENEWAL_TLS "renewed-tls" /* { ADDRESS: the fact "tls" that the member will have } */
#define RENEWAL_PAUSES "pauses"   /* a sentence: why the job ends after its first phase */
#define RENEWAL_NEW_CA "new-ca"   /* true: clients have to learn a CA */

static inline bool renewal_noted(const Work *w, const char *note) {
        return w->transaction && txn_recall(w->transaction, note);
}

/* ---- renew-probe.c ---- */

/* Returns when the first certificate of one port of the fact "tls" expires, or its CA; UINT64_MAX if it has none. */
uint64_t port_expires(const PortFacts *port);
uint64_t member_expires(const Host *h); /* the same for both ports of a host */

/* Returns whether a member's certificate had expired when the job began. */
bool renewal_is_expired(const Work *w);

/* ---- outside-clients.c ---- */

/* Names the hosts of cluster.cnf that the job does not change. *ret is NULL if there is none. Where the file cannot be
 * read, it is a phrase for any other host. Caller frees. */
int outside_hosts(const Work *w, char **ret) _must_check_;

/* Records and logs what the operator has to do for the clients. */
int outside_clients_advise(Work *w, char **reterr) _must_check_;

/* ---- first-phase.c: the package between the two jobs of a renewal; only root can read it ---- */

#define FIRST_PHASE_RECORD DHETCD_STATE_DIR "/renewal.json"

/* Returns 1 and { "job", "force" } of the first phase that was done for exactly these members, else 0. Caller frees. */
int first_phase_find(const Work *w, json_t **ret, char **reterr) _must_check_;
int first_phase_keep(const Work *w, char **reterr) _must_check_;
int first_phase_take(const Work *w, char **reterr) _must_check_; /* as the job's package */
int first_phase_forget(char **reterr) _must_check_;

/* ---- renew-trust.c ---- */

/* Has the host trust the new certificates beside the old ones; with `check`, only checks that it could. */
int renewal_trust_host(Work *w, Host *h, bool check, char **reterr) _must_check_;

/* ---- renew-finish.c ---- */

/* Plan.finish_host. A host that has missed the last steps trusts the old CA too, which does no harm. */
int renewal_finish_host(Work *w, Host *h, char **reterr) _must_check_;

extern const Step step_renew_probe, step_renew_generate, step_renew_prepare, step_renew_backup, step_renew_trust,
        step_renew_members, step_renew_clients, step_renew_gate, step_renew_restart, step_renew_finish,
        step_renew_retire;
