/* SPDX-License-Identifier: LGPL-2.1-or-later */

/* All that a restore can know before it changes anything: who the members are, which of them take part, and that the
 * backup is good. */

#include "basic/advice.h"
#include "basic/fs.h"
#include "deephaven/yaml/config-yaml.h"
#include "engine/backup/configuration.h"
#include "engine/cluster/quorum.h"
#include "engine/gather.h"
#include "engine/other-job.h"
#include "engine/recover/left-out.h"
#include "guidance/job-command.h"
#include "inspect/certificate-dates.h"
#include "inspect/start-failure.h"
#include "restore.h"

static RestoreState *state_of(const Work *w) {
        return w->state;
}

/* ---- the members ---- */

/* A client without a login still shows whether an etcd runs at an address. */
static int assume_members_of_backup(Work *w, Examined *x, Error **reterr) {
        int r;

        if (!restore_backup(w)->has_manifest || !restore_backup(w)->package || !restore_backup(w)->manifest.cluster_id)
                return fail(reterr, -ENOENT, "this host has no etcd configuration, and %s contains none",
                            restore_backup(w)->path,
                            advise("Use an archive made by this command", "dhetcd backup --export"),
                            advise_text("Alternatively, let the installer create a cluster and restore into that"));

        state_of(w)->members_of_backup = true;
        view_cluster_done(&x->view.cluster);
        FOREACH_ITEM (member, &restore_backup(w)->manifest, members) {
                if (restore_backup(w)->manifest.n_members > JOB_NODES_MAX || !member->name || !member->peer_url)
                        return fail(reterr, -EBADMSG, "%s is damaged: its list of members is invalid",
                                    restore_backup(w)->path);
                view_assume_member(&x->view, member->name, member->peer_url, NULL);
        }

        r = work_trust(w, &(Certificates){}, reterr);
        if (r < 0 || w->etcd)
                return r;
        return etcd_client_new(&(EtcdOptions){ .unverified = true, .cancel_fd = w->cancel_fd }, &w->etcd, reterr);
}

static int find_members(Work *w, Examined *x, Error **reterr) {
        int r;

        r = restore_open_backup(w, reterr);
        if (r < 0)
                return r;
        if (x->own.config_error)
                return fail(reterr, -EUCLEAN, "%s", x->own.config_error);
        x->view.now = now_real();
        if (!x->own.has_config && path_exists(DH_ROOT_CLIENT_DIR) == 0)
                return assume_members_of_backup(w, x, reterr);

        r = examine_open_etcd(w, x, reterr);
        if (r < 0)
                return r;
        r = view_list_members(w, &x->own, /* need_quorum= */ false, &x->view, reterr);
        if (r < 0)
                return r;
        if (!x->view.cluster.list && !x->view.cluster.assumed)
                return assume_members_of_backup(w, x, reterr);
        return view_query_members(w, &x->view);
}

static int compare_names(const void *a, const void *b) {
        return strverscmp(((const ViewMember *) a)->name ?: "", ((const ViewMember *) b)->name ?: "");
}

/* A node that is not known to vote is left out: a restored cluster has voters only. */
static int plan_hosts(Work *w, Examined *x, Error **reterr) {
        unsigned number = 0;
        Host *h;

        qsort(x->view.cluster.members, x->view.cluster.n_members, sizeof(ViewMember), compare_names);
        FOREACH_VIEW_MEMBER (m, &x->view) {
                if (!member_address(m) || address_check(m->address) < 0 || !m->peer_url)
                        return fail(reterr, -EUCLEAN, "the peer URL of the member %s has no IP address",
                                    member_label(m));

                if (m->learner || m->vote_unknown || member_never_started(m)) {
                        restore_say(w, PLAN_ACTION,
                                    "%s will be left out, because it is not known to be a voting member.", m->address);
                        left_out_add(w, m->address, m->peer_url, m->id);
                        continue;
                }

                h = work_add_host(w, m->address, m->name, ++number, m->peer_url, m->endpoint, m->id);
                h->role = ROLE_MEMBER;
        }

        h = work_this_host(w);
        if (h && !host_is_member(h))
                return fail(reterr, -EINVAL, "this host is not known to be a voting member; run the restore on one");
        if (h)
                return 0;
        if (state_of(w)->members_of_backup)
                return fail(reterr, -EINVAL,
                            "this host has no etcd configuration, and none of the addresses of the backup's members. "
                            "Run the restore on a host that has one of them, or let the installer create a cluster and "
                            "restore into that");
        return 0;
}

/* ---- who takes part ---- */

static void leave_out(Host *h, ViewHost *host) {
        h->role = host->role = ROLE_LEFT;
        host_set_lost(h, true);
        host_facts_done(&host->facts);
}

/* A host whose etcd runs cannot be left out: nobody could stop it. Returns the number of those that are. */
static size_t leave_silent_out(Work *w, View *v) {
        size_t n = 0;

        FOREACH_HOST (h, w, HOSTS_MEMBERS) {
                ViewHost *host = view_host(v, h->address);
                const ViewMember *m = view_member_at(v, h->address);

                if (h->this_host || (host->error_code != -EHOSTUNREACH && host->error_code != -ETIMEDOUT))
                        continue;
                if (member_answers(m) || member_runs_without_status(m) || quorum_peer_answers(w, h->peer_url))
                        continue;

                restore_say(w, PLAN_ACTION,
                            "%s will be left out and removed from the client endpoints, because it does not answer.",
                            h->address);
                leave_out(h, host);
                n++;
        }
        return n;
}

static int leave_named_out(Work *w, View *v, Error **reterr) {
        _cleanup_free_ char *list = xstrdup(w->request->options.leave_out ?: "");
        char *saved = NULL;

        for (char *address = strtok_r(list, ", ", &saved); address; address = strtok_r(NULL, ", ", &saved)) {
                const ViewMember *m = view_member_at(v, address);
                Host *h = work_find_host(w, address);

                if (!m || !h || h->this_host)
                        return fail(reterr, -EINVAL, "--leave-out: '%s' is not the address of another member",
                                    SHORT(address), advise_members());
                if (!host_is_member(h))
                        continue;
                if (member_answers(m) || member_runs_without_status(m) || quorum_peer_answers(w, h->peer_url))
                        return fail(reterr, -EBUSY, "%s cannot be left out while its etcd runs", address,
                                    advise_on(address, "Run", "systemctl disable --now " DH_ETCD_UNIT));

                restore_say(w, PLAN_ACTION, "%s will be left out and removed from the client endpoints, as requested.",
                            address);
                leave_out(h, view_host(v, address));
        }

        return 0;
}

/* While the others have a quorum, a renewal leaves a member without usable data out. */
static int check_renewable(const Work *w, const View *v, Error **reterr) {
        FOREACH_HOST (h, w, HOSTS_MEMBERS) {
                _cleanup_free_ char *command = NULL;

                if (v->cluster.source != LIST_OF_QUORUM || h->this_host || host_has_usable_data(&h->facts) ||
                    !member_has_expired(&h->facts, 0))
                        continue;

                command = restore_command_without(w, h);
                return fail(reterr, -EKEYEXPIRED,
                            "%s has an expired certificate, and no usable data. To restore without this member: %s",
                            h->address, command);
        }

        return 0;
}

/* The trial decides, but a plan has none. */
static void warn_of_failed_members(Work *w) {
        FOREACH_HOST (h, w, HOSTS_MEMBERS) {
                _cleanup_free_ char *failure = start_failure_of(&h->facts);

                if (failure && !host_data_is_damaged(&h->facts))
                        restore_say(w, PLAN_FOUND,
                                    "etcd on %s does not start (%s). If it does not start with the restored data "
                                    "either, the job will be refused.",
                                    h->address, failure);
        }
}

static int find_cluster_id(Work *w, Error **reterr) {
        const char *id = NULL;

        FOREACH_HOST (h, w, HOSTS_MEMBERS) {
                if (!h->facts.has_config)
                        continue;
                if (state_of(w)->members_of_backup)
                        return fail(reterr, -EINVAL,
                                    "%s has an etcd configuration, and this host has none. Run the restore there",
                                    h->address);
                if (id && !streq(id, h->facts.cluster_id))
                        return fail(reterr, -EUCLEAN, "%s is configured for cluster %s, and other members for %s",
                                    h->address, h->facts.cluster_id ?: "?", id, advise_doctor());
                if (!streq(h->facts.config.initial_advertise_peer_urls, h->peer_url) ||
                    !streq(h->facts.config.name, h->name))
                        return fail(reterr, -EUCLEAN, "%s: %s does not belong to the member %s at %s", h->address,
                                    DH_ETCD_CONFIG, h->name, h->peer_url, advise_doctor());
                id = h->facts.cluster_id;
        }

        id = id ?: restore_backup(w)->manifest.cluster_id;
        if (!id || *id == '\0' || *id == '.' || strchr(id, '/'))
                return fail(reterr, -ENOENT, "neither a member's link %s nor the backup names the cluster",
                            DH_ETCD_LATEST);
        roster_set_cluster_id(&w->roster, id);
        return 0;
}

static int plan_fresh_hosts(Work *w, View *v, Error **reterr) {
        bool same_cluster = streq(w->roster.cluster_id, restore_backup(w)->manifest.cluster_id);

        FOREACH_HOST (h, w, HOSTS_MEMBERS) {
                ViewHost *host = view_host(v, h->address);

                if (!host_is_fresh(w, h))
                        continue;

                if (same_cluster && configuration_node_number(restore_backup(w), h->address) > 0) {
                        restore_say(w, PLAN_ACTION,
                                    "%s has no etcd configuration, and gets the backup's configuration.", h->address);
                        host->role = ROLE_JOINING;
                } else if (h->this_host)
                        return fail(reterr, -ENOENT,
                                    "this host has no etcd configuration, and the backup has none for %s", h->address);
                else {
                        restore_say(w, PLAN_ACTION,
                                    "%s will be left out, because neither the host nor the backup has an etcd "
                                    "configuration for it.",
                                    h->address);
                        leave_out(h, host);
                }
        }
        return 0;
}

/* Without a member list the roster comes from this host's config.yaml, which may have missed a change of members. */
static void warn_of_unknown_members(Work *w, const View *v) {
        FOREACH_HOST (h, w, HOSTS_MEMBERS) {
                _cleanup_(cluster_entries_freep) ClusterEntries *entries = NULL;

                if (v->cluster.list || cluster_entries_parse(h->facts.config.initial_cluster ?: "", &entries, NULL) < 0)
                        continue;
                for (size_t i = 0; i < entries->n; i++)
                        if (!view_member_by_peer(v, entries->items[i].peer_url))
                                restore_say(
                                        w, PLAN_FOUND,
                                        "%s lists the member %s, and this host does not. It is neither restored nor "
                                        "stopped; if it is a member, run the restore on %s.",
                                        h->address, entries->items[i].peer_url, h->address);
        }
}

/* Locks that other jobs hold are not waited for: those jobs may be unable to end without a quorum. */
static int check_locks(Work *w, Error **reterr) {
        FOREACH_HOST (h, w, HOSTS_PRESENT) {
                const char *job = h->facts.lock.job;
                JobCommand command = { "restore", w->request->options };

                command.options.ends_job = job;
                if (job && !streq(job, w->request->options.ends_job) && !other_job_yields(w, &h->facts))
                        return fail(
                                reterr, -EBUSY, "%s is locked by job %s of %s", h->address, job,
                                h->facts.lock.coordinator ?: "?",
                                advise_job(
                                        h->facts.lock.coordinator,
                                        "If that job is stuck, copy an exported backup to its host if that has none, "
                                        "and run",
                                        &command),
                                advise("If that host is lost, first run here", "dhetcd recover --takeover %s", job));
        }
        return 0;
}

/* A stuck addition may have promoted its nodes. They are left out, and may have a quorum among themselves. */
static size_t count_possible_voters(const View *v) {
        size_t n = 0;

        FOREACH_VIEW_MEMBER (m, v)
                n += m->vote_unknown && !m->learner;
        return n;
}

static int examine_hosts(Work *w, Examined *x, Error **reterr) {
        size_t possible = count_possible_voters(&x->view), voters = work_members(w) + possible, silent;
        View *v = &x->view;
        int r;

        silent = leave_silent_out(w, v) + possible;
        if (silent > voters / 2 && !w->request->options.others_are_off)
                return fail(
                        reterr, -EHOSTUNREACH,
                        "%zu of %zu members do not answer. If they are only unreachable from this host, they would "
                        "continue as a second cluster",
                        silent, voters, advise_text("Bring them back if you can"),
                        advise_option(w->request, NULL, "others-are-off", "If you are sure that they are off, run"));

        r = leave_named_out(w, v, reterr);
        if (r < 0)
                return r;

        r = find_cluster_id(w, reterr);
        if (r < 0)
                return r;
        r = plan_fresh_hosts(w, v, reterr);
        if (r < 0)
                return r;
        if (work_members(w) == 0)
                return fail(reterr, -EHOSTUNREACH, "no member can take part in the restore");
        warn_of_unknown_members(w, v);
        warn_of_failed_members(w);

        r = check_renewable(w, v, reterr);
        if (r < 0)
                return r;

        r = check_locks(w, reterr);
        if (r < 0)
                return r;

        v->job.from_backup = true;
        v->job.backup_bytes = restore_backup(w)->bytes;
        if (w->db_size < v->job.backup_bytes) /* The forecast of the members' start depends on it. */
                w->db_size = v->job.backup_bytes;
        return 0;
}

/* Clients that work now must work afterwards, or the job ends as failed; but for those that the plan has named. */
static int take_baseline(Work *w, View *v) {
        _cleanup_(findings_done) Findings findings = {};
        int r;

        if (v->cluster.source != LIST_OF_QUORUM || restore_backup(w)->locked_out || w->request->force)
                return 0;

        r = view_gather_survey(w, 0, v);
        if (r < 0)
                return r;
        checks_run(v, MOMENT_SHRUNK, /* baseline= */ NULL, &findings);

        w->roster.baseline = TAKE_PTR(findings.baseline);
        return 0;
}

static int conclude(Work *w, Examined *x, Error **reterr) {
        int r;

        r = restore_prepare(w, &x->view, &x->own, reterr);
        if (r < 0)
                return r;

        if (view_login_is_refused(&x->view))
                restore_say(w, PLAN_FOUND,
                            "etcd refuses the login of this host's root client, so the current data cannot be saved "
                            "as a backup.");
        else if (x->view.cluster.source != LIST_OF_QUORUM)
                restore_say(w, PLAN_FOUND,
                            "No quorum is reachable from this host, so the current data cannot be saved as a backup.");
        restore_say(w, PLAN_ACTION,
                    "Each member keeps its current data until you delete it with \"dhetcd prune-data\".");
        if (!w->transaction)
                return 0;

        r = take_baseline(w, &x->view);
        if (r < 0)
                return r;
        work_set_voters(w);
        return 0;
}

const Examination restore_examination = {
        .moment = MOMENT_RESTORE,
        .flags = EXAMINE_MENDS,
        .detail = DETAIL_EXAMINE,
        .list_members = find_members,
        .choose_hosts = plan_hosts,
        .check_hosts = examine_hosts,
        .conclude = conclude,
};
