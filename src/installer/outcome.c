/* SPDX-License-Identifier: LGPL-2.1-or-later */

#include "outcome.h"

#include "basic/advice.h"
#include "cnf-members.h"
#include "site/member-query.h"
#include "engine/hosts.h"
#include "inspect/installation.h"
#include "site/installer-ssh.h"
#include "site/node-queries.h"
#include "site/state.h"

/* ---- a run up to the check of etcd ---- */

/* Returns 1 if the node has Deephaven, and 0 if not. A node that has no dhetcd yet is asked as the installer would, and
 * its facts stay empty. */
static int node_has_deephaven(Work *w, const Installer *i, const CnfNode *node, HostFacts *facts, Error **reterr) {
        STRV_FOREACH (address, node->addresses) {
                int r;

                r = describe_address(w, *address, facts);
                if (r < 0)
                        return r;
                if (r > 0)
                        return host_has_deephaven(facts);
        }

        return installer_ssh_finds(w, i, node, DH_LATEST, reterr);
}

/* Returns true only if that is certain. With WritePaths= a Deephaven script may still install etcd, and the installer's
 * user may be unable to see a binary outside the standard directories. */
static bool node_lacks_etcd(Work *w, const Installer *i, const CnfNode *node, const HostFacts *facts) {
        _cleanup_(host_facts_done) HostFacts own = {};
        const char *path;

        if (!host_facts_known(facts) || facts->scripts_write_elsewhere || !install_may_log_in(w))
                return false;
        if (!host_facts_etcd(facts) && describe_this_host(w, &own, NULL) >= 0)
                facts = &own;

        path = host_facts_etcd(facts);
        if (facts->unit.etcd_guessed || (!streq(path, "/usr/bin/etcd") && !streq(path, "/usr/local/bin/etcd")))
                return false;
        return installer_ssh_finds(w, i, node, path, NULL) == 0;
}

/* If the members are unknown, every etcd node is asked. */
static int check_new_nodes(Work *w, const Installer *i, const CnfNodes *nodes, char *const *members, Error **reterr) {
        int result = 0;

        for (const CnfNode *node = nodes->items; node < nodes->items + nodes->n; node++) {
                const char *label = cnf_node_label(node);
                _cleanup_(host_facts_done) HostFacts facts = {};
                _cleanup_free_ Error *why = NULL;
                int r;

                if (!node->etcd || !label)
                        continue;
                if (cnf_node_among(node, members, installer_state(w)->host_addresses) &&
                    !cnf_node_among(node, w->request->named, installer_state(w)->host_addresses))
                        continue;

                r = node_has_deephaven(w, i, node, &facts, &why);
                if (r == -ECANCELED)
                        return r;
                if (r == 0)
                        r = fail(&why, -EREMOTEIO, "it has not copied Deephaven to %s", label);
                else if (r < 0)
                        r = fail_prefix(&why, r, "whether it has copied Deephaven to %s could not be checked", label);
                else if (!w->request->kind->adds && node_lacks_etcd(w, i, node, &facts)) /* "grow" has a preflight. */
                        r = fail(&why, -EREMOTEIO, "it has not installed etcd on %s", label,
                                 advise_text("If your installer does not provide etcd, install it by hand"));

                result = fail_also(reterr, result, r, why);
        }
        return result;
}

static const HostFacts *find_member_facts(const MembersBefore *before) {
        for (size_t i = 0; i < before->hosts.n; i++)
                if (before->facts[i].has_config && before->facts[i].unit.program)
                        return before->facts + i;
        return &before->own;
}

/* These are the conditions of the preflight that follows the run; see view_node_lacks(). */
static Fact node_is_prepared(const Work *w, HostClient *node, const HostFacts *member) {
        const SurveyRequest request = { .peers = &(SurveyPeer){},
                                        .etcd = host_facts_etcd(member),
                                        .account = member->unit.user };
        _cleanup_(survey_answer_done) SurveyAnswer installed = {};
        _cleanup_(host_facts_done) HostFacts facts = {};

        if (host_describe(node, CALL_TIMEOUT, &facts, NULL) < 0)
                return FACT_UNKNOWN;
        if (!host_has_deephaven(&facts))
                return FACT_NO;
        if (!installer_state(w)->may_upgrade && facts.deephaven_version && member->deephaven_version &&
            !streq(facts.deephaven_version, member->deephaven_version))
                return FACT_NO;
        if (host_survey(node, /* job= */ NULL, &request, &installed, NULL) < 0)
                return FACT_UNKNOWN;
        return fact_of(!installed.etcd.no_program && !installed.etcd.no_account);
}

Fact installer_has_prepared_nodes(const Work *w, const MembersBefore *before) {
        for (size_t i = 0; i < before->hosts.n; i++) {
                const ProcessHost *host = before->hosts.items + i;
                Fact prepared;

                if (!strv_contains(w->request->nodes, host->address))
                        continue;

                prepared = node_is_prepared(w, host->client, find_member_facts(before));
                if (prepared != FACT_YES)
                        return prepared;
        }
        return FACT_YES;
}

/* ---- a failure ---- */

static Advice *advise_output(const Work *w) {
        return advise("To read the installer's output, run", "journalctl -e DHETCD_JOB=%s", w->job);
}

static Advice *advise_other_wording(const Work *w, Fact prepared) {
        if (!w->request->kind->adds)
                return advise_text("If this is how your installer reports that the new nodes are not members yet, "
                                   "continue with the addition");
        if (prepared != FACT_YES)
                return NULL;
        return advise_text(
                "The new nodes now have Deephaven and etcd, so the next job needs no first installer run. If "
                "this is how your installer reports that they are not members yet, nothing has to be fixed");
}

int installer_fail_unexpectedly(const Work *w, const ProgramEnd *end, Fact prepared, Error **reterr) {
        int r;

        r = fail(reterr, -EREMOTEIO,
                 INSTALLER_SCRIPT " failed (exit status %d), but not in " INSTALLER_EXPECTED
                                  ", the only failure that the Deephaven procedure allows",
                 end->status, advise_other_wording(w, prepared), advise_output(w));
        error_attach(reterr, &(Quotation){ .source = INSTALLER_SCRIPT, .lines = end->lines, .restricted = true });
        return r;
}

int installer_judge(Work *w, const Installer *i, const Error *failure, bool expects, Error **reterr) {
        _cleanup_(cnf_nodes_freep) CnfNodes *nodes = NULL;
        _cleanup_strv_ char **members = NULL;
        _cleanup_free_ Error *why = NULL;
        CnfDifference cnf = {};
        int r;

        r = cluster_cnf_nodes(i->cnf, &cnf_system_resolver, &nodes);
        if (r < 0)
                return r;

        if (!failure && !installed_cnf_is_stale(nodes))
                return 1;
        failure = failure
                          ?: PLAIN(INSTALLER_SCRIPT " ended with exit status 0, but " CNF_INSTALLED
                                                    " still has other etcd nodes");

        if (member_addresses(w, &members) >= 0)
                (void) (work_match_cnf(w, i->cnf, members, &cnf) < 0);

        if (expects && (!cnf.known || cnf_may_differ(&cnf))) {
                r = check_new_nodes(w, i, nodes, members, &why);
                if (r == -ECANCELED)
                        return r;
                if (r < 0)
                        return fail(reterr, r, "%s, and %s", failure, CAUSE(why, r), advise_output(w));
                return 0;
        }

        if (!cnf_certainly_differs(&cnf))
                return fail(reterr, -EREMOTEIO, "%s", failure, advise_output(w),
                            advise("If the error is about etcd, run", "dhetcd doctor"));

        r = cnf_explain_difference(w, i, members, &cnf, &why);
        return fail(reterr, -EREMOTEIO, "%s. It cannot pass " INSTALLER_EXPECTED ", because %s", failure, CAUSE(why, r),
                    advise_output(w));
}
