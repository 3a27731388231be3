/* SPDX-License-Identifier: LGPL-2.1-or-later */

/* Whether the package and cluster.cnf name the members that exist. The vendor's installer goes by them. */

#include "basic/advice.h"
#include "inspect/cnf-match.h"
#include "subjects.h"

static bool is_started_voter(const ViewMember *m) {
        return !m->learner && !member_never_started(m) && member_address(m);
}

/* While a job is at work, or without a quorum, the member list is not the one that the files should have. */
static bool is_settled(const View *v) {
        return v->cluster.source == LIST_OF_QUORUM && !a_job_may_be_at_work(v);
}

static bool is_host_of_member(const View *v, const ViewHost *h) {
        const ViewMember *m = view_member_at(v, h->address);

        return m && is_started_voter(m);
}

/* ---- the package ---- */

static void report_package(Examiner *e, const ViewHost *h, const char *what, const char *address) {
        Finding *f =
                finding_add(e, h->address, address, "the client directories in %s %s %s", DH_PACKAGE, what, address);

        finding_command(f, h->address, "tar -tzf %s", DH_PACKAGE,
                        advise_text("do not unpack clients from it until the installer has generated a new one"));
}

/* An endpoint with a name may stand for any member. */
void check_package(Examiner *e, const ViewHost *h) {
        _cleanup_json_ json_t *addresses = json_array();
        char *const *endpoints = h->survey.package.endpoints;
        bool has_names = false;

        if (strv_length(endpoints) == 0 || !is_settled(e->view))
                return;

        STRV_FOREACH (url, endpoints) {
                char address[ADDRESS_MAX];
                uint16_t port;

                if (address_from_url(*url, address, &port) < 0) {
                        has_names = true;
                        continue;
                }
                if (!view_member_at(e->view, address))
                        report_package(e, h, "list an address that no member has,", address);
                (void) json_array_append_new(addresses, json_string(address));
        }

        FOREACH_VIEW_MEMBER (m, e->view)
                if (!has_names && is_started_voter(m) && !json_has_string(addresses, m->address))
                        report_package(e, h, "lack the member", m->address);
}

/* ---- cluster.cnf ---- */

/* One copy of the file counts: this host's, or else that of the first member that has one. */
static const ViewHost *host_with_cnf(const View *v) {
        const ViewHost *found = NULL;

        FOREACH_VIEW_HOST (h, v) {
                if (!h->survey.cnf_nodes && !h->survey.cnf_error)
                        continue;
                if (h->this_host || (!found && is_host_of_member(v, h)))
                        found = h;
        }
        return found;
}

/* Matches the etcd nodes as that host has resolved them. A learner may or may not be among them. */
static void match_installed_cnf(const View *v, const SurveyAnswer *survey, Pool **pool, SiteFacts *site) {
        CnfNodes nodes = { .items = pool_calloc(pool, survey->n_cnf_nodes, sizeof(CnfNode)) };
        _cleanup_json_ json_t *answers = view_host_addresses(v);
        _cleanup_strv_ char **members = NULL;

        FOREACH_ITEM (node, survey, cnf_nodes) {
                bool resolved = strv_length(node->addresses) > 0 && cnf_host_is_valid(node->addresses[0]);

                nodes.items[nodes.n++] = (CnfNode){
                        .etcd = true,
                        .other_roles = (char **) node->other_roles,
                        .host = (char *) node->host,
                        .addresses = resolved ? (char **) node->addresses : NULL,
                };
        }

        FOREACH_VIEW_MEMBER (m, v) {
                bool counts = is_started_voter(m);

                for (size_t i = 0; i < nodes.n; i++)
                        counts = counts || cnf_node_among(nodes.items + i, (char *[]){ m->address, NULL }, answers);
                if (counts)
                        strv_append(&members, m->address);
        }

        site->members = pool_texts(pool, members);
        cnf_match(&nodes, &(CnfEvidence){ site, answers }, pool, &site->installed);
}

/* The installer fails until all differences are corrected, so each finding has all steps. */
static void report_cnf(Examiner *e, const ViewHost *h, const SiteFacts *site, const char *subject, const char *fault,
                       char *const *hosts) {
        _cleanup_free_ char *list = strv_join(hosts, " ");

        if (hosts)
                finding_steps(e, finding_add(e, h->address, subject, CNF_INSTALLED " %s: %s", fault, list), site);
}

static void report_undecided(Examiner *e, const ViewHost *h, const CnfDifference *cnf) {
        const char *why = "may or may not be a member under another address";

        if (!cnf->undecided)
                return;
        if (address_check(cnf->undecided[0]) < 0)
                why = "does not resolve on that host";
        else if (cnf_certainly_differs(cnf))
                return; /* The steps of cnf-stale ask about this node. */

        add_unchecked(e, h->address, CNF_INSTALLED,
                      PLAIN(PURPOSE("its etcd node %s %s", SHORT(cnf->undecided[0]), why)));
}

/* This runs for two rows of the table: cnf-stale reports a certain difference, and not-checked a possible one. */
void check_cnf(Examiner *e, const ViewHost *h) {
        _cleanup_(pool_freep) Pool *pool = NULL;
        SiteFacts site = e->view->site;
        const CnfDifference *cnf = &site.installed;

        if (!h->survey.cnf_nodes || !is_settled(e->view) || h != host_with_cnf(e->view))
                return;
        match_installed_cnf(e->view, &h->survey, &pool, &site);

        if (streq(e->check->id, "not-checked"))
                return report_undecided(e, h, cnf);

        report_cnf(e, h, &site, "remove", "has etcd nodes that are not members", cnf->others);
        if (!cnf->others && strv_length(cnf->undecided) > strv_length(cnf->missing))
                report_cnf(e, h, &site, "remove", "has too many etcd nodes. At least one of these is not a member",
                           cnf->undecided);
        if (strv_length(cnf->missing) > strv_length(cnf->undecided))
                report_cnf(e, h, &site, "add",
                           cnf->undecided ? "lacks at least one of these members"
                                          : "does not list these members as etcd nodes",
                           cnf->missing);
}

void check_vendor_files_unknown(Examiner *e, const ViewHost *h) {
        if (h->survey.package.error)
                add_unchecked(e, h->address, DH_PACKAGE, PLAIN(h->survey.package.error));
        if (h->survey.cnf_error && h == host_with_cnf(e->view))
                add_unchecked(e, h->address, CNF_INSTALLED, PLAIN(h->survey.cnf_error));
        check_cnf(e, h);
}
