/* SPDX-License-Identifier: LGPL-2.1-or-later */

#include "later-job.h"

#include <stdio.h>

#include "basic/advice.h"
#include "disk/history/history.h"

typedef struct Later {
        History history;
        HistoryEntry own;      /* the job's; empty if the history lacks it */
        HistoryEntry any;      /* the last entry after it that was not rolled back */
        HistoryEntry changing; /* the last such change of members that cannot be rolled back, else the last of all */
} Later;

static void later_done(Later *l) {
        history_done(&l->history);
        history_entry_done(&l->own);
        history_entry_done(&l->any);
        history_entry_done(&l->changing);
}

static bool can_be_rolled_back(const Work *w, const HistoryEntry *e, const HistoryEntry *last) {
        const JobKind *kind;

        return w->lookup.find(e->kind, &kind) && job_adds_members(kind) && !kind->removes && !e->ends &&
               entry_has_member(last, e->host);
}

static int find_later(const Work *w, Later *l) {
        _cleanup_strv_ char **reverted = NULL;
        int r;

        r = history_load(HISTORY_PATH, &l->history, NULL);
        if (r < 0)
                return r;

        r = history_find_job(&l->history, w->job, 0, &l->own);
        if (r <= 0)
                return r;

        for (unsigned n = l->history.n; n > l->own.number; n--) {
                _cleanup_(history_entry_done) HistoryEntry e = {};

                r = history_get(&l->history, n, &e);
                if (r < 0)
                        return r;

                if (streq(e.kind, ENTRY_ROLLBACK))
                        strv_append(&reverted, e.job);
                if (strv_contains(reverted, e.job) || (e.back && !entry_changes_members(&e)))
                        continue;

                if (!l->any.id) {
                        r = history_get(&l->history, n, &l->any);
                        if (r < 0)
                                return r;
                }
                if (!entry_changes_members(&e))
                        continue;

                const bool stays = !can_be_rolled_back(w, &e, &l->history.last);

                if (stays || !l->changing.id) {
                        history_entry_done(&l->changing);
                        l->changing = e;
                        e.pool = NULL;
                }
                if (stays)
                        break;
        }
        return 0;
}

static bool is_member_now(const Work *w, const char *node, const HistoryEntry *last, const EtcdMembers *members) {
        if (members)
                return etcd_members_find_peer(members, work_find_host(w, node)->peer_url);
        return entry_has_member(last, node);
}

static int advise_removal(const Work *w, const Error *why, const HistoryEntry *last, const EtcdMembers *members,
                          Error **reterr) {
        _cleanup_free_ char *commands = NULL;
        _cleanup_strv_ char **nodes = NULL, **all = entry_members(last);

        STRV_FOREACH (node, w->request->nodes)
                if (is_member_now(w, *node, last, members))
                        strv_append(&nodes, *node);
        if (!nodes)
                return fail(reterr, -EUCLEAN, "%s. None of the job's nodes is a member any more", why,
                            advise("For details, run", "dhetcd history"));
        if (strv_length(nodes) == (members ? members->n : strv_length(all)))
                return fail(reterr, -EUCLEAN, "%s. The job's nodes are the only members now", why,
                            advise("For details, run", "dhetcd history"));

        commands = strv_join(nodes, " && dhetcd remove ");
        return fail(reterr, -EUCLEAN, "%s", why,
                    advise("To take the job's nodes out of the cluster as it is now", "dhetcd remove " SHELL_TEXT,
                           commands));
}

static bool has_same_members(const HistoryEntry *a, const HistoryEntry *b) {
        _cleanup_strv_ char **of_a = entry_members(a);

        return entry_has_members(b, of_a);
}

int later_job_refuse(const Work *w, Error **reterr) {
        _cleanup_(later_done) Later l = {};
        const HistoryEntry *last = &l.history.last;
        _cleanup_free_ Error *why = NULL;

        if (find_later(w, &l) < 0 || !l.own.id) /* the hosts are checked in any case */
                return 0;

        if (last->origin && last->origin->number > l.own.number) {
                why = error_new("job %s (%s) has made a new cluster since, which this job's files do not fit",
                                last->origin->job, SHORT(last->origin->kind));
                return advise_removal(w, why, last, NULL, reterr);
        }
        if (last->unfinished) {
                why = error_new("job %s has left %s unfinished, which the rollback would undo", last->unfinished->job,
                                SHORT(last->unfinished->what));
                return advise_removal(w, why, last, NULL, reterr);
        }
        if (!l.changing.id || has_same_members(&l.own, last) || streq(l.changing.kind, ENTRY_ADOPTION))
                return 0;

        if (can_be_rolled_back(w, &l.changing, last))
                return fail(reterr, -EUCLEAN, "job %s has added members since", l.changing.job,
                            advise_on(l.changing.host, "Later jobs have to be rolled back first, so run",
                                      "dhetcd rollback %s", l.changing.job));
        why = error_new("job %s (%s) has changed the members since, and cannot be rolled back", l.changing.job,
                        SHORT(l.changing.kind));
        return advise_removal(w, why, last, NULL, reterr);
}

const char *later_job_remark(const Work *w, char ret[static LATER_JOB_SIZE]) {
        _cleanup_(later_done) Later l = {};

        if (find_later(w, &l) < 0 || !l.any.id)
                return "";

        (void) snprintf(ret, LATER_JOB_SIZE, " (job %s, %s, ran since)", l.any.job, SHORT(l.any.kind));
        return ret;
}

int later_job_explain(const Work *w, const Error *why, const EtcdMembers *members, Error **reterr) {
        _cleanup_free_ Error *text = error_new("%s%s", why, later_job_remark(w, (char[LATER_JOB_SIZE]){ 0 }));

        return advise_removal(w, text, &(HistoryEntry){}, members, reterr);
}
