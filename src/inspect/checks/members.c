/* SPDX-License-Identifier: LGPL-2.1-or-later */

/* The cluster and its members: quorum, identity, alarms, data, and members that do not work. */

#include <inttypes.h>

#include "basic/advice.h"
#include "guidance/job-command.h"
#include "inspect/certificate-dates.h"
#include "inspect/start-failure.h"
#include "subjects.h"

/* ---- the cluster ---- */

/* Returns a voter's host with data that a rescue could use, this host before others; else NULL. */
static const ViewHost *find_survivor(const View *v) {
        const ViewHost *found = NULL;

        FOREACH_VIEW_HOST (h, v) {
                const ViewMember *m = view_member_at(v, h->address);

                if (m && !m->learner && host_has_usable_data(&h->facts) && (!found || h->this_host))
                        found = h;
        }

        return found;
}

static void advise_on_lost_quorum(const View *v, Finding *f) {
        const ViewHost *survivor = find_survivor(v), *backup = view_newest_backup(v);
        const char *unknown = NULL;
        bool any_examined = false;

        FOREACH_VIEW_MEMBER (m, v) {
                const HostFacts *facts = view_facts(v, m->address);

                any_examined = any_examined || facts;
                if (facts && !m->learner && !host_facts_data_is_known(facts))
                        unknown = m->address;
        }

        if (survivor || !any_examined)
                finding_command(f, survivor && !survivor->this_host ? survivor->address : NULL, "dhetcd rescue",
                                advise_text("only shows a plan; first try to start the members that do not answer"));
        else if (unknown)
                finding_command(f, unknown, "journalctl -eu %s", DH_ETCD_UNIT,
                                advise_text("this member's data cannot be examined, and may be intact"));
        else if (backup)
                finding_command(f, backup->this_host ? NULL : backup->address, "dhetcd restore %s",
                                shell_word(backup->facts.backup.job, "BACKUP"),
                                advise_text("the newest backup; no host that answers has usable data"));
        else
                finding_command(f, NULL, "dhetcd restore FILE",
                                advise_text("no host that answers has usable data, or a backup"));
}

static bool is_only_stopped(const HostFacts *facts) {
        return facts && streq(facts->unit.active_state, "inactive") && !facts->left_by;
}

/* Returns whether a quorum would form if the members started that have stopped or failed with their data intact. */
static bool can_be_started(const View *v) {
        size_t failed = 0;

        FOREACH_VIEW_MEMBER (m, v) {
                const HostFacts *facts = view_facts(v, m->address);
                _cleanup_free_ char *failure = start_failure_of(facts);

                failed +=
                        !m->learner && m->silent && (failure || is_only_stopped(facts)) && host_has_usable_data(facts);
        }

        return view_voters_alive(v) + failed > view_voters(v) / 2;
}

static bool any_has_expired(const View *v) {
        FOREACH_VIEW_HOST (h, v)
                if ((view_member_at(v, h->address) && member_has_expired(&h->facts, 0)) ||
                    (h->this_host && root_client_has_expired(&h->facts, 0)))
                        return true;
        return false;
}

static void report_silent_cluster(Examiner *e) {
        const ViewHost *own = view_this_host(e->view);
        Finding *f;

        if (e->view->cluster.source == LIST_OF_QUORUM || (own && strv_length(own->facts.root_client_lacks) > 0))
                return;

        f = finding_add(e, NULL, NULL, "%s", e->view->cluster.error ?: PLAIN("no member returns the member list"));
        if (any_has_expired(e->view))
                finding_command(f, NULL, "dhetcd renew", advise_text("the expired certificates come first"));
        else if (view_login_is_refused(e->view))
                finding_command(f, NULL, "cd %s && %s etcd unpackage-client", DH_SYSCONFIG_DIR, DH_CONFIG_PACKAGER,
                                advise_text("if the package has the passwords in use; otherwise copy "
                                            "client/root/password from another member"));
        else if (view_quorum_is_lost(e->view) && !can_be_started(e->view))
                advise_on_lost_quorum(e->view, f);
        else
                finding_command(f, NULL, "dhetcd cluster", advise_text("shows what each member answers"));
}

/* Expired certificates make running members look lost to this host. */
static bool has_lost_quorum(const View *v) {
        return !view_login_is_refused(v) && !any_has_expired(v) && view_quorum_is_lost(v);
}

void check_quorum_lost(Examiner *e) {
        if (has_lost_quorum(e->view))
                report_silent_cluster(e);
}

void check_login_refused(Examiner *e) {
        if (view_login_is_refused(e->view))
                report_silent_cluster(e);
}

void check_cluster_silent(Examiner *e) {
        if (!has_lost_quorum(e->view) && !view_login_is_refused(e->view))
                report_silent_cluster(e);
}

static void report_strangers(Examiner *e) {
        const ViewCluster *c = &e->view->cluster;

        for (const ViewStranger *s = c->strangers; s && s < c->strangers + c->n_strangers; s++) {
                char address[ADDRESS_MAX];
                uint16_t port;
                bool has_address = address_from_url(s->url, address, &port) >= 0;
                Finding *f;

                f = finding_add(e, has_address ? address : NULL, s->url,
                                "%s, an endpoint of this host's root client, answers as member %" PRIx64
                                " of cluster %" PRIx64 ", which is not in the member list of %s, %" PRIx64,
                                s->url, s->member_id, s->cluster_id,
                                c->id_is_own ? "this host's cluster"
                                             : "the cluster of the first endpoint that answered",
                                c->list->cluster_id);
                if (c->id_is_own && has_address && !view_member_at(e->view, address))
                        finding_command(f, address, "systemctl disable --now %s", DH_ETCD_UNIT,
                                        advise_text("if this host's cluster is the current one"));
                else
                        finding_command(f, NULL, "dhetcd cluster",
                                        advise_text("compare with the same command on each member"));
        }
}

/* A member of another cluster may also answer at a member's own URL. */
static void report_impostors(Examiner *e) {
        const ViewCluster *c = &e->view->cluster;
        uint64_t expected = c->list ? c->list->cluster_id : 0;

        FOREACH_VIEW_MEMBER (m, e->view) {
                Finding *f;

                if (!member_answers(m) || (m->id != 0 && m->id == e->view->job.leaving))
                        continue;
                expected = expected ?: m->status.cluster_id;
                if (m->status.cluster_id == expected)
                        continue;

                f = finding_add(e, member_address(m), NULL, "it answers for cluster %" PRIx64 " instead of %" PRIx64,
                                m->status.cluster_id, expected);
                finding_command(f, NULL, "dhetcd cluster", advise_text("compare with the same command on each member"));
        }
}

void check_split(Examiner *e) {
        if (!e->view->cluster.id_is_own)
                return;

        report_strangers(e);
        report_impostors(e);
}

/* Without a member of its own, this host cannot tell which of two clusters is meant. */
void check_split_undecided(Examiner *e) {
        if (e->view->cluster.id_is_own)
                return;

        report_strangers(e);
        report_impostors(e);
}

void check_auth(Examiner *e) {
        if (e->view->cluster.auth_off)
                finding_command(finding_add(e, NULL, NULL, "etcd's authentication is off"), NULL, "%s auth enable",
                                DH_ETCDCTL);
}

static bool all_data_agrees(const View *v) {
        FOREACH_VIEW_MEMBER (m, v)
                if (!m->learner && m->data != DATA_AGREES)
                        return view_voters(v) == 1;
        return true;
}

void check_alarm(Examiner *e) {
        _cleanup_free_ Error *text = view_explain_alarms(e->view, /* by_address= */ e->moment != MOMENT_DOCTOR);
        Finding *f;

        if (e->view->cluster.alarms.n_items == 0)
                return;

        f = finding_add(e, NULL, NULL, "%s", text);
        if (!etcd_alarms_contain(&e->view->cluster.alarms, ETCD_ALARM_CORRUPT))
                finding_command(f, NULL, "dhetcd defrag --compact",
                                advise_text("discards the keys' history, and clears the alarm"));
        else if (all_data_agrees(e->view))
                finding_command(f, NULL, "%s alarm disarm", DH_ETCDCTL,
                                advise_text("all voters have the same data now"));
        else
                finding_command(f, NULL, "%s alarm list", DH_ETCDCTL,
                                advise_text("once the cause is fixed: alarm disarm"));
        finding_message(f, "%s", text);
}

void check_removal_quorum(Examiner *e) {
        const ViewMember *leaving = view_member_by_id(e->view, e->view->job.leaving);
        size_t others = 0, healthy = 0;

        FOREACH_VIEW_MEMBER (m, e->view) {
                if (m->learner || m == leaving)
                        continue;

                others++;
                healthy += member_works(m) && m->lag <= VOTER_LAG_MAX;
        }
        if (healthy < others / 2 + 1)
                finding_add(
                        e, NULL, NULL,
                        "without %s the cluster would have %zu members, of which %zu are healthy and %zu are needed",
                        leaving ? member_label(leaving) : "the removed member", others, healthy, others / 2 + 1,
                        advise_text("Start the others first"), advise_members());
}

/* ---- data ---- */

/* A member whose data differs is what a removal or a replacement is for. As the leader it would hand that data to its
 * replacement. */
static bool is_taken_out(const Examiner *e, const ViewMember *m) {
        if (m->id != e->view->job.leaving)
                return false;

        return e->moment == MOMENT_REMOVAL || m->id != e->view->cluster.leader;
}

/* "dhetcd backup" would save only one side. A majority can be the side that has lost writes. */
static void advise_backup_of_each(Examiner *e, Finding *f) {
        _cleanup_strv_ char **commands = NULL;
        _cleanup_free_ char *line = NULL;
        bool has_majority = false;

        FOREACH_VIEW_MEMBER (m, e->view) {
                if (m->data == DATA_UNKNOWN || (m->data == DATA_AGREES && has_majority))
                        continue;

                has_majority = has_majority || m->data == DATA_AGREES;
                strv_appendf(&commands, "ETCDCTL_ENDPOINTS=%s %s snapshot save ~/etcd-%s.db",
                             SHELL_QUOTED(m->endpoint ?: "URL"), DH_ETCDCTL, shell_word(member_label(m), "ADDRESS"));
        }

        line = strv_join(commands, " && ");

        finding_command(f, NULL, "%s", line,
                        advise_text("a backup of each side; compare the sides before you remove a member"));
}

void check_data(Examiner *e) {
        const ViewCluster *cluster = &e->view->cluster;
        const char *what = cluster->keys_agree ? "user and role data"
                                               : PURPOSE("data at revision %" PRId64, cluster->data_revision);

        FOREACH_VIEW_MEMBER (m, e->view) {
                Finding *f;

                if (m->data == DATA_DIFFERS && !is_taken_out(e, m)) {
                        f = finding_add(e, member_label(m), NULL,
                                        "its %s differs from that of the majority, and either side may lack writes",
                                        what);
                        advise_backup_of_each(e, f);
                }
                if (m->data == DATA_DISPUTED) {
                        f = finding_add(e, NULL, NULL, "the voters have different %s, and no majority agrees", what);
                        advise_backup_of_each(e, f);
                        return;
                }
        }
}

static bool unit_is_running(const HostFacts *facts) {
        return facts && (streq(facts->unit.active_state, "active") || streq(facts->unit.active_state, "activating"));
}

/* No host removes or replaces its own member. Returns the host that can, or NULL for this host. */
static const char *where_to_remove(const View *v, const ViewMember *m) {
        const ViewHost *h = view_host(v, m->address);

        if (!h || !h->this_host)
                return NULL;

        FOREACH_VIEW_MEMBER (other, v)
                if (other != m && !other->learner && member_works(other))
                        return member_address(other);
        return NULL;
}

static Advice *advise_removal(const View *v, const ViewMember *m, const char *purpose) {
        return advise_on(where_to_remove(v, m), purpose, "dhetcd remove %s", m->address);
}

void check_data_damaged(Examiner *e, const ViewMember *m, const HostFacts *facts) {
        _cleanup_free_ char *failure = start_failure_of(facts), *replace = NULL;
        const ViewHost *survivor = find_survivor(e->view);
        const char *where;
        Finding *f;

        if (m->learner || !host_data_is_damaged(facts))
                return;

        f = finding_add(e, m->address, NULL, "etcd does not start: %s", failure ?: "?");
        if (e->view->cluster.source != LIST_OF_QUORUM || !survivor)
                return advise_on_lost_quorum(e->view, f);

        /* A replacement at the same address is refused while the unit keeps restarting. */
        where = survivor->this_host ? NULL : survivor->address;
        replace = format("dhetcd replace --move-data-aside %s %s", m->address, m->address);
        if (unit_is_running(facts))
                finding_command(f, m->address, "systemctl stop %s", DH_ETCD_UNIT,
                                advise_on(survivor->address, "Then, to give it the others' data, run", "%s", replace));
        else
                finding_command(f, where, "%s", replace, advise_text("it gets the others' data"));
}

void check_data_unknown(Examiner *e) {
        if (e->view->cluster.data_error)
                add_unchecked(e, NULL, "whether all voters have the same data", e->view->cluster.data_error);

        /* Without a quorum etcd answers no such question. */
        if (e->view->cluster.alarms_error && e->view->cluster.source == LIST_OF_QUORUM)
                add_unchecked(e, NULL, "etcd's alarms and its authentication", e->view->cluster.alarms_error);
}

/* Another check reports a config.yaml that cannot be read. */
void check_data_directory_unknown(Examiner *e, const ViewMember *m, const HostFacts *facts) {
        if (facts && facts->data_directory.path && !host_facts_data_is_known(facts))
                add_unchecked(e, m->address, facts->data_directory.path,
                              PLAIN(facts->data_directory.refused ?: "it is not a directory that can be read"));
}

/* ---- members ---- */

/* Where config.yaml cannot be read, the data is looked for in the vendor's place. */
static bool has_data(const HostFacts *facts) {
        if (!facts)
                return false;
        if (facts->data_directory.path)
                return streq(facts->data_directory.state, "in-use");
        return streq(host_facts_directory(facts, facts->cluster_id ?: "").state, "in-use");
}

/* Returns whether the member's host is known to have neither its data nor a running etcd. */
static bool is_nowhere(const HostFacts *facts) {
        return facts && host_facts_data_is_known(facts) && !has_data(facts) && !unit_is_running(facts);
}

/* etcd changes its members only with a quorum. */
static void advise_member_remove(const Examiner *e, Finding *f, const ViewMember *m) {
        if (e->view->cluster.source == LIST_OF_QUORUM)
                finding_command(f, NULL, "%s member remove %" PRIx64, DH_ETCDCTL, m->id);
        else
                finding_command(f, NULL, "dhetcd cluster", advise_text("no member can be removed without a quorum"));
}

void check_dead_learner(Examiner *e, const ViewMember *m, const HostFacts *facts) {
        bool never = member_never_started(m);
        Finding *f;

        if (!m->learner || member_answers(m) || member_runs_without_status(m) || m->unverified)
                return;

        f = finding_add(e, m->address, NULL, "member %" PRIx64 " is a learner that %s%s", m->id,
                        never ? "has never started" : "does not answer",
                        has_data(facts) ? "; its data directory is in use" : "");
        advise_member_remove(e, f, m);
        if (e->view->cluster.source == LIST_OF_QUORUM && never && (!facts || is_nowhere(facts)) &&
            !a_job_may_be_at_work(e->view))
                finding_fix(f, &(FindingFix){ .member = ID_TEXT(m->id) });
}

void check_learner_left(Examiner *e, const ViewMember *m, const HostFacts *facts) {
        Finding *f;

        if (!m->learner || !member_answers(m) || a_job_may_be_at_work(e->view) ||
            e->view->cluster.source != LIST_OF_QUORUM)
                return;

        f = finding_add(e, m->address, NULL, "member %" PRIx64 " answers, and no job of dhetcd is running", m->id);
        finding_command(f, NULL, "%s member remove %" PRIx64, DH_ETCDCTL, m->id,
                        advise_text("Then add the node with dhetcd, which compares its data with the leader's before "
                                    "the promotion"));
}

/* A learner that the job has added and started has to answer for its clients and peers to be checked. */
void check_new_learner(Examiner *e, const ViewMember *m, const HostFacts *facts) {
        if (m->learner && !member_works(m))
                finding_add(e, m->address, NULL, "the learner does not work: %s",
                            m->error ?: PLAIN("it has no leader"));
}

/* The command includes the installer if this host has it, unless the member is the infrastructure node or this host. */
static Advice *advise_replacement(const View *v, const ViewMember *m, const char *purpose) {
        const char *where = where_to_remove(v, m);
        const SiteFacts *site = &v->site;
        JobCommand command = { "replace", { .old = m->address }, (char *[]){ (char *) "NEW", NULL } };

        if (where || !site->dir || !site->edited.known || site->member_host ||
            strv_contains(cnf_host(&site->edited, m->address).other_roles, "INFRA"))
                return advise_job(where, purpose, &command);

        command.verb = KIND_REPLACE_INSTALL;
        command.options.installer_dir = site->dir;
        return advise_job(/* host= */ NULL, PURPOSE("%s (this may stop Deephaven)", purpose), &command);
}

static void set_unhealthy_message(const Examiner *e, Finding *f, const ViewMember *m) {
        const ViewMember *leaving = e->view->job.leaving ? view_member_by_id(e->view, e->view->job.leaving) : NULL;

        /* In the middle of a job, the next command depends on how the job ends, and the job's last message names it. */
        if (e->moment == MOMENT_GATE || e->moment == MOMENT_VERIFY || e->moment == MOMENT_MAINTAINED) {
                finding_message(f, "member %s is not healthy: %s", m->address, m->error ?: f->evidence);
                return;
        }

        /* A member that answers as itself is alive, and needs no replacement. */
        if (m->health == MEMBER_NO_LEADER) {
                finding_message(f, "member %s is not healthy: it has no leader, as during an election", m->address,
                                advise_text("Try again"), advise("If it lasts, run", "dhetcd doctor"));
                return;
        }
        if (member_works(m)) {
                finding_message(f, "member %s is not healthy: %s", m->address, f->evidence, advise_doctor());
                return;
        }

        /* The replacement of this member would be refused for the other dead one in turn. */
        if (leaving && leaving != m && !member_works(leaving)) {
                finding_message(f, "member %s is not healthy either: %s. Only one dead member can be replaced",
                                m->address, m->error ?: f->evidence, advise_doctor(),
                                advise_removal(e->view, m, "If it is permanently lost, remove it first"));
                return;
        }

        finding_message(f, "member %s is not healthy: %s", m->address, m->error ?: f->evidence, advise_doctor(),
                        advise_replacement(e->view, m, "To put a new node in its place"),
                        advise_removal(e->view, m, "If it is permanently lost"));
}

void check_phantom_voter(Examiner *e, const ViewMember *m, const HostFacts *facts) {
        const char *what;
        Finding *f;

        if (m->learner || m->id == 0)
                return;

        if (m->health == MEMBER_OTHER)
                what = "has an address at which a different member answers";
        else if (member_never_started(m))
                what = "is a voter, but has never started";
        else if (!member_answers(m) && is_nowhere(facts))
                what = "is a voter, but its host has neither its data nor a running etcd";
        else
                return;

        f = finding_add(e, m->address, NULL, "member %" PRIx64 " %s", m->id, what);

        /* A member that has run is also in the other members' files, and in those of the clients. */
        if (e->view->cluster.source == LIST_OF_QUORUM && m->health != MEMBER_OTHER && !member_never_started(m))
                finding_command(f, where_to_remove(e->view, m), "dhetcd remove %s", shell_word(m->address, "ADDRESS"));
        else
                advise_member_remove(e, f, m);
        set_unhealthy_message(e, f, m);
}

void check_voter_silent(Examiner *e, const ViewMember *m, const HostFacts *facts) {
        const char *state = facts ? facts->unit.active_state : NULL;
        _cleanup_free_ char *failure = start_failure_of(facts), *command = NULL;
        Finding *f;

        if (m->learner || member_answers(m) || member_runs_without_status(m) || member_never_started(m) ||
            is_nowhere(facts) || m->unverified)
                return;
        if (e->moment == MOMENT_DOCTOR && host_data_is_damaged(facts))
                return;

        if (failure) {
                f = finding_add(e, m->address, NULL, "etcd does not start: %s; %s is %s on that host", failure,
                                DH_ETCD_UNIT, state ?: "unknown");
                command = start_failure_command(failure, facts);
        } else if (state)
                f = finding_add(e, m->address, NULL, "%s; %s is %s on that host", m->error ?: PLAIN("no answer"),
                                DH_ETCD_UNIT, state);
        else
                f = finding_add(e, m->address, NULL, "%s; the state of %s is unknown", m->error ?: PLAIN("no answer"),
                                DH_ETCD_UNIT);
        set_unhealthy_message(e, f, m);

        if (command)
                finding_command(f, m->address, "%s && systemctl restart%s %s", command,
                                e->view->cluster.source == LIST_OF_QUORUM ? "" : " --no-block", DH_ETCD_UNIT);
        else if (!facts && e->view->cluster.source != LIST_OF_QUORUM)
                finding_command(f, m->address, "systemctl start %s", DH_ETCD_UNIT,
                                advise_text("if that host is off, boot it first"));
        else if (!facts)
                finding_command(f, m->address, "systemctl start %s", DH_ETCD_UNIT,
                                advise_text("if that host is off, boot it first"),
                                advise_removal(e->view, m, "If it is permanently lost"),
                                advise_replacement(e->view, m, "Or, with a new host"));
        else if (!unit_is_running(facts))
                finding_command(f, m->address, "systemctl start %s", DH_ETCD_UNIT);
        else
                finding_command(f, m->address, "journalctl -eu %s", DH_ETCD_UNIT);
}

/* Such a member may be perfectly healthy, so nothing here suggests removing it. */
void check_member_unverified(Examiner *e, const ViewMember *m, const HostFacts *facts) {
        if (m->unverified)
                add_unchecked(e, m->address, "its etcd, which accepts connections,", CAUSE(m->error, -ENOKEY));
}

/* Without a quorum no voter has a leader, which is one finding about the cluster. */
void check_voter_behind(Examiner *e, const ViewMember *m, const HostFacts *facts) {
        Finding *f;

        if (m->learner || e->view->cluster.source != LIST_OF_QUORUM)
                return;

        if (m->health == MEMBER_NO_LEADER)
                f = finding_add(e, m->address, NULL, "it has no leader");
        else if (member_works(m) && m->lag > VOTER_LAG_MAX)
                f = finding_add(e, m->address, NULL, "it is %" PRIu64 " entries behind the leader", m->lag);
        else if (m->health == MEMBER_ALARM && e->view->cluster.alarms.n_items == 0)
                f = finding_add(e, m->address, NULL, "it reports: %s", m->status.errors);
        else
                return;

        finding_command(f, m->address, "journalctl -eu %s", DH_ETCD_UNIT);
        set_unhealthy_message(e, f, m);
}
