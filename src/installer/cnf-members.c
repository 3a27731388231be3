/* SPDX-License-Identifier: LGPL-2.1-or-later */

#include "cnf-members.h"

#include "basic/advice.h"
#include "site/member-query.h"
#include "site/job-site.h"
#include "engine/retry.h"
#include "guidance/next-steps-text.h"
#include "outcome.h"
#include "site/state.h"
#include "site/node-queries.h"

#define CANNOT_PASS "cannot pass " INSTALLER_EXPECTED

/* ---- describing a difference ---- */

/* Offers to make the file list the members and, as the alternative, to add the new nodes that it lists. */
static Advice *advise_correction(Work *w, const Installer *i, char *const *members, const CnfDifference *s) {
        _cleanup_(next_steps_done) NextSteps steps = {};
        _cleanup_(job_site_done) JobSite site = {};
        _cleanup_strv_ char **nodes = NULL;
        SiteFacts *facts = &site.facts;

        job_site_gather_with(w, members, i->dir, &site);

        STRV_FOREACH (node, s->others) {
                const char *address = cnf_host(s, *node).address;

                if (!strv_contains(facts->former, address) && !strv_contains(facts->left_since, address))
                        strv_append(&nodes, address);
        }

        /* The repeated job regenerates the scripts, and schedules do not stand in its way. */
        facts->jar_command = NULL;
        facts->schedules = NULL;
        facts->requested = nodes;
        facts->edited = *s;
        facts->awaits_nodes = facts->awaits_nodes || installer_state(w)->after_installer;
        next_steps_find(&(Situation){ .site = facts }, &steps);

        if (steps.give_up.n == 0)
                return advise_steps("", &steps.next);
        if (w->request->kind->adds)
                return advice_join(advise_steps("", &steps.give_up),
                                   nodes ? advise_text("To add them as well, name them in the command") : NULL);
        return advice_join(advise_steps("Only to continue without new nodes: ", &steps.give_up),
                           advise_steps(tasks_have_id(&steps.next, "add")
                                                ? "Otherwise, once they have Deephaven and etcd: "
                                                : "Otherwise: ",
                                        &steps.next));
}

int cnf_explain_difference(Work *w, const Installer *i, char *const *members, const CnfDifference *s, Error **reterr) {
        const char *fault = "lists etcd nodes that are not members";
        _cleanup_free_ char *hosts = NULL;
        char *const *list = s->others;

        if (strv_length(s->missing) > strv_length(s->undecided)) {
                fault = s->undecided ? "lacks at least one of these members" : "lacks these members";
                list = s->missing;
        } else if (!s->others) {
                fault = "has too many etcd nodes. At least one of these is not a member";
                list = s->undecided;
        }

        hosts = strv_join_and(list);
        return fail(reterr, -EUCLEAN, "%s/" CNF_FILE " %s: %s", i->dir, fault, hosts,
                    advise_correction(w, i, members, s));
}

static void warn_of_unchecked_cnf(Work *w, const Installer *i, const char *why) {
        work_event(w, EVENT_CHECK_WARNING, LOG_WARNING, NULL,
                   "It is unknown whether the etcd nodes in %s/" CNF_FILE " are the members, because %s. If they are "
                   "not, the installer fails and may leave Deephaven stopped",
                   i->dir, why);
}

static void warn_of_undecided_node(Work *w, const Installer *i, const CnfDifference *cnf) {
        if (!cnf->undecided)
                return;
        if (address_check(cnf->undecided[0]) < 0) {
                warn_of_unchecked_cnf(w, i, PURPOSE("the name %s does not resolve", cnf->undecided[0]));
                return;
        }
        warn_of_unchecked_cnf(w, i, PURPOSE("%s may be another address of a member", cnf->undecided[0]));
}

/* ---- an addition ---- */

static int read_member_addresses(Work *w, void *ret, Error **reterr) {
        int r;

        r = member_addresses(w, ret);
        if (r < 0)
                return fail(reterr, r, "the member list cannot be read", advise_doctor());
        return 0;
}

int cnf_check_after_addition(Work *w, const Installer *i, Error **reterr) {
        CnfDifference cnf;
        _cleanup_strv_ char **current = NULL, **members = NULL, **lacking = NULL;
        int r;

        r = work_wait_out(w, read_member_addresses, &current, reterr);
        if (r < 0)
                return r;

        STRV_FOREACH (member, current)

                if (!streq(*member, w->request->old))
                        strv_append(&members, *member);
        STRV_FOREACH (node, w->request->named)
                strv_append_once(&members, *node);

        r = work_match_cnf(w, i->cnf, members, &cnf);
        if (r < 0)
                return r;

        /* The job adds its own nodes to the file. */
        STRV_FOREACH (member, cnf.missing)
                if (!strv_contains(w->request->named, *member))
                        strv_append(&lacking, *member);

        /* Without the installer's login, it is unknown whether the file lists a new node under another address. */
        if (!install_may_log_in(w) && !cnf.others && strv_length(lacking) <= strv_length(cnf.undecided) &&
            strv_length(cnf.undecided) <= strv_length(cnf.missing)) {
                warn_of_undecided_node(w, i, &cnf);
                return 0;
        }

        /* "dhetcd cnf add" recognizes a new node by its name, even if that name does not resolve. */
        cnf.missing = lacking;
        if (!cnf_certainly_differs(&cnf) || (cnf.undecided && address_check(cnf.undecided[0]) < 0)) {
                warn_of_undecided_node(w, i, &cnf);
                return 0;
        }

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
        if (r < 0) {
                warn_of_unchecked_cnf(w, i, "this host cannot read the member list");
                return 0;
        }

        r = work_match_cnf(w, i->cnf, members, &cnf);
        if (r < 0)
                return r;
        if (!cnf_certainly_differs(&cnf)) {
                warn_of_undecided_node(w, i, &cnf);
                return 0;
        }

        /* Deephaven does not document whether the installer counts a learner as a member. */
        if (cnf.missing && may_have_learner(w)) {
                warn_of_unchecked_cnf(w, i, "a member that the file lacks may be a learner");
                return 0;
        }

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
