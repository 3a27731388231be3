/* SPDX-License-Identifier: LGPL-2.1-or-later */

#include "catch-up.h"

#include <assert.h>

#include "basic/failpoint.h"
#include "disk/lock-file.h"
#include "engine/member-stop.h"
#include "engine/recover/converge.h"
#include "engine/retry.h"
#include "engine/roster-file.h"
#include "engine/steps/nodes.h"
#include "engine/steps/steps.h"
#include "orders.h"
#include "tell.h"

#define STEP_CATCH_UP "left-out" /* the step's name in the calls to the host */

typedef struct CatchUp {
        Exchange *exchange;
        const Peer *peer;
        const History *history;
        const EntryHost *self;
        OrderVerdict verdict; /* the verdict on the host's order in `history` */
        HostFacts facts;
        char *step;      /* the step that changes the host's files; it names their snapshot */
        bool configured; /* the job that had locked the host was the last to change the members, and is finished */
} CatchUp;

static void catch_up_done(CatchUp *c) {
        host_facts_done(&c->facts);
        free(c->step);
}

static bool is_to_stop(const CatchUp *c) {
        return c->self->left_by && c->verdict == ORDER_DUE;
}

/* The calls are made in the name of a job that has ended, with the host's copy of its plan where there is one. */
static int open_work(const CatchUp *c, const char *job, const PortablePlan *plan, const char *coordinator, Work **ret,
                     Host **ret_host, Error **reterr) {
        const Work *base = c->exchange->work;
        _cleanup_(work_freep) Work *w = NULL;
        Host *host = NULL;
        int r;

        r = work_new_probe(&plan->job, base->lookup, base->dir, base->cancel_fd, &w, reterr);
        if (r < 0)
                return r;

        json_decref(TAKE_PTR(w->reporter.warnings)); /* warnings go to the journal only */
        w->job = xstrdup(job);

        if (plan->plan.hosts) {
                r = work_take_roster(w, &plan->plan, "the job's plan", reterr);
                if (r < 0)
                        return r;
        }
        FOREACH_HOST (h, w, HOSTS_ALL)
                if (streq(h->address, c->self->address) && (!host || h->joins > 0))
                        host = h;
        if (!host)
                host = work_add_host(w, c->self->address, NULL, 0, NULL, NULL, 0);
        host_set_lost(host, false);
        host_client_set_entry(host->client, history_last_id(c->history));
        host_client_set_coordinator(host->client, coordinator);

        *ret = TAKE_PTR(w);
        *ret_host = host;
        return 0;
}

/* ---- the job that has locked the host ---- */

/* A job's end is reported while the host still has the lock, so a crash can repeat the message but cannot lose it. */

static int try_to_finish(Work *w, void *host, Error **reterr) {
        return host_converge_forward(w, host, reterr);
}

static void tell_of_finish(const CatchUp *c, const Work *w, const HistoryEntry *entry) {
        _cleanup_free_ char *undo = NULL;

        if (job_adds_members(w->request->kind) && !w->request->kind->removes && !entry->ends && entry->host &&
            entry->number == c->history->n)
                undo = format("To undo the job, run on %s: dhetcd rollback %s", entry->host, w->job);
        tell_of_job_end(c->history, w->job, c->self->address, "has completed its part of", undo);
}

/* After a failure the host keeps the lock, and the next round tries again. See other_job_yields() for the way out. */
static int finish_job(CatchUp *c, Work *w, Host *h, const HistoryEntry *entry, Error **reterr) {
        const EntryMark *changed = c->history->last.changed;
        int r;

        FOREACH_HOST (node, w, HOSTS_NEW)
                host_set_promoted(node, true);
        w->roster.decided = w->roster.decided || w->roster.entry;

        r = work_retry(w, &(Retry){ .timeout = HOST_UNREACHABLE_USEC, .interval = VERIFY_INTERVAL }, try_to_finish, h,
                       reterr);
        if (r < 0)
                return r;

        /* A rollback of the job compares the host with this snapshot. */
        r = host_snapshot(h->client, w->job, step_unlock.name, CALL_TIMEOUT, h->digest, /* ret_omitted= */ NULL,
                          reterr);
        if (r < 0)
                return r;

        tell_of_finish(c, w, entry);
        c->configured = changed && streq(changed->job, w->job);
        return host_unlock(h->client, w->job, "succeeded", CALL_TIMEOUT, reterr);
}

static int drop_lock(const CatchUp *c, Work *w, Host *h, const char *outcome, Error **reterr) {
        tell_of_job_end(c->history, w->job, c->self->address, "drops the lock of", NULL);
        return host_unlock(h->client, w->job, outcome, CALL_TIMEOUT, reterr);
}

static int undo_job(const CatchUp *c, Work *w, Host *h, Error **reterr) {
        int r;

        r = host_undo(h->client, w->job, w->config->step_timeout_usec, &h->kept_files, reterr);
        if (r < 0)
                return r;

        tell_of_job_end(c->history, w->job, c->self->address, "has rolled back its part of", NULL);
        return host_unlock(h->client, w->job, "rolled-back", CALL_TIMEOUT, reterr);
}

/* A person may have made a member of the node while it still had the lock of an addition that was rolled back. A later
 * job may have recorded that member. `then` is the host in the job's entry, or NULL. */
static Fact has_joined_by_hand(const CatchUp *c, const EntryHost *then) {
        _cleanup_(etcd_members_freep) EtcdMembers *list = NULL;
        const MemberIdentity *data = &c->facts.identity;

        if ((c->self->member && (!then || then->member)) ||
            (data->member_id == 0 && host_facts_data_is_known(&c->facts)))
                return FACT_NO;

        list = exchange_ask_members(c->exchange, &c->history->last);
        if (list && data->member_id != 0)
                return fact_of(list_has_identity(list, data));
        if (list)
                return etcd_members_find_address(list, c->self->address) ? FACT_UNKNOWN : FACT_NO;

        /* The job has removed the member that it has recorded, and a member that is added later gets another ID. */
        if (then && !then->member && data->member_id != 0 && data->member_id == then->identity.member_id)
                return FACT_NO;
        return FACT_UNKNOWN;
}

static JobEnd end_of_job(const CatchUp *c, const HistoryEntry *entry, bool missed) {
        if (!entry->id)
                return JOB_END_NONE;
        if (!streq(entry->job, c->facts.lock.job))
                return JOB_END_BY_OTHER;
        if (entry->number == c->history->n && (entry->open || !missed))
                return JOB_END_AT_WORK;
        return entry->back ? JOB_END_BACK : JOB_END_FORWARD;
}

static int gather_lock_facts(const CatchUp *c, const HistoryEntry *entry, PortablePlan *ret_plan, LockFacts *ret,
                             Error **reterr) {
        const EntryHost *then = entry_find_host(entry, c->self->address);
        _cleanup_(recall_answer_done) RecallAnswer records = {};
        int local = address_is_local(c->facts.lock.coordinator), r;
        bool missed = then && then->missed > 0;

        r = host_recall(c->peer->client, c->facts.lock.job, CALL_TIMEOUT, &records, reterr);
        if (r < 0)
                return r;

        *ret = (LockFacts){
                .end = end_of_job(c, entry, missed),
                .missed = missed || entry->open,
                .former = c->self->left_by,
                .to_stop = is_to_stop(c),
                .recorded = records.outcome,
                .blocked = c->facts.unit.blocked,
                .own_job = local < 0 ? FACT_UNKNOWN : fact_of(local > 0),
        };
        if (host_plan_find(c->facts.lock.job, ret_plan) || !records.known)
                ret->has_plan = fact_of(ret_plan->plan.hosts);
        if (verdict_on_lock(ret) == LOCK_WAITS)
                ret->joined = has_joined_by_hand(c, then);
        return 0;
}

static const char *missing_fact(const CatchUp *c, const LockFacts *f) {
        if (f->joined != FACT_UNKNOWN)
                return f->has_plan == FACT_UNKNOWN ? "its plan cannot be read" : "this host's addresses are unknown";
        if (!host_facts_data_is_known(&c->facts))
                return "this host may have become a member, and its config.yaml or data directory cannot be read";
        return "this host may have become a member, and no member with a quorum answers";
}

static int end_locking_job(CatchUp *c, Error **reterr) {
        const char *job = c->facts.lock.job;
        _cleanup_(history_entry_done) HistoryEntry entry = {};
        _cleanup_(portable_plan_done) PortablePlan plan = {};
        _cleanup_(work_freep) Work *w = NULL;
        LockVerdict verdict;
        LockFacts facts;
        Host *h;
        int r;

        r = history_find_job(c->history, job, 0, &entry);
        if (r < 0)
                return r;

        r = gather_lock_facts(c, &entry, &plan, &facts, reterr);
        if (r < 0)
                return r;

        verdict = verdict_on_lock(&facts);
        if (verdict == LOCK_IN_USE)
                return fail(reterr, -EBUSY, "job %s is still at work", job);
        if (verdict == LOCK_WAITS)
                return fail(reterr, -EAGAIN, "it keeps the lock of job %s for now: %s", job, missing_fact(c, &facts));
        if (verdict == LOCK_FOR_ORDER)
                return 0;

        r = open_work(c, job, &plan, c->facts.lock.coordinator, &w, &h, reterr);
        if (r < 0)
                return r;

        if (verdict == LOCK_UNDO)
                return undo_job(c, w, h, reterr);
        if (verdict == LOCK_FINISH)
                return finish_job(c, w, h, &entry, reterr);
        return drop_lock(c, w, h, verdict == LOCK_RELEASE ? "succeeded" : NULL, reterr);
}

/* ---- an order ---- */

/* Finds the entry in which each member's certificates have last changed. */
static int add_certificates(const History *history, Work *w) {
        size_t lacking = 0;

        FOREACH_ITEM (host, &history->last, hosts)
                lacking += host->member && host->certificate;

        for (unsigned n = history->n; n > 0 && lacking > 0; n--) {
                _cleanup_(history_entry_done) HistoryEntry e = {};
                int r;

                r = history_get(history, n, &e);
                if (r < 0)
                        return r;

                FOREACH_HOST (h, w, HOSTS_MEMBERS) {
                        const EntryHost *host = entry_find_host(&e, h->address);

                        if (h->facts.tls || !host || !host->tls)
                                continue;
                        h->facts.tls = tls_facts_copy(&(TlsFacts){ .client = *host->tls }, &h->facts.pool);
                        lacking--;
                }
        }
        return 0;
}

static int by_member_name(const void *a, const void *b) {
        return strverscmp(((const RosterHost *) a)->name ?: "", ((const RosterHost *) b)->name ?: "");
}

static void plan_last_state(const HistoryEntry *last, PortablePlan *ret) {
        RosterHost *hosts = pool_calloc(&ret->pool, last->n_hosts, sizeof(RosterHost));
        size_t n = 0;

        FOREACH_ITEM (host, last, hosts)
                if (host->left_by || (host->member && host->name && host->peer_url))
                        hosts[n++] = (RosterHost){
                                .address = host->address,
                                .hostname = host->hostname,
                                .name = host->name,
                                .number = host->member,
                                .peer_url = host->peer_url,
                                .client_url = host->client_url,
                                .member = host->member,
                                .leaves = !host->member,
                        };
        qsort(hosts, n, sizeof(RosterHost), by_member_name);
        ret->plan = (RosterRecord){ .cluster_id = last->cluster_id, .hosts = hosts, .n_hosts = n };
}

/* In the state "new", whoever starts a member that was left out would found an empty cluster without passwords. */
static json_t *config_values(const CatchUp *c, Work *w) {
        _cleanup_free_ char *cluster = NULL;

        if (!c->self->member)
                return JSON_STRINGS("initial-cluster-state", "existing");

        cluster = work_initial_cluster(w, NULL);
        return JSON_STRINGS("initial-cluster", cluster, "initial-cluster-state", "new");
}

static int configure_host(const CatchUp *c, Work *w, Host *h, Error **reterr) {
        _cleanup_(membership_record_done) MembershipRecord membership = {};
        _cleanup_json_ json_t *values = config_values(c, w);
        int r;

        r = add_certificates(c->history, w);
        if (r < 0)
                return r;

        nodes_membership(w, NODES_REHEARSAL, &membership);

        const ConfigureRequest request = { .values = c->self->member || (c->self->left_out && c->facts.has_config)
                                                             ? values
                                                             : NULL,
                                           .membership = &membership,
                                           .renew = true };

        return host_configure(h->client, w->job, c->step, &request, CALL_TIMEOUT, reterr);
}

static int stop_member(Work *w, Host *h, Error **reterr) {
        int r;

        r = member_retire(w, h, reterr);
        if (r < 0)
                return r;

        FAILPOINT("history", "catch-up", "stopped");

        /* An earlier job may have blocked the start. */
        return host_restore(h->client, w->job, STEP_CATCH_UP, &(RestoreRequest){ .action = "unblock" },
                            w->config->step_timeout_usec, reterr);
}

static int change_host(const CatchUp *c, Work *w, Host *h, Error **reterr) {
        int r;

        if (is_to_stop(c)) {
                r = stop_member(w, h, reterr);
                if (r < 0)
                        return r;
        }

        r = configure_host(c, w, h, reterr);
        if (r < 0)
                return r;

        if (!is_to_stop(c))
                tell_of_update(c->history, w->job, h->address, c->step);
        return 0;
}

/* The host's facts show the stop, so a crash can repeat this message, but cannot lose it. */
static void tell_if_stopped(const CatchUp *c) {
        _cleanup_(host_facts_done) HostFacts after = {};

        if (c->verdict != ORDER_NONE && c->self->left_by &&
            host_describe(c->peer->client, CALL_TIMEOUT, &after, NULL) >= 0)
                tell_of_stop(c->history, c->self, &after, c->step);
}

static int carry_out_order(CatchUp *c, const char *job, Error **reterr) {
        _cleanup_(recall_answer_done) RecallAnswer records = {};
        _cleanup_(portable_plan_done) PortablePlan plan = {};
        _cleanup_(work_freep) Work *w = NULL;
        LockRequest lock = { .reopen = true };
        int changed = 0, r;
        Host *h;

        r = host_recall(c->peer->client, job, CALL_TIMEOUT, &records, reterr);
        if (r < 0)
                return r;

        lock.coordinator = records.by ?: c->exchange->peers->address;
        if (streq(records.lock.job, job))
                lock.coordinator = records.lock.coordinator;
        else
                lock.instead_of = c->facts.lock.job;

        plan_last_state(&c->history->last, &plan);

        r = open_work(c, job, &plan, lock.coordinator, &w, &h, reterr);
        if (r < 0)
                return r;

        r = host_lock(h->client, job, &lock, CALL_TIMEOUT, reterr);
        if (r < 0)
                return r;

        FAILPOINT("history", "catch-up", "locked");

        if (streq(c->facts.cluster_id, c->history->last.cluster_id))
                changed = change_host(c, w, h, reterr);
        if (changed == -ECANCELED)
                return changed;
        FAILPOINT("history", "catch-up", "changed");

        r = host_unlock(h->client, job, changed < 0 ? NULL : "succeeded", CALL_TIMEOUT, reterr);
        if (r < 0)
                return r;

        return changed;
}

static const char *job_of_order(const CatchUp *c) {
        assert(c->verdict != ORDER_NONE);

        return c->self->left_by ?: c->history->last.changed->job;
}

/* Returns the job whose order the host has yet to carry out, or NULL. */
static const char *ordering_job(const CatchUp *c) {
        if (c->verdict == ORDER_NONE || verdict_ends_order(c->verdict) || c->configured)
                return NULL;
        return job_of_order(c);
}

static bool has_stale_lock(const CatchUp *c) {
        if (!job_id_is_valid(c->facts.lock.job) || !c->facts.lock.coordinator)
                return false;

        /* An order that was interrupted has left its own lock. */
        if (verdict_ends_order(c->verdict) && streq(c->facts.lock.job, job_of_order(c)))
                return true;
        return streq(c->facts.lock.job, c->peer->status.state.stale_lock);
}

int exchange_catch_up(Exchange *x, Error **reterr) {
        const Peer *p = x->peers;
        _cleanup_(catch_up_done) CatchUp c = { .exchange = x, .peer = p, .history = peer_goal(p) };
        const EntryHost unnamed = { .address = p->address };
        int r;

        if (address_is_local(p->address) <= 0)
                return fail(reterr, -EBUSY, "this host does not have the address %s", p->address);
        if (p->expelled && !verdict_to_string(p->verdict) && !verdict_ends_order(p->verdict))
                return fail(reterr, -EBUSY, "the order is not confirmed");

        /* A host repeats the result of a step that it has made before, so each entry has a step of its own. */
        c.step = format(STEP_CATCH_UP "-%u", c.history->n);

        c.verdict = c.history == &p->source->history ? p->verdict : ORDER_NONE;
        c.self = peer_in_entry(p, &c.history->last) ?: &unnamed;
        r = host_describe(p->client, CALL_TIMEOUT, &c.facts, reterr);
        if (r < 0)
                return r;

        FAILPOINT("history", "catch-up", "begin");

        if (has_stale_lock(&c) &&
            !(is_to_stop(&c) && streq(c.facts.lock.job, c.self->left_by) && !c.history->last.back)) {
                r = end_locking_job(&c, reterr);
                if (r < 0)
                        return r;
        } else if (c.facts.lock.job && !streq(c.facts.lock.job, ordering_job(&c)))
                return fail(reterr, -EBUSY, "job %s is still at work", c.facts.lock.job);

        if (c.verdict == ORDER_UNPROVEN)
                tell_of_unproven_order(c.history, c.self);

        if (ordering_job(&c)) {
                if (c.verdict != ORDER_DUE)
                        return fail(reterr, -EBUSY, "the order is not confirmed");

                r = carry_out_order(&c, ordering_job(&c), reterr);
                if (r < 0 && r != -ECANCELED && !p->status.state.failure)
                        tell_if_stopped(&c);
                if (r < 0)
                        return r;
        }

        tell_if_stopped(&c);
        FAILPOINT("history", "catch-up", "done");
        return 0;
}
