/* SPDX-License-Identifier: LGPL-2.1-or-later */

#include "compare.h"

#include <assert.h>

#include "basic/names.h"
#include "basic/string-util.h"
#include "protocol/deadlines.h"

static bool may_have_deephaven(const DeephavenFacts *facts) {
        return facts->silent || facts->answered || facts->version || facts->error;
}

void processes_inherit(const DeephavenFacts *earlier, size_t n, DeephavenFacts *facts) {
        while (n > 0 && !streq(earlier[n - 1].host, facts->host))
                n--;

        FOREACH_ITEM (process, facts, processes) {
                const DeephavenProcess *then = n > 0 ? deephaven_find_process(earlier + n - 1, process->name) : NULL;

                process->inherited = then && (then->inherited || !then->stopped);
        }
}

void processes_update(const DeephavenFacts *earlier, DeephavenFacts *facts) {
        facts->outside = earlier->outside;

        FOREACH_ITEM (process, facts, processes) {
                const DeephavenProcess *then = deephaven_find_process(earlier, process->name);

                if (!then)
                        continue;
                process->inherited = then->inherited && then->stopped;

                /* monit would start this service by itself. The job may have caused its failure, so the summary must
                 * not treat that failure as an old one. */
                if (process_is_alive(then) && process->active && !process->stopped && !process_is_up(process))
                        *process = *then;
        }
}

/* ---- one service ---- */

/* Returns whether the service has a process, and a status that is neither good nor a failed test. That status may be a
 * mere remark, so the job reports it, but neither waits for it to change nor counts the process as down. */
static bool has_unknown_status(const DeephavenProcess *process) {
        return process_is_alive(process) && !process->running && !process->starting &&
               !strstr(process->status, "failed");
}

/* Returns one of SERVICE_STOPPED and its siblings; NULL if the service is OK, or is not wanted. A service that was
 * stopped or starting before an installer was not known to fail, so its failure is news. */
static const char *condition_of(const Comparison *c, size_t host, const char *name) {
        const DeephavenProcess *before = deephaven_find_process(c->before + host, name);
        const DeephavenProcess *now = deephaven_find_process(c->now + host, name);
        bool may_have_run = c->installer_ran && !c->before[host].answered && may_have_deephaven(c->before + host);
        bool was_wanted = before ? !before->stopped || before->inherited : may_have_run;
        bool has_failed = before && !before->running && !before->stopped && !(before->starting && c->installer_ran);

        if ((now ?: before)->unreported || (now && process_is_up(now)) || (!was_wanted && (!now || now->stopped)))
                return NULL;
        if (now && now->unchecked && !c->installer_ran && before && before->unchecked)
                return NULL;
        if (now && now->unchecked && (c->installer_ran || !has_failed))
                return SERVICE_UNKNOWN;
        if (now && now->starting && (c->installer_ran || !has_failed))
                return SERVICE_STARTING;
        if (has_failed && (!process_is_alive(before) || (now && process_is_alive(now))))
                return SERVICE_AS_BEFORE;
        if (!c->now[host].answered)
                return SERVICE_UNKNOWN;
        return now && !now->stopped && (now->pid > 0 || now->other_type) ? SERVICE_FAILING : SERVICE_STOPPED;
}

/* ---- waiting ---- */

static uint64_t patience_with(const DeephavenProcess *now, const char *condition) {
        if (!condition || streq(condition, SERVICE_AS_BEFORE) || has_unknown_status(now))
                return 0;
        if (now->unchecked)
                return PROCESSES_TIMEOUT;
        if (now->starting)
                return PROCESSES_STALL;
        return now->stopped || (!now->active && now->pid == 0) ? PROCESSES_GRACE : PROCESSES_TIMEOUT;
}

uint64_t processes_patience(const Comparison *c, size_t host, ProcessRank up_to) {
        const DeephavenFacts *now = c->now + host;
        uint64_t longest = 0;

        /* The call itself has waited for a silent host. */
        if (now->silent)
                return 0;
        if (!now->answered && c->is_installed && now->monit_down)
                return MONIT_RETURN_TIMEOUT;
        if (!now->answered)
                return processes_are_alive(c->before + host) ? MONIT_RETURN_TIMEOUT : 0;

        FOREACH_ITEM (process, now, processes) {
                uint64_t patience = patience_with(process, condition_of(c, host, process->name));

                if (process_rank(process->name) <= up_to && patience > longest)
                        longest = patience;
        }
        return longest;
}

/* monit calls a service OK only after it has started all others, and "Initializing" until then. */
unsigned processes_progress(const Comparison *c) {
        unsigned stages = 0;

        for (size_t i = 0; i < c->n; i++)
                FOREACH_ITEM (process, c->now + i, processes)
                        stages += process_is_up(process)
                                          ? 2
                                          : process->pid > 0 || strcasestr(process->status, "initializing");
        return stages;
}

bool configuration_server_was_stopped(const Comparison *c) {
        for (size_t i = 0; i < c->n; i++)
                FOREACH_ITEM (process, c->now + i, processes)
                        if (process_rank(process->name) == RANK_CONFIGURATION && process->stopped &&
                            condition_of(c, i, process->name))
                                return true;
        return false;
}

static bool runs_only_in(const DeephavenFacts *facts, const DeephavenFacts *other) {
        FOREACH_ITEM (process, facts, processes) {
                const DeephavenProcess *same = deephaven_find_process(other, process->name);

                if (process_is_alive(process) && !process->other_type &&
                    (!same || process->pid == 0 || same->pid != process->pid))
                        return true;
        }
        return false;
}

bool processes_have_changed(const Comparison *c) {
        for (size_t i = 0; i < c->n; i++)
                if (runs_only_in(c->before + i, c->now + i) || runs_only_in(c->now + i, c->before + i))
                        return true;
        return false;
}

void processes_compare_looks(const DeephavenFacts *first, DeephavenFacts *second) {
        FOREACH_ITEM (process, second, processes) {
                const DeephavenProcess *then = deephaven_find_process(first, process->name);

                /* Without an ID, a running process is known only from monit's summary. */
                if (!then || then->pid == 0 || then->pid == process->pid || (process->pid == 0 && process->running))
                        continue;

                process_set_ended(process, "it exited soon after it started");
                process->starting = false;
        }
}

/* ---- how much of Deephaven is down ---- */

typedef struct Extent {
        bool is_up[_RANK_END], is_wanted[_RANK_END]; /* for some service of that rank */
        const char *host, *name;                     /* of the first service in trouble */
        bool several_hosts, several_names;
} Extent;

static void extent_add(Extent *e, const Comparison *c, size_t host, const char *name) {
        const DeephavenProcess *now = deephaven_find_process(c->now + host, name);
        const char *condition = condition_of(c, host, name);

        if (now && process_is_up(now))
                e->is_up[process_rank(name)] = true;
        if (!condition || streq(condition, SERVICE_AS_BEFORE))
                return;

        e->is_wanted[process_rank(name)] = true;
        if (c->now[host].silent)
                return;

        e->host = e->host ?: c->before[host].host;
        e->name = e->name ?: name;
        if (!streq(e->host, c->before[host].host))
                e->several_hosts = true;
        if (!streq(e->name, name))
                e->several_names = true;
}

bool deephaven_is_mostly_up(const Comparison *c) {
        Extent e = {};

        for (size_t i = 0; i < c->n; i++) {
                FOREACH_ITEM (process, c->before + i, processes)
                        extent_add(&e, c, i, process->name);
                FOREACH_ITEM (process, c->now + i, processes)
                        extent_add(&e, c, i, process->name);
        }

        if (!e.is_up[RANK_CONFIGURATION] || (e.is_wanted[RANK_AUTHENTICATION] && !e.is_up[RANK_AUTHENTICATION]))
                return false;
        return !e.several_hosts || !e.several_names;
}

/* ---- the note ---- */

/* The status of an unchecked process tells nothing, and monit starts no process that already runs. */
static const char *verb_to_advise(const DeephavenProcess *now) {
        if (now->unchecked && !now->other_type)
                return "start";
        return process_is_alive(now) ? "status" : "start";
}

static void list_service(const Comparison *c, size_t host, const DeephavenProcess *service, Pool **pool,
                         DeephavenNote *note) {
        const DeephavenFacts *facts = c->now + host;
        const DeephavenProcess *before = deephaven_find_process(c->before + host, service->name);
        const DeephavenProcess *now = deephaven_find_process(facts, service->name);
        bool ran = before && !before->unreported && !before->stopped && (before->running || before->pid > 0);
        ProcessNote down = {
                .host = c->before[host].host,
                .name = service->name,
                .account = facts->admin ?: c->before[host].admin,
                .condition = condition_of(c, host, service->name),
                .unknown = !facts->answered || (now && now->unchecked),
                .other_type = service->other_type,
        };

        if (!down.condition) {
                note->running += ran && !before->other_type && now && now->running;
                note->recovered +=
                        !ran && !service->other_type && now && now->running && (before || c->before[host].monit_down);
                return;
        }

        if (now) {
                down.status = now->unchecked ? "monit has not checked it since its start" : now->status;
                down.command = monit_command(down.account, verb_to_advise(now), down.name);
        } else {
                down.status = facts->answered ? "monit no longer lists it" : facts->error;
                down.command = monit_command(down.account, facts->monit_down ? "up" : "summary", /* name= */ NULL);
        }

        note->down[note->n_down++] = down;
        if (ran && !streq(down.condition, SERVICE_AS_BEFORE))
                note->missing[note->n_missing++] = down;
        pool_take(pool, (char *) down.command);
}

static void list_services(const Comparison *c, size_t host, ProcessRank rank, Pool **pool, DeephavenNote *note) {
        FOREACH_ITEM (process, c->before + host, processes)
                if (process_rank(process->name) == rank)
                        list_service(c, host, process, pool, note);
        FOREACH_ITEM (process, c->now + host, processes)
                if (process_rank(process->name) == rank && !deephaven_find_process(c->before + host, process->name))
                        list_service(c, host, process, pool, note);
}

static bool has_unknown_service(const Comparison *c, size_t host) {
        FOREACH_ITEM (process, c->before + host, processes)
                if (streq(condition_of(c, host, process->name), SERVICE_UNKNOWN))
                        return true;
        return false;
}

static ProcessNote describe_unchecked(const Comparison *c, size_t host, const char *error, Pool **pool) {
        const DeephavenFacts *before = c->before + host, *now = c->now + host;
        ProcessNote note = { .host = before->host, .status = error ?: "dh_monit was not found", .unknown = true };

        if (error)
                note.command = pool_take(pool, monit_command(before->admin ?: now->admin, "summary", NULL));
        return note;
}

/* Lists a host of which it is unknown what ran before the job. If its monit answers now, the earlier error is over.
 * A monit that was stopped, as by an earlier installer run, supervised nothing that could be missing now. */
static void list_unchecked(const Comparison *c, size_t host, Pool **pool, DeephavenNote *note) {
        const DeephavenFacts *before = c->before + host, *now = c->now + host;
        const char *error = before->error || !c->installer_ran ? before->error : now->error;

        if (before->answered || !may_have_deephaven(before) || (now->answered && before->monit_down))
                return;

        if (now->answered && error)
                error = pool_format(pool, "monit answers now, but did not before the job: %s", error);

        note->unchecked[note->n_unchecked++] = describe_unchecked(c, host, error, pool);
}

/* Lists a host whose state after the installer is unknown. A node that had no Deephaven has to run it only once the
 * installation is complete. */
static void list_unasked(const Comparison *c, size_t host, Pool **pool, DeephavenNote *note) {
        const DeephavenFacts *before = c->before + host, *now = c->now + host;

        if (!c->installer_ran || now->answered || !may_have_deephaven(now) || has_unknown_service(c, host))
                return;

        if (c->is_installed || may_have_deephaven(before))
                note->unasked[note->n_unasked++] = describe_unchecked(c, host, now->error ?: before->error, pool);
}

typedef struct PidChanges {
        unsigned changed, kept;
} PidChanges;

static void count_pid_changes(const Comparison *c, size_t host, PidChanges *count) {
        FOREACH_ITEM (before, c->before + host, processes) {
                const DeephavenProcess *now = deephaven_find_process(c->now + host, before->name);

                if (!process_name_is_deephavens(before->name) || before->pid == 0 || !now || now->pid == 0)
                        continue;
                if (now->pid == before->pid)
                        count->kept++;
                else
                        count->changed++;
        }
}

/* The installer restarts either all services or none. The process IDs on the host show which of the two has happened,
 * or those on the other hosts if this one has no process ID to compare. */
static bool installer_has_restarted_services(const Comparison *c, size_t host) {
        PidChanges count = {};

        count_pid_changes(c, host, &count);
        if (count.changed + count.kept == 0)
                for (size_t i = 0; i < c->n; i++)
                        count_pid_changes(c, i, &count);
        return count.changed > 0 && count.kept == 0;
}

/* This compares process IDs, because start times are unknown on hosts that are queried through the installer's login.
 * monit has no process ID for a service that it checks through a port or a program. */
bool process_began_with_installer(const Comparison *c, size_t host, const DeephavenProcess *now) {
        const DeephavenProcess *before = deephaven_find_process(c->before + host, now->name);

        if (!c->is_installed)
                return false;
        if (!c->before[host].answered)
                return !may_have_deephaven(c->before + host);
        if (!before || !process_is_alive(before))
                return true;
        if (before->pid > 0 && now->pid > 0)
                return before->pid != now->pid;
        return installer_has_restarted_services(c, host);
}

static void list_outdated(const Comparison *c, size_t host, DeephavenNote *note) {
        const DeephavenFacts *now = c->now + host;

        if (!now->answered)
                note->outdated_known = false;

        FOREACH_ITEM (process, now, processes) {
                if (process->other_type || process->unreported)
                        continue;
                if ((process->running || process->unchecked) && !process->dated &&
                    !process_began_with_installer(c, host, process))
                        note->outdated_known = false;
                if (process->outdated)
                        note->outdated[note->n_outdated++] = (ProcessNote){ .host = now->host, .name = process->name };
        }
}

static bool configuration_server_is_down(const Comparison *c) {
        bool listed = false;

        for (size_t i = 0; i < c->n; i++)
                FOREACH_ITEM (process, c->now + i, processes) {
                        if (process_rank(process->name) != RANK_CONFIGURATION)
                                continue;
                        if (process->running || process->unchecked || has_unknown_status(process))
                                return false;
                        listed = true;
                }
        return listed;
}

/* A configuration server on a host that does not answer may be running. */
static const char *find_extent(const Comparison *c, const DeephavenNote *note) {
        bool in_question = note->n_unasked > 0, server_is_stopped = false, server_may_run = false;

        FOREACH_ITEM (process, note, down) {
                if (!streq(process->condition, SERVICE_AS_BEFORE))
                        in_question = true;
                if (process_rank(process->name) != RANK_CONFIGURATION)
                        continue;
                if (streq(process->condition, SERVICE_STOPPED))
                        server_is_stopped = true;
                else
                        server_may_run = true;
        }

        if (note->configuration_server_down && server_is_stopped && !server_may_run)
                return EXTENT_ALL;
        return in_question && deephaven_is_mostly_up(c) ? EXTENT_PART : NULL;
}

static const char *find_state(const Comparison *c, const DeephavenNote *note) {
        FOREACH_ITEM (process, note, missing)
                if (!process->unknown)
                        return DEEPHAVEN_STOPPED;
        if (note->n_missing > 0)
                return DEEPHAVEN_UNKNOWN;

        for (size_t i = 0; i < c->n; i++)
                if (c->before[i].answered)
                        return DEEPHAVEN_AS_BEFORE;
        return DEEPHAVEN_UNKNOWN;
}

static void note_upgrade(const Comparison *c, Pool **pool, DeephavenNote *note) {
        _cleanup_strv_ char **hosts = NULL;

        for (size_t i = 0; i < c->n; i++) {
                const char *from = c->before[i].version, *to = c->now[i].version;

                if (!c->installer_ran || !from || !to || streq(from, to))
                        continue;
                strv_append(&hosts, c->before[i].host);

                note->upgrade.from = note->upgrade.from ?: basename(from);
                note->upgrade.to = note->upgrade.to ?: basename(to);
        }
        if (!hosts)
                return;

        note->upgrade.hosts = pool_texts(pool, hosts);
}

void processes_compare(const Comparison *c, Pool **pool, DeephavenNote *ret) {
        size_t n_services = 0;

        assert(ret);

        for (size_t i = 0; i < c->n; i++)
                n_services += c->before[i].n_processes + c->now[i].n_processes;

        *ret = (DeephavenNote){
                .missing = pool_calloc(pool, n_services, sizeof(ProcessNote)),
                .down = pool_calloc(pool, n_services, sizeof(ProcessNote)),
                .unchecked = pool_calloc(pool, c->n, sizeof(ProcessNote)),
                .unasked = pool_calloc(pool, c->n, sizeof(ProcessNote)),
                .outdated = pool_calloc(pool, n_services, sizeof(ProcessNote)),
                .outdated_known = c->n > 0,
        };

        for (ProcessRank rank = 0; rank < _RANK_END; rank++)
                for (size_t i = 0; i < c->n; i++)
                        list_services(c, i, rank, pool, ret);

        for (size_t i = 0; i < c->n; i++) {
                list_unchecked(c, i, pool, ret);
                list_unasked(c, i, pool, ret);
                list_outdated(c, i, ret);
        }

        ret->configuration_server_down = configuration_server_is_down(c);
        ret->extent = find_extent(c, ret);
        ret->state = find_state(c, ret);
        note_upgrade(c, pool, ret);
}

/* ---- putting back ---- */

/* A service in monit's passive mode counts as running only if it had a process ID. A test of its port may pass because
 * another host provides the service. */
static bool was_running(const DeephavenProcess *before) {
        return process_is_alive(before) && (before->active || before->pid > 0);
}

/* After a boot, monit monitors every service again, but does not start a passive one. */
static bool is_left_down_by_monit(const DeephavenProcess *now) {
        return !now->active && !now->other_type && !process_is_alive(now);
}

PutBack process_put_back(const DeephavenProcess *before, const DeephavenFacts *now) {
        const DeephavenProcess *present = deephaven_find_process(now, before->name);

        if (before->stopped || !present || !process_name_is_valid(before->name))
                return PUT_BACK_NOTHING;
        if (was_running(before) && !before->unreported && (present->stopped || is_left_down_by_monit(present)))
                return PUT_BACK_START;
        return present->stopped ? PUT_BACK_MONITOR : PUT_BACK_NOTHING;
}

/* A stopped monit comes back with every service, also with one that a person had stopped. */
const char *processes_obstacle(const DeephavenFacts *before, const DeephavenFacts *now) {
        if (!before->answered)
                return "it is unknown what ran there before the installer";
        if (now->silent)
                return "that host does not answer";
        if (!before->version || !now->version)
                return "the version of Deephaven there is unknown";
        if (!streq(before->version, now->version))
                return "the installer has changed the Deephaven version there";
        if (now->answered)
                return NULL;

        FOREACH_ITEM (process, before, processes)
                if (!was_running(process))
                        return "monit does not answer there, and starting everything would start more than was running "
                               "before";
        return now->monit_down && !before->by_login ? NULL : "monit does not answer there";
}

bool versions_are_as_before(const Comparison *c, bool reinstalls, char **ret_why) {
        /* The job has compared the installer's version with the Deephaven on its own host, so that version is the
         * reference. Other hosts may have had an older one. */
        const char *usual = c->n > 0 ? c->before[c->own_host].version : NULL;

        for (size_t i = 0; i < c->n; i++)
                usual = usual ?: c->before[i].version;

        for (size_t i = 0; i < c->n; i++) {
                const DeephavenFacts *before = c->before + i, *now = c->now + i;
                bool unknown = !reinstalls && (before->silent || now->silent);
                bool got_another = !before->version && now->version && usual && !streq(now->version, usual);

                /* A reinstallation also brings an outdated node to the version of the cluster. */
                if (reinstalls && (now->silent || streq(now->version, usual)))
                        continue;
                if (unknown && !before->outside && (before->silent || processes_are_alive(before))) {
                        *ret_why = format("it is unknown whether the installer has changed " DH_LATEST " on %s",
                                          before->host);
                        return false;
                }
                if (!unknown && (got_another || (before->version && !streq(before->version, now->version)))) {
                        *ret_why = format("the installer has changed " DH_LATEST " on %s", before->host);
                        return false;
                }
        }
        return true;
}
