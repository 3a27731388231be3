/* SPDX-License-Identifier: LGPL-2.1-or-later */

/* Whether the package and cluster.cnf name the members that exist. The vendor's installer goes by them. */

#include "basic/advice.h"
#include "deephaven/cnf/cluster-cnf.h"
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
        Finding *f = finding_add(e, h->address, address, "the client folders in %s %s %s", DH_PACKAGE, what, address);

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

/* A host may have several addresses, and the installer may know it by another one than etcd. */
static bool names_member(const View *v, const CnfEtcdNode *node, const ViewMember *m) {
        const HostFacts *facts = view_facts(v, m->address);

        STRV_FOREACH (address, node->addresses)
                if (streq(*address, m->address) || (facts && strv_contains(facts->addresses, *address)))
                        return true;
        return false;
}

static const CnfEtcdNode *find_unresolved(const SurveyAnswer *survey) {
        FOREACH_ITEM (node, survey, cnf_nodes)
                if (strv_length(node->addresses) == 0)
                        return node;
        return NULL;
}

static bool lists_member(const View *v, const SurveyAnswer *survey, const ViewMember *m) {
        FOREACH_ITEM (node, survey, cnf_nodes)
                if (names_member(v, node, m))
                        return true;
        return false;
}

static bool is_member(const View *v, const CnfEtcdNode *node) {
        FOREACH_VIEW_MEMBER (m, v)
                if (member_address(m) && names_member(v, node, m))
                        return true;
        return false;
}

/* Returns the commands that correct the installer's cluster.cnf, and install it. */
static char *commands_to_update(const View *v, char *const *strangers, char *const *missing) {
        _cleanup_(next_steps_done) NextSteps steps = {};
        const SiteFacts site = {
                .members = (char *const[]){ NULL }, /* They are known, but only the differences matter. */
                .gone = v->gone,
                .dir = v->installer_dir,
                .edited.known = v->installer_cnf_is_current,
                .installed = { .known = true, .missing = missing, .others = strangers },
        };

        if (next_steps_find(&(Situation){ .site = &site }, &steps) < 0)
                return NULL;
        return tasks_join_commands(&steps.next);
}

/* The installer fails until both kinds of fault are corrected, so each finding has the whole command. */
static void report_cnf(Examiner *e, const ViewHost *h, char *const *strangers, char *const *missing) {
        _cleanup_free_ char *command = NULL;
        const struct {
                const char *verb, *what;
                char *const *addresses;
        } faults[] = {
                { "remove", "has etcd nodes that are not members", strangers },
                { "add", "does not list these members as etcd nodes", missing },
        };

        if (!strangers && !missing)
                return;

        command = commands_to_update(e->view, strangers, missing);
        if (!command) {
                e->out_of_memory = true;
                return;
        }
        for (size_t i = 0; i < ELEMENTSOF(faults); i++) {
                _cleanup_free_ char *list = NULL;
                Finding *f;

                if (!faults[i].addresses)
                        continue;
                list = strv_join(faults[i].addresses, " ");
                f = finding_add(e, h->address, faults[i].verb, "%s %s: %s", CNF_INSTALLED, faults[i].what, list ?: "?");
                finding_command(f, NULL, "%s", command);
        }
}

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

void check_cnf(Examiner *e, const ViewHost *h) {
        _cleanup_strv_ char **strangers = NULL, **missing = NULL;
        const SurveyAnswer *survey = &h->survey;

        if (!survey->cnf_nodes || !is_settled(e->view) || h != host_with_cnf(e->view))
                return;

        FOREACH_ITEM (node, survey, cnf_nodes) {
                const char *address = node->addresses ? node->addresses[0] : NULL;

                if (address && !is_member(e->view, node) && strv_append(&strangers, shell_word(address, "ADDRESS")) < 0)
                        e->out_of_memory = true;
        }

        FOREACH_VIEW_MEMBER (m, e->view) {
                if (find_unresolved(survey) || !is_started_voter(m) || lists_member(e->view, survey, m))
                        continue;
                if (strv_append(&missing, m->address) < 0)
                        e->out_of_memory = true;
        }
        report_cnf(e, h, strangers, missing);
}

void check_vendor_files_unknown(Examiner *e, const ViewHost *h) {
        const CnfEtcdNode *unresolved = find_unresolved(&h->survey);
        _cleanup_free_ char *why = NULL;

        if (h->survey.package.error)
                add_unchecked(e, h->address, DH_PACKAGE, PLAIN(h->survey.package.error));
        if (h != host_with_cnf(e->view))
                return;

        if (h->survey.cnf_error)
                add_unchecked(e, h->address, CNF_INSTALLED, PLAIN(h->survey.cnf_error));
        if (!unresolved)
                return;

        why = format("the name of its etcd node %s does not resolve on that host", SHORT(unresolved->host ?: "?"));
        add_unchecked(e, h->address, CNF_INSTALLED, PLAIN(why ?: "a name does not resolve"));
}
