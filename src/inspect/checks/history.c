/* SPDX-License-Identifier: LGPL-2.1-or-later */

/* What the hosts' histories say. */

#include <inttypes.h>

#include "basic/advice.h"
#include "disk/history/history.h"
#include "subjects.h"

void check_history_damaged(Examiner *e, const ViewHost *h) {
        const char *damage = h->facts.history.damage;

        if (damage)
                finding_command(finding_add(e, h->address, NULL, "%s", damage), h->this_host ? NULL : h->address, "%s",
                                history_repair(&h->facts.history), advise_text("asks the other hosts"));
}

static char *number_or_unknown(int64_t n) {
        return n < 0 ? xstrdup("unknown") : format("%" PRId64, n);
}

/* A host that has no record of the other side, as after a revert, cannot give its own side up. */
static const char *where_to_abandon(const View *v, const ViewSide *side) {
        const ViewHost *own = view_this_host(v);

        if (!own || !strv_contains(side->members, own->address))
                return NULL;

        for (const ViewSide *other = v->sides; other < v->sides + v->n_sides; other++)
                if (other != side && (side->reverted || !view_host(v, other->members[0])))
                        return other->members[0];
        return NULL;
}

/* Each side is a finding, with the command that gives it up. */
void check_sides(Examiner *e) {
        for (const ViewSide *side = e->view->sides; side < e->view->sides + e->view->n_sides; side++) {
                _cleanup_free_ char *members = strv_join(side->members, ", ");
                _cleanup_free_ char *revision = number_or_unknown(side->revision),
                                    *keys = number_or_unknown(side->keys);
                Finding *f;

                f = finding_add(
                        e, side->members[0], "side",
                        "one side has the members %s%s; revision: %s; keys: %s; last entry: %s%s", members,
                        side->revision >= 0 && !side->serves ? ", without a quorum" : "", revision, keys,
                        side->last_entry ?: "none",
                        side->reverted ? ". It has gone back to a state from before the other side's members "
                                         "were added, as after the revert of a machine, and lacks the writes since then"
                                       : "");
                finding_command(f, where_to_abandon(e->view, side), "dhetcd abandon %s", side->members[0],
                                advise_text("if this is the side to give up; its data is kept"));
        }
}

/* The other side may be off, or refuse this host's login. */
void check_rivals_unseen(Examiner *e, const ViewHost *h) {
        if (!h->this_host || e->view->n_sides > 0)
                return;

        STRV_FOREACH (rival, h->facts.history.state.rivals)
                if (!view_facts(e->view, *rival))
                        finding_command(
                                finding_add(
                                        e, *rival, "side",
                                        "it had gone on as another cluster, and cannot be examined from this host now"),
                                NULL, "dhetcd abandon %s", shell_word(*rival, "ADDRESS"),
                                advise_text("if that is the side to give up; its data is kept"));
}

static bool is_on_a_side(const View *v, const ViewHost *h) {
        for (const ViewSide *side = v->sides; side < v->sides + v->n_sides; side++)
                if (strv_contains(side->members, h->address))
                        return true;
        return false;
}

static bool has_data_of_installation(const View *v, const ViewHost *h) {
        return h->facts.identity.cluster_id != 0 && streq(h->facts.cluster_id, v->job.vendor_cluster_id);
}

/* etcd becomes active with a quorum. Without one, a member that this cluster has removed would have exited. */
static bool runs_apart(const View *v, const ViewHost *h) {
        if (!has_data_of_installation(v, h) || h->facts.left_by || view_member_by_id(v, h->facts.identity.member_id))
                return false;
        if (streq(h->facts.unit.active_state, "active"))
                return true;
        return streq(h->facts.unit.active_state, "activating") && streq(h->facts.unit.sub_state, "start") &&
               v->cluster.list && h->facts.identity.cluster_id == v->cluster.list->cluster_id;
}

static const char *find_unseen_rival(const View *v, const ViewHost *h) {
        if (!has_data_of_installation(v, h))
                return NULL;

        STRV_FOREACH (rival, h->facts.history.state.rivals)
                if (!view_facts(v, *rival))
                        return *rival;
        return NULL;
}

bool node_is_of_other_side(const View *v, const ViewHost *h) {
        return is_on_a_side(v, h) || runs_apart(v, h) || find_unseen_rival(v, h);
}

/* No history shows a split that was made without dhetcd. The node's own doctor knows both sides. */
void check_node_apart(Examiner *e, const ViewHost *h) {
        const char *rival = find_unseen_rival(e->view, h);
        Finding *f;

        if (h->role != ROLE_JOINING || is_on_a_side(e->view, h))
                return;

        if (runs_apart(e->view, h))
                f = finding_add(e, h->address, NULL,
                                DH_ETCD_UNIT " is already running with data of this installation, but not as a member "
                                             "of this host's cluster");
        else if (rival)
                f = finding_add(e, h->address, NULL, "it has the data of one side of a split, and %s is on the other",
                                SHORT(rival));
        else
                return;
        finding_command(f, h->address, "dhetcd doctor", advise_text("compare the two sides"));
}

/* The data that a job would move aside on a host. */
typedef struct HostData {
        MemberIdentity identity;
        const char *path; /* NULL: it is in the usual directory of this installation */
} HostData;

/* A new node may have kept its data disk, and lost the config.yaml that points to it. */
static HostData find_data(const View *v, const ViewHost *h) {
        DirectoryFacts usual = host_facts_directory(&h->facts, v->job.vendor_cluster_id ?: "");

        if (h->role == ROLE_JOINING && usual.identity.cluster_id != 0)
                return (HostData){ .identity = usual.identity };
        if (streq(h->facts.data_directory.state, "in-use"))
                return (HostData){ .identity = h->facts.identity, .path = h->facts.data_directory.path };
        return (HostData){};
}

static bool shows_removals(const View *v, const ViewHost *h) {
        return h->facts.removed.known && h->facts.identity.cluster_id == v->cluster.list->cluster_id &&
               view_member_by_id(v, h->facts.identity.member_id);
}

static bool removals_are_known(const View *v) {
        FOREACH_VIEW_HOST (h, v)
                if (shows_removals(v, h))
                        return true;
        return false;
}

/* etcd records the ID of every member that it has removed. If the cluster has no trace of one of its own members, it
 * has gone back to a state from before that member joined. A rescue or an abandonment may give up a member that the
 * cluster does not know, which the host's history then shows. */
bool host_may_have_newer_data(const View *v, const ViewHost *h) {
        MemberIdentity data = find_data(v, h).identity;

        if (v->cluster.source != LIST_OF_QUORUM || data.cluster_id != v->cluster.list->cluster_id)
                return false;
        if (view_member_by_id(v, data.member_id) || h->facts.left_by)
                return false;

        FOREACH_VIEW_HOST (member, v)
                if (shows_removals(v, member) && strv_contains(member->facts.removed.ids, ID_TEXT(data.member_id)))
                        return false;
        return true;
}

static const char *status_tool(const View *v) {
        FOREACH_VIEW_MEMBER (m, v)
                if (member_works(m) && strncmp(m->status.version, "3.4.", strlen("3.4.")) == 0)
                        return "etcdctl";
        return "etcdutl";
}

void check_data_newer(Examiner *e, const ViewHost *h) {
        const View *v = e->view;
        HostData data = find_data(v, h);
        _cleanup_free_ char *path = NULL;
        Finding *f;

        if (e->moment == MOMENT_DOCTOR &&
            (h->facts.lock.job || v->n_sides > 0 || !v->cluster.list || !removals_are_known(v)))
                return;
        if (e->moment != MOMENT_DOCTOR && h->role != ROLE_JOINING && h->role != ROLE_LEAVING)
                return;
        if (!host_may_have_newer_data(v, h) || (h->role == ROLE_JOINING && node_is_of_other_side(v, h)))
                return;

        path = data.path ? xstrdup(data.path) : format(DH_ETCD_DATA_PARENT "/%s", v->job.vendor_cluster_id ?: "");
        f = finding_add(e, h->address, NULL,
                        "%s has the data of member %" PRIx64 " of this cluster, which the cluster does not list%s",
                        SHORT(path), data.identity.member_id,
                        removals_are_known(v)
                                ? " and has no record of removing, as after a restore or the revert of a machine"
                                : ". No member's database could be read to see whether it was removed");
        finding_command(
                f, h->address, "%s snapshot status -w table %s/member/snap/db", status_tool(v), SHELL_QUOTED(path),
                advise_text("Stop etcd there first, and compare the revision with the cluster's, which is %" PRId64
                            ". If you can do without that data, move the directory away by hand",
                            v->cluster.revision));
}

void check_host_behind(Examiner *e, const ViewHost *h) {
        const HistoryState *state = &h->facts.history.state;
        Finding *f;

        if (state->behind == 0 && !h->misses_entries)
                return;

        if (state->failure)
                f = finding_add(e, h->address, NULL, "it cannot catch up: %s", state->failure);
        else
                f = finding_add(e, h->address, NULL, "it has not caught up with the cluster's history yet");
        finding_command(f, h->misses_entries ? NULL : h->address, "dhetcd recover --all");
}

void check_awaited_runs(Examiner *e) {
        if (e->view->n_sides > 0)
                return;

        STRV_FOREACH (address, e->view->awaited_running)
                finding_command(
                        finding_add(e, *address, NULL,
                                    "a job has gone on without this member, its peer port answers, and it has "
                                    "not been stopped",
                                    advise("For details, run", "journalctl -u " HISTORY_UNIT)),
                        *address, "systemctl disable --now " DH_ETCD_UNIT,
                        advise_text("if its dhetcd is too old or unreachable, and no client uses that member"),
                        advise("If the address belongs to another machine by now", "dhetcd abandon %s", *address));
}

void check_removed_enabled(Examiner *e, const ViewHost *h) {
        const ViewCluster *c = &e->view->cluster;
        const MemberIdentity *data = &h->facts.identity;

        if (!h->this_host || c->source != LIST_OF_QUORUM || data->cluster_id != c->list->cluster_id ||
            h->facts.lock.job)
                return;
        if (view_member_by_id(e->view, data->member_id) || view_member_at(e->view, h->address) ||
            !streq(h->facts.unit.unit_file_state, "enabled") || h->facts.history.state.behind > 0 || h->misses_entries)
                return;
        if (removals_are_known(e->view) && host_may_have_newer_data(e->view, h))
                return;

        finding_command(finding_add(e, h->address, "enabled",
                                    "its data is that of member %" PRIx64 ", which etcd no longer lists",
                                    data->member_id),
                        NULL, "systemctl disable --now " DH_ETCD_UNIT);
}

void check_former_member(Examiner *e, const ViewHost *h) {
        if (h->this_host && h->facts.left_by && !view_member_at(e->view, h->address))
                finding_command(
                        finding_add(e, h->address, NULL, "it has left the cluster with job %s", h->facts.left_by), NULL,
                        "dhetcd history");
}

void check_unfinished(Examiner *e, const ViewHost *h) {
        const Unfinished *u = h->facts.unfinished;
        Finding *f;

        if (!h->this_host || !u || h->facts.left_by)
                return;

        f = finding_add(e, NULL, NULL, "job %s of %s has left %s unfinished", u->job, u->host ?: "another host",
                        u->what);
        if (renewal_awaits_restarts(e->view))
                finding_command(f, NULL, "dhetcd plan renew --continue",
                                advise_text("lists the processes that need a restart first"));
        else
                finding_command(f, NULL, "%s", u->resume);
}
