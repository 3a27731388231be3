/* SPDX-License-Identifier: LGPL-2.1-or-later */

/* Turns the member list and the job's nodes into its roster. */

#include "add.h"
#include "basic/advice.h"
#include "disk/history/history.h"
#include "engine/cluster/quorum.h"
#include "engine/gather.h"
#include "engine/notes.h"
#include "engine/retry.h"
#include "engine/steps/choose-hosts.h"
#include "guidance/job-command.h"
#include "inspect/certificate-dates.h"
#include "preflight.h"
#include "installer/cnf-members.h"
#include "site/folder.h"
#include "installer/install.h"

#define ALREADY_MEMBERS "the nodes are already members of the cluster"
#define NUMBER_MAX 99U /* in a member's name */

static const EtcdMember *find_number(const EtcdMembers *members, unsigned number) {
        for (size_t i = 0; i < members->n; i++)
                if (node_number_of(members->items[i].name) == number)
                        return members->items + i;
        return NULL;
}

static int plan_new_node(Work *w, const char *node, const EtcdMembers *members, unsigned number, Error **reterr) {
        _cleanup_free_ char *name = NULL, *peer_url = NULL, *client_url = NULL;
        const char *one = members->items[0].name; /* "etcd-1": its prefix is every name's */
        Host *h;

        name = format("%.*s%u", (int) (strrchr(one, '-') + 1 - one), one, number);
        peer_url = address_url(node, DH_ETCD_PEER_PORT);
        client_url = address_url(node, DH_ETCD_CLIENT_PORT);
        h = work_add_host(w, node, name, number, peer_url, client_url, 0);
        return h->this_host ? fail(reterr, -EINVAL, "%s is this host's own address", node,
                                   advise_text("Start the job on a member"))
                            : 0;
}

int preflight_plan_hosts(Work *w, const EtcdMembers *members, Error **reterr) {
        size_t planned = 0, next = 0;
        char address[ADDRESS_MAX];
        int r;

        for (size_t i = 0; i < members->n; i++) {
                r = check_member_entry(w, members->items + i, address, reterr);
                if (r < 0)
                        return r;
        }

        for (unsigned number = 1; number <= NUMBER_MAX; number++) {
                const EtcdMember *m = find_number(members, number);

                if (m) {
                        planned++;
                        r = choose_member(w, m, reterr);
                } else if (w->request->nodes[next])
                        r = plan_new_node(w, w->request->nodes[next++], members, number, reterr);
                else
                        continue;
                if (r < 0)
                        return r;
        }
        if (planned != members->n)
                return fail(reterr, -EUCLEAN, "two members have the same node number in their names", advise_members(),
                            advise("Replace one", "dhetcd replace OLD NEW"));
        return 0;
}

/* ---- nodes that are members already ---- */

typedef struct Awaited {
        View *view;
        ViewMember *member;
} Awaited;

static int query_awaited(Work *w, void *userdata, Error **reterr) {
        const Awaited *awaited = userdata;
        const ViewMember *m = awaited->member;
        int r;

        r = view_query_member(w, awaited->view, awaited->member);
        if (r < 0)
                return r;
        if (!member_works(m))
                return fail(reterr, -EHOSTDOWN, "'%s' is already a member of the cluster, but is not healthy (%s)",
                            m->name, m->error ?: PLAIN("it has no leader"), advise_doctor());
        return 0;
}

/* Waits as long as a member may need that is being restarted. */
static int wait_for_member(Work *w, View *v, const EtcdMember *m, Error **reterr) {
        return work_retry(w, &(Retry){ .timeout = HOST_UNREACHABLE_USEC, .expects_outage = true }, query_awaited,
                          &(Awaited){ v, view_member_by_id(v, m->id) }, reterr);
}

static bool is_voting_node(const Work *w, const EtcdMember *m) {
        char address[ADDRESS_MAX];
        uint16_t port;

        return !m->learner && *m->name && m->peer_urls && m->peer_urls[0] &&
               address_from_url(m->peer_urls[0], address, &port) >= 0 && strv_contains(w->request->nodes, address);
}

/* The job goes on with its other nodes alone, so that its rollback removes only those. */
static int drop_present(Work *w, const EtcdMembers *members, Error **reterr) {
        _cleanup_strv_ char **present = NULL;
        _cleanup_free_ char *list = NULL;
        int r;

        STRV_FOREACH (node, w->request->named) {
                const EtcdMember *m = etcd_members_find_address(members, *node);

                if (strv_contains(w->request->nodes, *node) && !(m && is_voting_node(w, m)))
                        continue;
                strv_append(&present, *node);
        }

        list = strv_join(present, ", ");

        work_event(w, EVENT_JOB_NOTE, LOG_NOTICE, NULL, "Skipping nodes that are already members: %s", list);
        r = NOTE(w, job_notes, already_members, present, reterr);
        if (r < 0)
                return r;

        return work_drop_members(w, reterr);
}

/* Sets w->needless if every node of the job is a healthy voter already: then nothing is left to do. */
static int find_present(Work *w, View *v, Error **reterr) {
        const EtcdMembers *members = v->cluster.list;
        size_t found = 0;

        for (size_t i = 0; i < members->n; i++)
                found += is_voting_node(w, members->items + i);
        if (found > 0 && found < strv_length(w->request->nodes) && w->request->adds_rest)
                return drop_present(w, members, reterr);
        if (found < strv_length(w->request->nodes))
                return 0;

        for (size_t i = 0; i < members->n; i++) {
                int r = is_voting_node(w, members->items + i) ? wait_for_member(w, v, members->items + i, reterr) : 0;

                if (r < 0)
                        return r;
        }
        w->needless = ALREADY_MEMBERS;
        return 0;
}

/* A date that repeats must not undo a person's removal. The job's nodes are not members now. */
static int refuse_former_members(const Work *w, Error **reterr) {
        _cleanup_(history_done) History history = {};
        int r;

        if (!w->request->options.timer)
                return 0;

        r = history_load(HISTORY_PATH, &history, reterr);
        if (r < 0)
                return r;

        for (unsigned number = history.n; number > 0; number--) {
                _cleanup_(history_entry_done) HistoryEntry entry = {};

                r = history_get(&history, number, &entry);
                if (r < 0)
                        return r;

                STRV_FOREACH (node, w->request->nodes) {
                        const EntryHost *host = entry_find_host(&entry, *node);

                        if (host && (host->member || (host->left_by && !entry.back && streq(host->left_by, entry.job))))
                                return fail(reterr, -EINVAL,
                                            "%s was removed from the cluster, so its timer does not add it again",
                                            *node, advise("To stop the timer", "dhetcd unschedule %s", *node),
                                            advise("To add the node anyway", "systemctl start dhetcd-add@%s", *node));
                }
        }
        return 0;
}

/* ---- the member that leaves ---- */

/* Returns why cluster.cnf would refuse an addition instead of the replacement, or NULL. The file may still list a
 * member that was removed earlier. */
static Error *find_cnf_obstacle(Work *w) {
        _cleanup_(installer_done) Installer i = {};
        _cleanup_free_ Error *why = NULL;

        if (!w->request->kind->runs_installer ||
            folder_inspect(w->request->options.installer_dir, /* need_jar= */ false, &i, NULL) < 0)
                return NULL;
        return cnf_check_after_addition(w, &i, &why) == -EUCLEAN ? TAKE_PTR(why) : NULL;
}

static int plan_without_old(Work *w, View *v, Error **reterr) {
        _cleanup_free_ Error *obstacle = NULL;
        const JobCommand addition = { w->request->kind->runs_installer ? "grow" : "add", w->request->options,
                                      w->request->nodes };
        int r;

        r = find_present(w, v, reterr);
        if (r == -EHOSTDOWN)
                return fail(reterr, r, "%s is not a member of the cluster: %s", w->request->old,
                            CAUSE(reterr ? *reterr : NULL, r),
                            advise("The old member comes first", "dhetcd replace OLD NEW"));
        if (r < 0)
                return r;
        if (w->needless)
                return 0;

        obstacle = find_cnf_obstacle(w);
        if (obstacle)
                return fail(reterr, -ENOENT, "%s is not a member of the cluster, and %s", w->request->old, obstacle,
                            advise_job(/* host= */ NULL, PURPOSE("Then, to add %s", w->request->nodes[0]), &addition));
        return fail(reterr, -ENOENT, "%s is not a member of the cluster", w->request->old,
                    advise_job(/* host= */ NULL, PURPOSE("To add %s", w->request->nodes[0]), &addition));
}

/* Returns whether the old member's host answers at the first attempt. */
static bool describe_old_host(Work *w, HostFacts *ret) {
        _cleanup_(host_client_freep) HostClient *client = NULL;
        SshOptions ssh = work_ssh_options(w);

        ssh.reconnector = NULL;
        client = host_client_new(w->request->old, /* local= */ false, &ssh, w->cancel_fd);
        return address_is_local(w->request->old) == 0 && host_describe(client, CALL_TIMEOUT, ret, NULL) >= 0;
}

bool old_member_has_expired(Work *w) {
        _cleanup_(host_facts_done) HostFacts facts = {};

        return describe_old_host(w, &facts) && member_has_expired(&facts, 0);
}

/* Damaged data has no member ID. The address and the installation then identify the member. */
static int note_if_host_answers(Work *w, const HostFacts *own, const EtcdMember *old, Error **reterr) {
        _cleanup_(host_facts_done) HostFacts facts = {};

        if (streq(w->request->old, w->request->nodes[0]) || !describe_old_host(w, &facts))
                return 0;
        if (!facts.cluster_id || !streq(facts.cluster_id, own->cluster_id))
                return 0;
        if (facts.identity.member_id != 0 && facts.identity.member_id != old->id)
                return 0;

        return NOTE(w, engine_notes, dead_host_answers, true, reterr);
}

static int plan_as_dead(Work *w, const EtcdMember *old, const char *state) {
        choose_old_member(w, old);

        work_old_member(w)->role = ROLE_LEFT;
        work_old_member(w)->reach = REACH_LOST;
        work_event(w, EVENT_JOB_NOTE, LOG_WARNING, NULL, "%s %s, so this job removes it before adding %s",
                   w->request->old, state, w->request->nodes[0]);
        return 0;
}

/* It may still vote over its open connections, but no new node could connect to it. */
static int plan_expired(Work *w, View *v, const EtcdMember *old, Error **reterr) {
        int r;

        r = view_query_members(w, v);
        if (r < 0)
                return r;

        if (v->cluster.leader != old->id)
                return plan_as_dead(w, old, "has an expired certificate");

        if (view_voters(v) < 3)
                return fail(reterr, -EKEYEXPIRED, "%s has an expired certificate, and the quorum needs it",
                            w->request->old, advise("Run", "dhetcd renew"));
        return fail(reterr, -EKEYEXPIRED, "%s has an expired certificate, and is the leader", w->request->old,
                    advise_on(w->request->old, "To have another one elected, run", "systemctl stop " DH_ETCD_UNIT));
}

/* The member in whose place the new node comes is alive, and then one like the others until it leaves. Or it is dead,
 * and is added to the roster here, as a lost host. */
static int plan_old(Work *w, const HostFacts *own, View *v, Error **reterr) {
        const EtcdMembers *members = v->cluster.list;
        const EtcdMember *old = NULL;
        _cleanup_free_ Error *why = NULL;
        bool was_dead, answers;
        int r;

        for (size_t i = 0; i < members->n; i++)
                if (is_old_member(w, members->items + i))
                        old = members->items + i;
        if (!old)
                return plan_without_old(w, v, reterr);

        /* A job with the installer has examined the member before, and has prepared cluster.cnf for the result. A
         * member that was alive then has to be healthy like any other. A dead one is not waited for again, because
         * Deephaven may be down by now. */
        was_dead = etcd_id_from_text(NOTES(w, engine_notes).dead_member) == old->id;
        if (w->request->kind->runs_installer && !install_is_examining(w) && !was_dead &&
            !streq(w->request->nodes[0], w->request->old))
                return 0;

        answers = quorum_peer_answers(w, old->peer_urls[0]);
        if (was_dead && !answers)
                return plan_as_dead(w, old, "is still dead");
        if (answers && old_member_has_expired(w))
                return plan_expired(w, v, old, reterr);

        r = wait_for_member(w, v, old, &why);
        if (r >= 0) {
                w->needless = streq(w->request->nodes[0], w->request->old) ? ALREADY_MEMBERS : NULL;
                return 0;
        }
        /* If its peer port answers, a firewall or a certificate keeps it from this host alone. */
        if (r != -EHOSTDOWN || quorum_peer_keeps_answering(w, old->peer_urls[0]))
                return fail_with(reterr, r, why);

        r = note_if_host_answers(w, own, old, reterr);
        if (r < 0)
                return r;

        return plan_as_dead(w, old, "is dead");
}

/* ---- all of it ---- */

static int plan_living(Work *w, const EtcdMembers *members, Error **reterr) {
        _cleanup_free_ EtcdMember *borrowed = xcalloc(members->n, sizeof(EtcdMember));
        EtcdMembers living = { .items = borrowed };

        for (size_t i = 0; i < members->n; i++)
                if (!work_find_member(w, members->items[i].id))
                        living.items[living.n++] = members->items[i];
        if (living.n == 0)
                return fail(reterr, -EHOSTDOWN, "the only member is dead", advise_doctor());

        return preflight_plan_hosts(w, &living, reterr);
}

int preflight_choose_hosts(Work *w, Examined *x, Error **reterr) {
        View *v = &x->view;
        int r;

        if (!w->request->old) {
                r = find_present(w, v, reterr);
                if (r < 0 || w->needless)
                        return r;
        }

        r = refuse_former_members(w, reterr);
        if (r < 0)
                return r;

        r = preflight_wait_for_learner(w, &x->own, v, reterr);
        if (r < 0)
                return r;

        if (w->request->old) {
                r = plan_old(w, &x->own, v, reterr);
                if (r < 0 || w->needless)
                        return r;
        }

        return plan_living(w, v->cluster.list, reterr);
}
