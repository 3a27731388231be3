/* SPDX-License-Identifier: LGPL-2.1-or-later */

#include "hosts.h"

#include "basic/advice.h"
#include "basic/error.h"
#include "basic/threads.h"
#include "deephaven/installation-host.h"
#include "engine/recover/lost-host.h"
#include "notes.h"

int skip_step(Error **ret_why, const char *why) {
        (void) fail(ret_why, -EALREADY, "%s", why);
        return 0;
}

int describe_address(Work *w, const char *address, HostFacts *ret) {
        _cleanup_(host_client_freep) HostClient *client = NULL;
        int r;

        if (address_check(address) < 0)
                return 0;

        /* An installation host has no key, and failed logins might get it banned. */
        if (on_installation_host() && address_is_local(address) <= 0)
                return 0;

        client = work_new_client(w, address, address_is_local(address) > 0);
        r = host_describe(client, CALL_TIMEOUT, ret, NULL);
        if (r == -ECANCELED)
                return r;
        return r >= 0;
}

int describe_host(Work *w, Host *h, Error **reterr) {
        host_facts_done(&h->facts);
        return host_describe(h->client, CALL_TIMEOUT, &h->facts, reterr);
}

int snapshot_host(Work *w, Host *h, Error **reterr) {
        _cleanup_free_ char *omitted = NULL;
        int r;

        r = host_snapshot(h->client, w->job, w->step->name, CALL_TIMEOUT, h->digest, &omitted, reterr);
        if (r < 0)
                return r;

        if (omitted)
                work_event(w, EVENT_SNAPSHOT_INCOMPLETE, LOG_WARNING, h, "The snapshot of %s before \"%s\" omits %s",
                           h->address, w->step->name, omitted);
        return 0;
}

int lock_for_job(Work *w, Host *h, LockRequest request, Error **reterr) {
        request.coordinator = work_this_host(w)->address;
        return host_lock(h->client, w->job, &request, CALL_TIMEOUT, reterr);
}

static int send_plan(Work *w, Host *h, Error **reterr) {
        _cleanup_json_ json_t *plan = NULL;
        int r;

        if (h->hold == HOLD_NONE)
                return 0;

        r = work_portable_plan(w, &plan, reterr);
        if (r < 0 || !plan)
                return r;

        return lock_for_job(w, h, (LockRequest){ .plan = plan, .reopen = w->revert != REVERT_NONE }, reterr);
}

int distribute_plan(Work *w, Error **reterr) {
        int r = work_save_plan(w, reterr);

        return r < 0 ? r : on_hosts(w, NULL, send_plan, reterr);
}

bool others_were_asked(const Work *w) {
        for (size_t i = 0; i < w->steps.n; i++)
                if (w->steps.steps[i]->locks_all)
                        return txn_was_begun(w->transaction, w->steps.steps[i]);
        return false;
}

/* ---- what they print ---- */

static void relay(Work *w, Host *h, const char *step, const char *script) {
        _cleanup_free_ char *unit = format(DHETCD_EXEC_UNIT, w->job, step, script);
        _cleanup_free_ Error *why = NULL;
        _cleanup_strv_ char **lines = NULL;
        int r;

        if (json_has_string(h->relayed, unit))
                return;
        r = host_script_output(h->client, w->job, step, script, CALL_TIMEOUT, &lines, &why);
        if (r < 0)
                work_event(w, EVENT_REPORT_INCOMPLETE, LOG_WARNING, h, "The output of a script is incomplete here: %s",
                           CAUSE(why, r), advise_on(h->address, "For the full output, run", "journalctl -u %s", unit));
        else
                work_relay(w, h, unit, lines);
        json_array_append_new(h->relayed, json_string(unit));
}

/* A step may do the work of the next one early, as "trust-new-ca" does for "unpack". */
static bool may_have_run(const Work *w, size_t i) {
        if (txn_was_begun(w->transaction, w->steps.steps[i]))
                return true;
        return w->reporter.undoing && i > 0 && w->steps.steps[i]->node == 0 &&
               txn_was_begun(w->transaction, w->steps.steps[i - 1]);
}

static int relay_host(Work *w, Host *h, Error **reterr) {
        if (!h->relayed)
                h->relayed =
                        json_deep_copy(json_object_get(NOTES(w, engine_notes).relayed, h->address)) ?: json_array();
        for (size_t i = 0; i < w->steps.n; i++) {
                const Step *s = w->steps.steps[i];
                const char *const *script = work_changes(s, h) && may_have_run(w, i) ? s->scripts : NULL;

                for (; script && *script; script++)
                        relay(w, h, s->name, *script);
        }
        return 0;
}

/* This host's output is in its journal already. During a rollback, other hosts are queried only once they are
 * undone. A silent host is left out: with nothing to fetch from it, on_hosts() would record that it answers. */
static bool should_relay(const Work *w, const Host *h) {
        if (h->this_host || h->reach == REACH_SILENT)
                return false;
        return !w->reporter.undoing || h->hold == HOLD_UNDONE;
}

/* That lines cannot be had is no reason to do anything else. */
void relay_scripts(Work *w) {
        const json_t *before = NOTES(w, engine_notes).relayed;
        _cleanup_json_ json_t *relayed = before ? json_deep_copy(before) : json_object();

        (void) (on_hosts(w, should_relay, relay_host, NULL) < 0);
        FOREACH_HOST (h, w, HOSTS_ALL)
                if (json_array_size(h->relayed) > 0)
                        (void) json_object_set(relayed, h->address, h->relayed);
        if (json_object_size(relayed) > 0 && !json_equal(relayed, before))
                (void) (NOTE(w, engine_notes, relayed, relayed, NULL) < 0);
}

/* ---- all hosts at once ---- */

typedef struct Thread {
        Work *w;
        Host *host;
        HostQuery query;
        void *userdata;
        int r;
        Error *why;
} Thread;

static void run_host_thread(void *userdata) {
        Thread *t = userdata;

        t->r = t->query(t->w, t->host, t->userdata, &t->why);
}

/* Returns the threads that have ended, followed by one without a host. */
static Thread *run_threads(Work *w, bool (*wanted)(const Work *w, const Host *h), HostQuery query, void *userdata) {
        Thread *threads = xcalloc(w->roster.n_hosts + 1, sizeof(Thread));
        size_t n = 0;

        FOREACH_HOST (h, w, HOSTS_PRESENT)
                if (!wanted || wanted(w, h))
                        threads[n++] = (Thread){ .w = w, .host = h, .query = query, .userdata = userdata };
        run_in_parallel(run_host_thread, threads, n, sizeof(Thread));
        return threads;
}

int query_hosts(Work *w, HostQuery query, void *userdata) {
        _cleanup_free_ Thread *threads = run_threads(w, NULL, query, userdata);
        int result = 0;

        for (Thread *t = threads; t->host; t++) {
                RET_GATHER(result, t->r);
                free(t->why);
        }
        return result;
}

static int run_host_work(Work *w, Host *h, void *userdata, Error **reterr) {
        const HostWork *work = userdata;

        return (*work)(w, h, reterr);
}

int on_hosts_with(Work *w, bool (*wanted)(const Work *w, const Host *h), HostQuery work, void *userdata,
                  Error **reterr) {
        _cleanup_free_ Thread *threads = run_threads(w, wanted, work, userdata);
        int result = 0;

        for (Thread *t = threads; t->host; t++) {
                Host *h = t->host;

                if (!host_is_lost(h))
                        h->reach = !h->this_host && host_is_unreachable(t->r) ? REACH_SILENT : REACH_ANSWERS;
                if (h->reach == REACH_SILENT && h->role == ROLE_LEFT) /* what has left the cluster holds up no job */
                        t->r = lost_host_leave_out(w, h, CAUSE(t->why, t->r), NULL);
                h->failed = h->failed || t->r < 0;
                if (t->r < 0)
                        error_locate(&t->why, h->address);
                result = fail_also(reterr, result, t->r, t->why);
                free(t->why);
        }
        return result;
}

int on_hosts(Work *w, bool (*wanted)(const Work *w, const Host *h), HostWork work, Error **reterr) {
        return on_hosts_with(w, wanted, run_host_work, &work, reterr);
}

int describe_this_host(const Work *w, HostFacts *ret, Error **reterr) {
        _cleanup_(host_client_freep) HostClient *own = work_new_client(w, "this host", /* local= */ true);

        return host_describe(own, CALL_TIMEOUT, ret, reterr);
}
