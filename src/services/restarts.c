/* SPDX-License-Identifier: LGPL-2.1-or-later */

#include "restarts.h"

#include "basic/names.h"
#include "engine/notes.h"
#include "inspect/client-ca.h"
#include "inspect/gather.h"
#include "inspect/installation.h"
#include "inspect/running-clients.h"
#include "site/state.h"

#define MEMBER_REASONS (RESTART_ADDITION | RESTART_NO_MEMBER)

/* What the job has to do with the need for restarts. */
typedef struct Responsibility {
        unsigned reasons;    /* those that the job may have caused */
        bool only_continued; /* it is a second phase, before which the operator was told to restart */
} Responsibility;

static Responsibility find_responsibility(const View *v, bool changed_members) {
        unsigned made = changed_members ? MEMBER_REASONS : 0, completed = 0;

        FOREACH_ITEM (change, v, changes) {
                if (streq(change->job, v->job.id))
                        made |= change->reason;
                if (streq(change->completed_by, v->job.id))
                        completed |= change->reason;
        }
        return (Responsibility){ .reasons = made | completed, .only_continued = made == 0 && completed != 0 };
}

/* Returns whether a Deephaven process cannot rely on etcd, whichever job has caused that. */
static bool a_restart_is_overdue(const View *v) {
        for (size_t i = 0; view_node(v, i); i++)
                FOREACH_ITEM (process, view_node(v, i), processes)
                        if (process_name_is_deephavens(process->name) &&
                            (process_needs_restart(v, view_node(v, i), process).certain & RESTART_URGENT))
                                return true;
        return false;
}

void restart_report_done(RestartReport *report) {
        tasks_done(&report->tasks);
}

/* ---- the processes that certainly need a restart ---- */

static void add_client_file_tasks(const View *v, const DeephavenFacts *node, Tasks *tasks) {
        const ClusterChange *missed = node_missed_ca(v, node);
        _cleanup_(client_update_done) ClientUpdate update = {};
        _cleanup_free_ char *files = NULL, *why = NULL;

        if (!missed)
                return;

        files = client_ca_describe_lacking(node, missed);
        why = format("On %s, %s lack the new CA", node->host, files);
        update = client_update_find(v, node);
        client_update_add_tasks(&update, node->host, why, tasks);
}

static void add_host_task(const View *v, const DeephavenFacts *node, RestartReason reason, Tasks *tasks) {
        _cleanup_(restart_group_done) RestartGroup group = {};

        if (restart_group_find(v, node, reason, &group) == 0)
                return;

        tasks_add_on(tasks, node->host, "restart",
                     format("Restart the Deephaven processes on %s: %s started before %s", node->host, group.list,
                            restart_reason_text(reason)),
                     TAKE_PTR(group.command));
}

/* The other processes need the configuration server, so its host comes first. */
static void add_host_tasks(const View *v, RestartReason reason, Tasks *tasks) {
        for (int first = 1; first >= 0; first--)
                for (size_t i = 0; view_node(v, i); i++) {
                        const DeephavenFacts *node = view_node(v, i);
                        bool has_server = deephaven_find_process(node, "configuration_server");

                        if (has_server == first)
                                add_host_task(v, node, reason, tasks);
                }
}

/* ---- sorting the processes ---- */

typedef struct ProcessList {
        ProcessNote *items;
        size_t n;
} ProcessList;

typedef struct Sorted {
        ProcessList urgent;
        ProcessList behind;   /* They only lack a member. */
        ProcessList doubtful; /* They may need a restart, or are not known to use etcd. */
        bool foreign_behind;  /* One of `behind` is not known to be Deephaven's. */
} Sorted;

static void sort_process(const View *v, const DeephavenFacts *node, const DeephavenProcess *process, unsigned own,
                         Sorted *s) {
        RestartNeed need = process_needs_restart(v, node, process);
        RestartReason urgent = restart_worst_reason(need.certain & own & RESTART_URGENT);
        ProcessNote note = { .host = node->host, .name = process->name };
        bool is_deephavens = process_name_is_deephavens(process->name);

        if (is_deephavens && urgent) {
                note.condition = restart_reason_id(urgent);
                s->urgent.items[s->urgent.n++] = note;
        }
        if (is_deephavens && (need.certain & ~(unsigned) RESTART_ADDITION)) /* The task of its host covers it. */
                return;

        if ((need.certain & own) == RESTART_ADDITION && !(need.possible & own & ~(unsigned) MEMBER_REASONS)) {
                s->behind.items[s->behind.n++] = note;
                s->foreign_behind = s->foreign_behind || !is_deephavens;
        } else if (need.possible & own)
                s->doubtful.items[s->doubtful.n++] = note;
}

static void sort_processes(const View *v, unsigned own, Pool **pool, Sorted *ret) {
        size_t n = 0;

        for (size_t i = 0; view_node(v, i); i++)
                n += view_node(v, i)->n_processes;

        *ret = (Sorted){
                .urgent.items = pool_calloc(pool, n, sizeof(ProcessNote)),
                .behind.items = pool_calloc(pool, n, sizeof(ProcessNote)),
                .doubtful.items = pool_calloc(pool, n, sizeof(ProcessNote)),
        };

        for (size_t i = 0; view_node(v, i); i++)
                FOREACH_ITEM (process, view_node(v, i), processes)
                        sort_process(v, view_node(v, i), process, own, ret);

        /* The report outlives the view. */
        for (ProcessNote *note = ret->urgent.items; note < ret->urgent.items + ret->urgent.n; note++) {
                note->host = pool_strdup(pool, note->host);
                note->name = pool_strdup(pool, note->name);
        }
}

/* ---- what is not known ---- */

static const char *purpose_of_restart(unsigned reasons) {
        switch (restart_worst_reason(reasons & ~(unsigned) MEMBER_REASONS)) {
        case RESTART_RESTORE:
                return "to use the restored data";
        case RESTART_RESCUE:
                return "to use the rescued cluster";
        case RESTART_ABANDON:
                return "to use the side that stays";
        case RESTART_NEW_CA:
        case RESTART_COMING_CA:
                return "to load the new CA";
        default:
                return "to see the new list of members";
        }
}

static void add_doubtful_task(const ProcessList *doubtful, Responsibility own, Tasks *tasks) {
        _cleanup_free_ char *list = process_notes_to_string(doubtful->items, doubtful->n);

        if (list)
                tasks_add(tasks, own.only_continued ? "restart-check" : "restart",
                          format("If these processes use etcd, they may have to be restarted %s: %s",
                                 purpose_of_restart(own.reasons), list),
                          NULL);
}

static char *describe_unchecked(const char *hosts, Responsibility own) {
        const char *purpose = purpose_of_restart(own.reasons);

        if (own.reasons == 0)
                return format("The processes on %s could not be checked, and may need a restart too", hosts);
        if (own.only_continued)
                return format("The processes on %s could not be checked. Unless this was done after the first phase, "
                              "update the client files there, and restart Deephaven's processes",
                              hosts);
        if (own.reasons == MEMBER_REASONS)
                return format("The processes on %s could not be checked, and may have to be restarted %s", hosts,
                              purpose);
        return format("Restart the Deephaven processes on %s, which could not be checked, %s", hosts, purpose);
}

/* "restart all" would also restart an etcd that monit supervises, so it is offered only where there is no member. */
static void add_blind_restart(const DeephavenFacts *node, const char *admin, Responsibility own, Tasks *tasks) {
        tasks_add_on(
                tasks, node->host, "restart",
                format("Restart the Deephaven processes on %s, which could not be checked, %s. If monit there also "
                       "has other services, or ones that are stopped on purpose, replace \"all\" with the name of "
                       "each running Deephaven process",
                       node->host, purpose_of_restart(own.reasons)),
                monit_command(admin, "restart all", /* name= */ NULL));
}

static void add_unchecked_task(const View *v, char *const *gone, Responsibility own, Tasks *tasks) {
        bool is_urgent = !own.only_continued && (own.reasons & ~(unsigned) MEMBER_REASONS);
        const char *admin = NULL, *id = own.only_continued ? "restart-check" : "restart";
        _cleanup_free_ char *list = NULL, *text = NULL;
        _cleanup_strv_ char **hosts = NULL;
        bool some_are_silent = false;

        for (size_t i = 0; view_node(v, i); i++)
                admin = admin ?: view_node(v, i)->admin;

        for (size_t i = 0; view_node(v, i); i++) {
                const DeephavenFacts *node = view_node(v, i);

                if (node->answered || strv_contains(gone, node->host))
                        continue;
                some_are_silent = some_are_silent || !node->outside;
                if (is_urgent && admin && node->outside && !view_member_at(v, node->host))
                        add_blind_restart(node, admin, own, tasks);
                else
                        strv_append_once(&hosts, node->host);
        }
        if (!hosts && view_node(v, 0))
                return;

        list = hosts ? strv_join(hosts, ", ") : xstrdup("all hosts");
        text = describe_unchecked(list, own);

        if (admin && !some_are_silent && strv_length(hosts) == 1)
                tasks_add_on(tasks, hosts[0], id, format("%s. List them first", text),
                             monit_command(admin, "status", /* name= */ NULL));
        else if (admin)
                tasks_add(tasks, id, format("%s. To list them, run on each such host that is up", text),
                          monit_command(admin, "status", /* name= */ NULL));
        else
                tasks_add(tasks, id, TAKE_PTR(text), NULL);
}

/* ---- the report ---- */

void restart_report_build(const View *v, bool changed_members, char *const *gone, RestartReport *ret) {
        const Responsibility own = find_responsibility(v, changed_members);
        /* A renewal that creates a CA has its own task for the client files of other hosts. */
        bool with_files = own.only_continued || !(own.reasons & RESTART_ANY_CA);
        _cleanup_free_ char *behind = NULL;
        Sorted sorted;

        *ret = (RestartReport){};

        for (size_t i = 0; with_files && view_node(v, i); i++)
                add_client_file_tasks(v, view_node(v, i), &ret->tasks);

        /* These include the restarts that are still due after earlier jobs. */
        for (RestartReason reason = RESTART_RESTORE; reason > RESTART_ADDITION; reason >>= 1)
                add_host_tasks(v, reason, &ret->tasks);
        if (own.reasons == 0) {
                if (a_restart_is_overdue(v))
                        add_unchecked_task(v, gone, own, &ret->tasks);
                return;
        }

        sort_processes(v, own.reasons, &ret->tasks.pool, &sorted);

        ret->urgent = sorted.urgent.n > 0 ? sorted.urgent.items : NULL;
        ret->n_urgent = sorted.urgent.n;

        behind = process_notes_to_string(sorted.behind.items, sorted.behind.n);
        if (behind)
                tasks_add(&ret->tasks, "restart",
                          format("Some processes started before a member was added. Restart %s at your next "
                                 "maintenance, so that they see the new list of members: %s",
                                 sorted.foreign_behind ? "those that use etcd" : "them", behind),
                          NULL);
        add_doubtful_task(&sorted.doubtful, own, &ret->tasks);
        add_unchecked_task(v, gone, own, &ret->tasks);
}

/* ---- the view at the end of a job ---- */

/* The host counts as unchecked until it is given an answer. */
static ViewHost *add_host(const Work *w, View *v, const char *address) {
        const Host *known = work_find_host(w, address);
        ViewHost *h = view_host(v, address);

        if (h)
                return h;

        h = v->hosts + v->n_hosts++;
        (void) snprintf(h->address, sizeof(h->address), "%s", address);
        h->deephaven = (DeephavenFacts){ .host = h->address, .silent = true };
        if (!known)
                return h;

        h->this_host = known->this_host;
        h->facts.addresses = known->facts.addresses;
        h->facts.tls = known->facts.tls;
        return h;
}

static void add_answer(const Work *w, const Comparison *answers, size_t index, View *v) {
        const DeephavenFacts *now = answers->now + index;
        DeephavenFacts *facts = &add_host(w, v, answers->before[index].host)->deephaven;

        *facts = *now;
        facts->pool = NULL;
        facts->processes = pool_calloc(&v->pool, now->n_processes, sizeof(DeephavenProcess));

        for (size_t i = 0; i < now->n_processes; i++) {
                facts->processes[i] = now->processes[i];
                facts->processes[i].reinstalled = process_began_with_installer(answers, index, now->processes + i);
        }
}

/* A host that has missed a job is not queried, because the summary must not wait for a machine that is off. */
static void add_hosts_of_history(const Work *w, const HistoryEntry *last, const HistoryState *state, View *v) {
        FOREACH_ITEM (host, last, hosts) {
                _cleanup_free_ char *url = address_url(host->address, DH_ETCD_CLIENT_PORT);

                if (host->member || host_is_awaited(state, host))
                        add_host(w, v, host->address);
                if (!host->member)
                        continue;

                view_assume_member(v, host->name, host->peer_url ?: url, url);
        }
}

static void open_view(const Work *w, const Comparison *answers, const History *history, const HistoryState *state,
                      View *v) {
        v->job.id = w->job;
        v->hosts = xcalloc(answers->n + w->roster.n_hosts + history->last.n_hosts + 1, sizeof(ViewHost));

        for (size_t i = 0; i < answers->n; i++)
                add_answer(w, answers, i, v);
        FOREACH_HOST (h, w, HOSTS_ALL)
                add_host(w, v, h->address);

        add_hosts_of_history(w, &history->last, state, v);

        view_follow_history(v, history);
}

/* Lists the former members that have been unreachable since they left, and that the report leaves out. If a restart is
 * urgent, such a host is still reported as long as it may be in use: this job has left it out, or cluster.cnf is not
 * known to have dropped it. */
static void list_gone_hosts(const Work *w, const HistoryEntry *last, const HistoryState *state, bool is_urgent,
                            char ***ret) {
        _cleanup_(cnf_nodes_freep) CnfNodes *nodes = NULL;

        FOREACH_ITEM (host, last, hosts) {
                if (host->member || !host_is_awaited(state, host))
                        continue;
                if (NOTES(w, engine_notes).dead_host_answers && streq(host->address, w->request->old))
                        continue;
                if (is_urgent && !nodes && installed_cnf_nodes(&nodes, NULL) < 0)
                        return;
                if (is_urgent &&
                    (streq(host->left_by, w->job) || nodes->n == 0 || cnf_nodes_find(nodes, host->address)))
                        continue;
                strv_append(ret, host->address);
        }
}

static int add_further_nodes(const Work *w, const Comparison *answers, View *v) {
        _cleanup_(host_client_freep) HostClient *client = NULL;
        _cleanup_(host_facts_done) HostFacts own = {};
        const SshOptions ssh = work_ssh_options(w);

        /* A job with the installer has queried all nodes through its login. */
        for (size_t i = 0; i < answers->n; i++)
                if (answers->before[i].outside)
                        return 0;
        if (access(DH_MONIT, F_OK) < 0)
                return 0;

        client = host_client_new("this host", /* local= */ true, &ssh, /* cancel_fd= */ -1);

        /* Without these facts no node is known to accept a login, and all are reported as unchecked. */
        (void) (host_examine(client, CALL_TIMEOUT, &own, NULL) < 0);
        return inspect_further_nodes(&own, &ssh, v);
}

int restarts_conclude(Work *w, const Comparison *answers, bool changed_members, RestartReport *ret) {
        _cleanup_(history_state_done) HistoryState state = {};
        _cleanup_(history_done) History history = {};
        _cleanup_(view_done) View v = {};
        _cleanup_strv_ char **gone = NULL;
        unsigned reasons;
        int r;

        if (txn_is_back(w->transaction) && !changed_members)
                return 0;

        (void) (history_load(HISTORY_PATH, &history, NULL) < 0);
        (void) (history_state_load(HISTORY_STATE_PATH, &state, NULL) < 0);

        open_view(w, answers, &history, &state, &v);

        reasons = find_responsibility(&v, changed_members).reasons;
        if (reasons != 0 || a_restart_is_overdue(&v)) {
                r = add_further_nodes(w, answers, &v);
                if (r < 0)
                        return r;
        }

        list_gone_hosts(w, &history.last, &state, /* is_urgent= */ reasons != MEMBER_REASONS, &gone);

        restart_report_build(&v, changed_members, gone, ret);

        if (ret->tasks.n + NOTES(w, install_notes).n_restart_tasks == 0)
                return 0;
        return NOTE_LIST(w, install_notes, restart_tasks, ret->tasks.items, ret->tasks.n, NULL);
}

void restarts_add_tasks(const Work *w, Tasks *left) {
        const InstallNotes notes = NOTES(w, install_notes);

        FOREACH_ITEM (task, &notes, restart_tasks)
                tasks_add_copy(left, task);
}
