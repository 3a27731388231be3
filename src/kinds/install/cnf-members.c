/* SPDX-License-Identifier: LGPL-2.1-or-later */

#include "cnf-members.h"

#include "basic/advice.h"
#include "inspect/site-facts.h"
#include "node-queries.h"
#include "outcome.h"
#include "state.h"

#define CANNOT_PASS "cannot pass " INSTALLER_EXPECTED

/* ---- describing a difference ---- */

char *cnf_describe_difference(const Installer *i, const CnfStatus *s) {
        _cleanup_free_ char *hosts = strv_join_and(s->missing ?: s->removed ?: s->others);
        const char *fault = "lists etcd nodes that are not members";

        if (s->missing)
                fault = "lacks these members";
        else if (s->removed)
                fault = "still lists these removed members";

        return hosts ? format("%s/" CNF_FILE " %s: %s", i->dir, fault, hosts) : NULL;
}

/* Returns the steps that come before the installer as one hint, since hints are read as alternatives. */
static Advice *advise_correction(Work *w, const Installer *i, char *const *members, const CnfStatus *s) {
        _cleanup_(next_steps_done) NextSteps steps = {};
        _cleanup_(tasks_done) Tasks first = {};
        _cleanup_(pool_freep) Pool *pool = NULL;
        _cleanup_free_ char *command = NULL;
        SiteFacts site = {
                .members = members,
                .silent = !w->request->kind->adds && cnf_replaces_dead_member(w, s) ? s->missing : NULL,
                .dir = i->dir,
                .edited = { .known = true, .missing = s->missing, .removed = s->removed, .others = s->others },
        };

        if (site_add_former_members(&site, &pool) < 0 || site_complete(&site, &pool) < 0 ||
            next_steps_find(&(Situation){ .site = &site }, &steps) < 0)
                return NULL;

        FOREACH_TASK (task, &steps.next)
                if (!streq(task->id, "installer"))
                        tasks_add_copy(&first, task);

        command = tasks_join_commands(&first);
        if (!command)
                return NULL;

        return advise_on(first.items->host, first.n == 1 ? first.items->text : "To make the file list the members, run",
                         "%s", command);
}

static Advice *advise_addition(const Work *w, char *const *members, const CnfStatus *s) {
        if (!s->others || s->missing)
                return NULL;
        if (w->request->kind->adds)
                return advise_text("To add them as well, name them in the command");
        if (cluster_is_queried_elsewhere(w))
                return advise_job(members[0], "If they already have Deephaven and etcd, add them first",
                                  &(JobCommand){ "add", {}, s->others });

        return advise_job(/* host= */ NULL, "To add them instead, which may stop Deephaven",
                          &(JobCommand){ "grow", w->request->options, s->others });
}

static int explain_difference(Work *w, const Installer *i, char *const *members, const CnfStatus *s, Error **reterr) {
        _cleanup_free_ char *text = cnf_describe_difference(i, s);

        if (!text)
                return -ENOMEM;

        return fail(reterr, -EUCLEAN, "%s", text, advise_correction(w, i, members, s), advise_addition(w, members, s));
}

/* ---- an addition ---- */

int cnf_check_after_addition(Work *w, const Installer *i, Error **reterr) {
        _cleanup_(cnf_status_done) CnfStatus cnf = {};
        _cleanup_strv_ char **members = NULL, **lacking = NULL;
        int r;

        r = member_addresses(w, &members);
        if (r < 0)
                return fail(reterr, r, "the member list cannot be read",
                            advise("To diagnose the cluster, run", "dhetcd doctor"));

        STRV_FOREACH (node, w->request->named)
                if (strv_append_once(&members, *node) < 0)
                        return -ENOMEM;

        /* A name that does not resolve may stand for any member. */
        r = cnf_status_of(w, i->cnf, members, &cnf);
        if (r < 0 || cnf.unresolved)
                return r;

        /* The job adds its own nodes to the file. */
        STRV_FOREACH (member, cnf.missing)
                if (!strv_contains(w->request->named, *member) && strv_append(&lacking, *member) < 0)
                        return -ENOMEM;
        if (!lacking && !cnf.removed && !cnf.others)
                return 0;

        r = explain_difference(w, i, members,
                               &(CnfStatus){ .missing = lacking, .removed = cnf.removed, .others = cnf.others },
                               reterr);
        return fail_prefix(reterr, r, "the last installer run " CANNOT_PASS);
}

/* ---- a run of the installer alone ---- */

typedef struct AskedHosts {
        Pool *pool;
        InspectedHosts hosts;
        char **answered;
} AskedHosts;

static void asked_hosts_done(AskedHosts *asked) {
        FOREACH_ITEM (host, &asked->hosts, items)
                host_facts_done(host->facts);
        strv_free(asked->answered);
        pool_free(asked->pool);
}

/* Asks a host for its addresses. If one of them is that of a member, records the host as that member. */
static int ask_for_addresses(Work *w, const char *address, char *const *members, AskedHosts *asked) {
        HostFacts *facts = pool_calloc(&asked->pool, 1, sizeof(HostFacts));
        InspectedHost *host = asked->hosts.items + asked->hosts.n_items;
        int r;

        if (!facts)
                return -ENOMEM;

        r = install_query_addresses(w, address, facts);
        if (r <= 0)
                return r;

        *host = (InspectedHost){ .address = address, .facts = facts };
        asked->hosts.n_items++;
        STRV_FOREACH (member, members)
                if (strv_contains(facts->addresses, *member))
                        host->address = *member;

        return strv_append(&asked->answered, address);
}

/* The installer may know a host by another address than etcd does, so the unmatched hosts on both sides are asked. */
static int compare_with_members(Work *w, const Installer *i, char *const *members, CnfStatus *ret, CnfFit *ret_fit) {
        _cleanup_(cnf_status_done) CnfStatus first = {};
        _cleanup_(asked_hosts_done) AskedHosts asked = {};
        int r;

        r = cnf_status_of(w, i->cnf, members, &first);
        if (r < 0)
                return r;

        asked.hosts.items = pool_calloc(&asked.pool, strv_length(members) + first.nodes->n, sizeof(InspectedHost));
        if (!asked.hosts.items)
                return -ENOMEM;

        char *const *const unmatched[] = { first.missing, first.removed, first.others };
        for (size_t k = 0; first.missing && (first.removed || first.others) && k < ELEMENTSOF(unmatched); k++)
                STRV_FOREACH (address, unmatched[k]) {
                        r = ask_for_addresses(w, *address, first.missing, &asked);
                        if (r < 0)
                                return r;
                }

        r = cnf_status_with(w, &asked.hosts, i->cnf, members, ret);
        if (r < 0)
                return r;

        *ret_fit = cnf_judge_fit(ret, asked.answered);
        return 0;
}

static bool may_have_learner(Work *w) {
        _cleanup_(etcd_members_freep) EtcdMembers *members = NULL;

        if (cluster_list_members(w, &members) < 0)
                return true;

        for (size_t i = 0; i < members->n; i++)
                if (members->items[i].learner)
                        return true;
        return false;
}

static int warn_of_unchecked_cnf(Work *w, const Installer *i, const char *why) {
        work_event(w, EVENT_CHECK_WARNING, LOG_WARNING, NULL,
                   "It is unknown whether the etcd nodes in %s/" CNF_FILE
                   " are the members, because %s. If they are not, "
                   "the installer fails and may leave Deephaven stopped",
                   i->dir, why);
        return 0;
}

int cnf_check_before_run(Work *w, const Installer *i, Error **reterr) {
        _cleanup_(cnf_status_done) CnfStatus cnf = {};
        _cleanup_strv_ char **members = NULL;
        _cleanup_free_ Error *why = NULL;
        CnfFit fit = CNF_MAY_FIT;
        int r;

        r = member_addresses(w, &members);
        if (r == -ECANCELED)
                return r;
        if (r < 0)
                return warn_of_unchecked_cnf(w, i, "this host cannot read the member list");

        r = compare_with_members(w, i, members, &cnf, &fit);
        if (r < 0 || fit == CNF_FITS)
                return r;
        if (fit == CNF_MAY_FIT && cnf.unresolved)
                return warn_of_unchecked_cnf(w, i, PURPOSE("the name %s does not resolve", cnf.unresolved[0]));
        if (fit == CNF_MAY_FIT)
                return warn_of_unchecked_cnf(
                        w, i, PURPOSE("%s may be another address of a member", cnf.others ? cnf.others[0] : "a node"));

        /* Deephaven does not document whether the installer counts a learner as a member. */
        if (cnf.missing && may_have_learner(w))
                return warn_of_unchecked_cnf(w, i, "a member that the file lacks may be a learner");

        r = explain_difference(w, i, members, &cnf, &why);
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
