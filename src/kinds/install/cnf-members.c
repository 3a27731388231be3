/* SPDX-License-Identifier: LGPL-2.1-or-later */

#include "cnf-members.h"

#include "basic/advice.h"
#include "inspect/site-facts.h"
#include "install.h"
#include "outcome.h"
#include "state.h"

#define CANNOT_PASS "cannot pass " INSTALLER_EXPECTED

/* ---- describing a difference ---- */

/* Returns the steps that come before the installer as one hint, since hints are read as alternatives. */
static Advice *advise_correction(Work *w, const Installer *i, char *const *members, const CnfDifference *s) {
        _cleanup_(next_steps_done) NextSteps steps = {};
        _cleanup_(tasks_done) Tasks first = {};
        _cleanup_(pool_freep) Pool *pool = NULL;
        _cleanup_free_ char *command = NULL;
        SiteFacts site = {
                .members = members,
                .silent = !w->request->kind->adds && cnf_replaces_dead_member(w, s) ? s->missing : NULL,
                .dir = i->dir,
                .edited = *s,
        };

        if (site_add_former_members(&site, &pool) < 0 || site_complete(&site, &pool) < 0 ||
            next_steps_find(&(Situation){ .site = &site }, &steps) < 0)
                return NULL;

        FOREACH_TASK (task, &steps.next)
                if (!streq(task->id, "installer"))
                        tasks_add_copy(&first, task);

        command = tasks_join_commands(&first);
        if (!command)
                return first.n > 0 ? advise_text("%s", first.items->text) : NULL;

        return advise_on(first.items->host, first.n == 1 ? first.items->text : "To make the file list the members, run",
                         "%s", command);
}

static Advice *advise_addition(const Work *w, char *const *members, const CnfDifference *s) {
        _cleanup_strv_ char **nodes = cnf_new_addresses(s);

        if (!nodes || s->missing)
                return NULL;
        if (w->request->kind->adds)
                return advise_text("To add them as well, name them in the command");
        if (cluster_is_queried_elsewhere(w) || w->after_installer)
                return advise_job(cluster_is_queried_elsewhere(w) ? members[0] : NULL,
                                  "If they already have Deephaven and etcd, add them first",
                                  &(JobCommand){ "add", {}, nodes });

        return advise_job(/* host= */ NULL, "To add them instead, which may stop Deephaven",
                          &(JobCommand){ "grow", w->request->options, nodes });
}

int cnf_explain_difference(Work *w, const Installer *i, char *const *members, const CnfDifference *s, Error **reterr) {
        const char *fault = "lists etcd nodes that are not members";
        _cleanup_free_ char *hosts = NULL;
        char *const *list = s->others;

        if (strv_length(s->missing) > strv_length(s->undecided)) {
                fault = s->undecided ? "lacks at least one of these members" : "lacks these members";
                list = s->missing;
        } else if (s->removed) {
                fault = "still lists these removed members";
                list = s->removed;
        } else if (!s->others) {
                fault = "has too many etcd nodes. At least one of these is not a member";
                list = s->undecided;
        }

        hosts = strv_join_and(list);
        return fail(reterr, -EUCLEAN, "%s/" CNF_FILE " %s: %s", i->dir, fault, hosts ?: "?",
                    advise_correction(w, i, members, s), advise_addition(w, members, s));
}

static int warn_of_unchecked_cnf(Work *w, const Installer *i, const char *why) {
        work_event(w, EVENT_CHECK_WARNING, LOG_WARNING, NULL,
                   "It is unknown whether the etcd nodes in %s/" CNF_FILE " are the members, because %s. If they are "
                   "not, the installer fails and may leave Deephaven stopped",
                   i->dir, why);
        return 0;
}

static int warn_of_undecided_node(Work *w, const Installer *i, const CnfDifference *cnf) {
        if (!cnf->undecided)
                return 0;
        if (address_check(cnf->undecided[0]) < 0)
                return warn_of_unchecked_cnf(w, i, PURPOSE("the name %s does not resolve", cnf->undecided[0]));
        return warn_of_unchecked_cnf(w, i, PURPOSE("%s may be another address of a member", cnf->undecided[0]));
}

/* ---- an addition ---- */

int cnf_check_after_addition(Work *w, const Installer *i, Error **reterr) {
        CnfDifference cnf;
        _cleanup_strv_ char **members = NULL, **lacking = NULL;
        int r;

        r = member_addresses(w, &members);
        if (r < 0)
                return fail(reterr, r, "the member list cannot be read",
                            advise("To diagnose the cluster, run", "dhetcd doctor"));

        STRV_FOREACH (node, w->request->named)
                if (strv_append_once(&members, *node) < 0)
                        return -ENOMEM;

        r = work_match_cnf(w, i->cnf, members, &cnf);
        if (r < 0)
                return r;

        /* The job adds its own nodes to the file. */
        STRV_FOREACH (member, cnf.missing)
                if (!strv_contains(w->request->named, *member) && strv_append(&lacking, *member) < 0)
                        return -ENOMEM;

        /* Without the installer's login, it is unknown whether the file lists a new node under another address. */
        if (!install_may_log_in(w) && !cnf.others && !cnf.removed &&
            strv_length(lacking) <= strv_length(cnf.undecided) &&
            strv_length(cnf.undecided) <= strv_length(cnf.missing))
                return warn_of_undecided_node(w, i, &cnf);

        /* "dhetcd cnf add" recognizes a new node by its name, even if that name does not resolve. */
        cnf.missing = lacking;
        if (!cnf_certainly_differs(&cnf) || (cnf.undecided && address_check(cnf.undecided[0]) < 0))
                return warn_of_undecided_node(w, i, &cnf);

        r = cnf_explain_difference(w, i, members, &cnf, reterr);
        return fail_prefix(reterr, r, "the last installer run " CANNOT_PASS);
}

/* ---- a run of the installer alone ---- */

static bool may_have_learner(Work *w) {
        _cleanup_(etcd_members_freep) EtcdMembers *members = NULL;

        if (cluster_list_members(w, &members) < 0)
                return true;

        for (size_t i = 0; i < members->n; i++)
                if (members->items[i].learner)
                        return true;
        return false;
}

int cnf_check_before_run(Work *w, const Installer *i, Error **reterr) {
        CnfDifference cnf;
        _cleanup_strv_ char **members = NULL;
        _cleanup_free_ Error *why = NULL;
        int r;

        r = member_addresses(w, &members);
        if (r == -ECANCELED)
                return r;
        if (r < 0)
                return warn_of_unchecked_cnf(w, i, "this host cannot read the member list");

        r = work_match_cnf(w, i->cnf, members, &cnf);
        if (r < 0)
                return r;
        if (!cnf_certainly_differs(&cnf))
                return warn_of_undecided_node(w, i, &cnf);

        /* Deephaven does not document whether the installer counts a learner as a member. */
        if (cnf.missing && may_have_learner(w))
                return warn_of_unchecked_cnf(w, i, "a member that the file lacks may be a learner");

        r = cnf_explain_difference(w, i, members, &cnf, &why);
        if (w->request->options.expect) {
                work_event(w, EVENT_CHECK_WARNING, LOG_WARNING, NULL,
                           "The installer runs because of --expect=success, but probably " CANNOT_PASS ": %s",
                           error_first_cause(why, r));
                return 0;
        }

        return fail(reterr, r, "the installer " CANNOT_PASS ", and may stop Deephaven before it fails: %s",
                    CAUSE(why, r),
                    cnf.others ? advise_text("For the first run of an addition, which is expected to fail, add "
                                             "--expect=etcd-setup-check")
                               : NULL,
                    advise_text("If this check is mistaken, add --expect=success to run the installer anyway"));
}
