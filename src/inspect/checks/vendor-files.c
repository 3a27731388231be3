/* SPDX-License-Identifier: LGPL-2.1-or-later */

/* Whether the package and cluster.cnf name the members that exist. The vendor's installer goes by them. */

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

        finding_command(f, h->address,
                        "tar -tzf %s # do not unpack clients from it until the installer has generated a new one",
                        DH_PACKAGE);
}

/* An endpoint with a name may stand for any member. */
void check_package(Examiner *e, const ViewHost *h) {
        _cleanup_json_ json_t *addresses = json_array();
        const json_t *endpoints = h->survey.package.endpoints;
        bool has_names = false;
        json_t *url;
        size_t i;

        if (json_array_size(endpoints) == 0 || !is_settled(e->view))
                return;

        json_array_foreach (endpoints, i, url) {
                char address[ADDRESS_MAX];
                uint16_t port;

                if (address_from_url(json_string_value(url) ?: "", address, &port) < 0) {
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
static bool names_member(const View *v, const json_t *node, const ViewMember *m) {
        const HostFacts *facts = view_facts(v, m->address);
        json_t *address;
        size_t i;

        json_array_foreach (json_object_get(node, "addresses"), i, address)
                if (streq(json_string_value(address), m->address) ||
                    (facts && json_has_string(facts->addresses, json_string_value(address))))
                        return true;
        return false;
}

static bool is_resolved(const json_t *node) {
        return json_array_size(json_object_get(node, "addresses")) > 0;
}

static const json_t *find_unresolved(const json_t *nodes) {
        for (size_t i = 0; i < json_array_size(nodes); i++)
                if (!is_resolved(json_array_get(nodes, i)))
                        return json_array_get(nodes, i);
        return NULL;
}

static bool lists_member(const View *v, const json_t *nodes, const ViewMember *m) {
        for (size_t i = 0; i < json_array_size(nodes); i++)
                if (names_member(v, json_array_get(nodes, i), m))
                        return true;
        return false;
}

static bool is_member(const View *v, const json_t *node) {
        FOREACH_VIEW_MEMBER (m, v)
                if (member_address(m) && names_member(v, node, m))
                        return true;
        return false;
}

/* Returns "dhetcd cnf VERB …; ", or "" without addresses. The edit may have been made already, with only the
 * installer's run missing: it is refused then, and the next command must run all the same. */
static char *edit_command(const char *verb, const char *dir, char *const *addresses) {
        _cleanup_free_ char *list = strv_join(addresses, " ");

        if (!addresses)
                return strdup("");
        return list ? format("dhetcd cnf %s --installer-dir=%s %s; ", verb, dir, list) : NULL;
}

/* The installer fails until both kinds of fault are corrected, so each finding has the whole command. */
static void report_cnf(Examiner *e, const ViewHost *h, char *const *strangers, char *const *missing) {
        const char *dir = shell_word(e->view->installer_dir, "INSTALLER-FOLDER");
        _cleanup_free_ char *add = edit_command("add", dir, missing), *remove = edit_command("remove", dir, strangers);
        const struct {
                const char *verb, *what;
                char *const *addresses;
        } faults[] = {
                { "remove", "has etcd nodes that are not members", strangers },
                { "add", "does not list these members as etcd nodes", missing },
        };

        if (!add || !remove) {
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
                if (e->view->installer_cnf_is_current)
                        finding_command(f, NULL, "dhetcd install --installer-dir=%s", dir);
                else
                        finding_command(f, NULL, "%s%sdhetcd install --installer-dir=%s", add, remove, dir);
        }
}

/* One copy of the file counts: this host's, or else that of the first member that has one. */
static const ViewHost *host_with_cnf(const View *v) {
        const ViewHost *found = NULL;

        FOREACH_VIEW_HOST (h, v) {
                if (!json_is_array(h->survey.cnf.nodes) && !h->survey.cnf.error)
                        continue;
                if (h->this_host || (!found && is_host_of_member(v, h)))
                        found = h;
        }
        return found;
}

void check_cnf(Examiner *e, const ViewHost *h) {
        _cleanup_strv_ char **strangers = NULL, **missing = NULL;
        const json_t *nodes = h->survey.cnf.nodes;
        json_t *node;
        size_t i;

        if (!json_is_array(nodes) || !is_settled(e->view) || h != host_with_cnf(e->view))
                return;

        json_array_foreach (nodes, i, node) {
                const char *address = json_string_value(json_array_get(json_object_get(node, "addresses"), 0));

                if (address && !is_member(e->view, node) && strv_append(&strangers, shell_word(address, "ADDRESS")) < 0)
                        e->out_of_memory = true;
        }

        FOREACH_VIEW_MEMBER (m, e->view) {
                if (find_unresolved(nodes) || !is_started_voter(m) || lists_member(e->view, nodes, m))
                        continue;
                if (strv_append(&missing, m->address) < 0)
                        e->out_of_memory = true;
        }
        report_cnf(e, h, strangers, missing);
}

void check_vendor_files_unknown(Examiner *e, const ViewHost *h) {
        const json_t *unresolved = find_unresolved(h->survey.cnf.nodes);
        _cleanup_free_ char *why = NULL;

        if (h->survey.package.error)
                add_unchecked(e, h->address, DH_PACKAGE, h->survey.package.error);
        if (h != host_with_cnf(e->view))
                return;

        if (h->survey.cnf.error)
                add_unchecked(e, h->address, CNF_INSTALLED, h->survey.cnf.error);
        if (!unresolved)
                return;

        why = format("the name of its etcd node %s does not resolve on that host",
                     SHORT(json_get_string(unresolved, "host") ?: "?"));
        add_unchecked(e, h->address, CNF_INSTALLED, why ?: "a name does not resolve");
}
