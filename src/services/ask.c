/* SPDX-License-Identifier: LGPL-2.1-or-later */

#include "ask.h"

#include <assert.h>

#include "basic/error.h"
#include "basic/threads.h"
#include "compare.h"
#include "engine/notes.h"
#include "engine/recover/lost-host.h"
#include "first-job.h"
#include "inspect/gather.h"
#include "inspect/installation.h"
#include "login.h"
#include "site/state.h"
#include "systemd/host-state.h"

#define QUICK_FAILURE (2 * USEC_PER_SEC)

typedef struct ProcessCall {
        ProcessHosts *hosts;
        size_t index;
        int result;
} ProcessCall;

void process_hosts_done(ProcessHosts *hosts) {
        for (size_t i = 0; i < hosts->n; i++) {
                host_client_free(hosts->items[i].own_client);
                deephaven_facts_done(hosts->facts + i);
        }
        pool_free(hosts->pool);
        *hosts = (ProcessHosts){};
}

static void open_process_host(Work *w, ProcessHost *host) {
        const Host *known = work_find_host(w, host->address);

        if (known)
                host->client = known->client;
        else
                host->client = host->own_client =
                        work_new_client(w, host->address, address_is_local(host->address) > 0);
}

static void process_hosts_open(Work *w, char *const *addresses, ProcessHosts *ret) {
        size_t n = strv_length(addresses);

        assert(ret && ret->n == 0);

        ret->work = w;
        ret->items = pool_calloc(&ret->pool, n, sizeof(ProcessHost));
        ret->facts = pool_calloc(&ret->pool, n, sizeof(DeephavenFacts));

        for (ret->n = 0; ret->n < n; ret->n++) {
                const char *address = pool_strdup(&ret->pool, addresses[ret->n]);

                ret->items[ret->n] = (ProcessHost){ .address = address, .wanted = true };
                ret->facts[ret->n] = (DeephavenFacts){ .host = address, .silent = true, .error = "it was not queried" };
                open_process_host(w, ret->items + ret->n);
        }
}

void process_hosts_open_noted(Work *w, ProcessHosts *ret) {
        const InstallNotes notes = NOTES(w, install_notes);
        _cleanup_strv_ char **addresses = NULL;

        FOREACH_ITEM (host, &notes, deephaven_before)
                strv_append(&addresses, host->host ?: "?");
        process_hosts_open(w, addresses, ret);
}

static int call_wanted_hosts(ProcessHosts *hosts, void (*function)(void *call)) {
        _cleanup_free_ ProcessCall *calls = xcalloc(hosts->n + 1, sizeof(ProcessCall));
        size_t n = 0;

        for (size_t i = 0; i < hosts->n; i++)
                if (hosts->items[i].wanted)
                        calls[n++] = (ProcessCall){ .hosts = hosts, .index = i };
        run_in_parallel(function, calls, n, sizeof(ProcessCall));

        for (size_t i = 0; i < n; i++)
                if (calls[i].result < 0)
                        return calls[i].result;
        return 0;
}

static int ask_once(Work *w, const ProcessHost *host, DeephavenFacts *facts) {
        _cleanup_free_ Error *why = NULL;
        int r;

        if (!host->by_login)
                return inspect_deephaven_of(host->client, host->address, facts);

        r = login_ask(w, host->address, host->admin, facts, &why);
        facts->silent = r < 0;
        if (facts->silent)
                facts->error = pool_text(&facts->pool, error_first_cause(why, r));
        return 0;
}

static void ask_for_processes(void *item) {
        ProcessCall *call = item;
        const ProcessHost *host = call->hosts->items + call->index;
        DeephavenFacts *facts = call->hosts->facts + call->index;
        uint64_t began = now_boot();

        call->result = ask_once(call->hosts->work, host, facts);

        /* A broken connection fails at once, while a lost host has cost a timeout already. */
        if (call->result >= 0 && facts->silent && !host->may_lack_key && now_boot() < began + QUICK_FAILURE)
                call->result = ask_once(call->hosts->work, host, facts);
}

int process_hosts_ask(ProcessHosts *hosts) {
        return call_wanted_hosts(hosts, ask_for_processes);
}

static int start_once(Work *w, const ProcessHost *host, Error **reterr) {
        if (host->by_login)
                return login_start(w, host->address, host->admin, &host->start, reterr);
        return host_start_processes(host->client, w->job, &host->start, reterr);
}

/* Repeats the start request for a while if it does not reach the host. The job log already lists the services as
 * started, so no later worker would try again. Sending the request twice is harmless. */
static int start_persistently(Work *w, const ProcessHost *host, Error **reterr) {
        for (uint64_t end = now_boot() + FAULT_PATIENCE;; sleep(1)) {
                _cleanup_free_ Error *why = NULL;
                int r;

                r = start_once(w, host, &why);
                if (r >= 0)
                        return 0;
                if ((!host->by_login && !host_is_unreachable(r)) || now_boot() >= end || host_goes_down())
                        return fail_with(reterr, r, why);
        }
}

static void start_on_host(void *item) {
        const ProcessCall *call = item;
        const ProcessHost *host = call->hosts->items + call->index;
        Work *w = call->hosts->work;
        _cleanup_free_ char *names = strv_join(host->start.names, ", ");
        _cleanup_free_ Error *why = NULL;
        int r;

        r = start_persistently(w, host, &why);
        if (r < 0)
                work_event(w, EVENT_CALL_FAILED, LOG_WARNING, work_find_host(w, host->address), "%s", CAUSE(why, r));
        else if (host->start.names || host->start.all)
                work_event(w, EVENT_PROCESSES_STARTED, LOG_NOTICE, work_find_host(w, host->address),
                           "Starting %s on %s, to restore the state from before the installer",
                           host->start.all ? "monit and all of Deephaven's processes" : names, host->address);
}

void process_hosts_start(ProcessHosts *hosts) {
        (void) call_wanted_hosts(hosts, start_on_host);
}

/* ---- before the job ---- */

int process_hosts_ask_first(Work *w, char *const *addresses, size_t n_own, const char *admin, ProcessHosts *ret) {
        bool has_login = job_has_login(w) && w->revert == REVERT_NONE;
        int r;

        process_hosts_open(w, addresses, ret);

        for (size_t i = 0; i < ret->n; i++) {
                ret->items[i].wanted = i < n_own;
                ret->items[i].may_lack_key = has_login && ret->items[i].own_client;
        }
        r = process_hosts_ask(ret);
        if (r < 0 || !has_login)
                return r;

        for (size_t i = 0; i < n_own; i++)
                if (address_is_local(addresses[i]) > 0 && ret->facts[i].admin)
                        admin = ret->facts[i].admin;
        admin = pool_text(&ret->pool, admin);

        for (size_t i = 0; i < ret->n; i++) {
                ret->items[i].wanted = ret->items[i].by_login = ret->facts[i].silent;
                ret->items[i].admin = admin;
                ret->items[i].may_lack_key = false;
        }
        r = process_hosts_ask(ret);

        for (size_t i = n_own; i < ret->n; i++)
                ret->facts[i].outside = true;
        return r;
}

/* The log of the unfinished job may have been pruned; then only what monit monitors now is wanted. */
int processes_note_before(ProcessHosts *hosts, Error **reterr) {
        _cleanup_(installer_run_done) InstallerRun run = {};
        InstallNotes earlier = {};

        if (installation_is_unfinished(&run) && run.job)
                txn_load_notes(DHETCD_JOBS_DIR, run.job, install_notes_type(), &hosts->pool, &earlier);

        for (size_t i = 0; i < hosts->n; i++) {
                processes_inherit(earlier.deephaven_before, earlier.n_deephaven_before, hosts->facts + i);
                first_job_inherit_services(hosts->work, hosts->facts + i);
        }
        return NOTE_LIST(hosts->work, install_notes, deephaven_before, hosts->facts, hosts->n, reterr);
}

bool job_has_lost_processes(const Work *w) {
        const DeephavenNote *note = NOTES(w, job_notes).deephaven;

        return note && note->n_missing > 0;
}

int processes_note_roster(Work *w, Error **reterr) {
        _cleanup_(process_hosts_done) ProcessHosts hosts = {};
        _cleanup_strv_ char **addresses = NULL;
        int r;

        FOREACH_HOST (h, w, HOSTS_PRESENT) {
                if (!h->this_host && !host_facts_known(&h->facts))
                        continue;
                strv_append_once(&addresses, h->address);
        }

        r = process_hosts_ask_first(w, addresses, strv_length(addresses), /* admin= */ NULL, &hosts);
        if (r < 0)
                return r;

        return processes_note_before(&hosts, reterr);
}
