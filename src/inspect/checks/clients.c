/* SPDX-License-Identifier: LGPL-2.1-or-later */

/* Whether Deephaven's clients work: each client folder, with its own files, at every endpoint that it lists. */

#include <inttypes.h>

#include "basic/advice.h"
#include "basic/firewall.h"
#include "inspect/rejection.h"
#include "inspect/site-facts.h"
#include "subjects.h"

/* Keys of the baseline. */
#define FOLDER_WORKS "folder-works"
#define FOLDER_IS_DEAD "folder-is-dead"

/* The same fault in several folders of a host is one finding. */
typedef struct Faults {
        Examiner *examiner;
        const ViewHost *host;
        json_t *folders; /* { "TEXT": [FOLDER] }, of the faults that are new and of those that are known */
        json_t *known;
        json_t *removed; /* { "TEXT": ADDRESS }, of the faults that are about a member that a job has removed */
        json_t *cut_off; /* { "TEXT": URL }, of the faults that are about a member that this host cannot connect to */
        Error *quoted;   /* has the evidence of all faults, and no words */
} Faults;

static bool is_foreign(const View *v, const EndpointResult *endpoint) {
        uint64_t cluster_id = etcd_id_from_text(endpoint->cluster_id),
                 member_id = etcd_id_from_text(endpoint->member_id);

        if (!v->cluster.list || cluster_id == 0)
                return false;

        return cluster_id != v->cluster.list->cluster_id || (member_id != 0 && !view_member_by_id(v, member_id));
}

static bool endpoint_works(const View *v, const EndpointResult *endpoint) {
        return !endpoint->skipped && !endpoint->error && !is_foreign(v, endpoint);
}

static const ViewMember *member_of_endpoint(const View *v, const EndpointResult *endpoint) {
        char address[ADDRESS_MAX];
        uint16_t port;

        return address_from_url(endpoint->url, address, &port) >= 0 ? view_member_at(v, address) : NULL;
}

/* An endpoint that is silent, and not at a member's address, is left over. Clients pass over it. */
static bool is_left_over(const View *v, const EndpointResult *endpoint) {
        return endpoint->error && endpoint->silent && !member_of_endpoint(v, endpoint);
}

static bool has_working_endpoint(const View *v, const ClientResult *client) {
        for (size_t i = 0; i < client->n_endpoints; i++)
                if (endpoint_works(v, client->endpoints + i))
                        return true;
        return false;
}

static bool login_is_refused(const ClientResult *client) {
        return client->login_error && !client->login_unknown;
}

/* A login that etcd has not answered does not make a folder count as dead, which would excuse its later faults. */
static bool folder_works(const View *v, const ClientResult *client) {
        return !client->error && !login_is_refused(client) && has_working_endpoint(v, client);
}

bool client_is_served_by(const View *v, const ClientResult *client, const ViewHost *h) {
        FOREACH_ITEM (at, client, endpoints)
                if (at->error && member_of_endpoint(v, at) == view_member_at(v, h->address))
                        return false;
        return folder_works(v, client);
}

/* A job does not have to mend a folder that did not work before it. Nor does a folder count that a new node got from
 * the package, unless it worked on some host. */
bool client_was_dead(const Examiner *e, const ViewHost *h, const ClientResult *client) {
        if (is_new_node(h))
                return !examiner_knows(e, FOLDER_WORKS, NULL, client->folder);
        return examiner_knows(e, FOLDER_IS_DEAD, h->address, client->folder);
}

/* `subject` names the fault in the baseline; `text` is taken. */
static void add_fault(Faults *faults, const ClientResult *client, const char *subject, Error *text) {
        _cleanup_free_ Error *taken = text;
        _cleanup_free_ char *key = format("%s %s", client->folder, subject);
        Examiner *e = faults->examiner;
        const char *address = faults->host->address;
        bool known;
        json_t *group;

        known = !e->baseline || examiner_knows(e, e->check->id, address, key) ||
                client_was_dead(e, faults->host, client);
        examiner_note(e, e->check->id, address, key);

        (void) fail(&faults->quoted, -EUCLEAN, "", advice_of(faults->quoted), advice_of(taken));

        group = known ? faults->known : faults->folders;
        if (!json_object_get(group, error_first_cause(taken, 0)))
                json_object_set_new_nocheck(group, error_first_cause(taken, 0), json_array());
        json_array_append_new(json_object_get(group, error_first_cause(taken, 0)), json_string_nocheck(client->folder));
}

/* The member has answered the job's host, so the files of the client directory are not the cause. */
static void advise_on_firewall(const Faults *faults, Finding *f, const char *url) {
        char address[ADDRESS_MAX];
        const ViewHost *to;
        uint16_t port;

        if (!url || address_from_url(url, address, &port) < 0)
                return;

        to = view_host(faults->examiner->view, address);
        finding_command(
                f, address, "nft list ruleset",
                advise_text("open port %u in the firewalls for connections from %s", port, faults->host->address),
                to && to->facts.firewall ? firewall_advise(address, to->facts.firewall, port) : NULL);
}

static void report_faults(const Faults *faults, json_t *group, const char *advice) {
        const char *text, *address = faults->host->address;
        json_t *folders;

        json_object_foreach (group, text, folders) {
                _cleanup_free_ char *names = json_join(folders, ", ");
                _cleanup_free_ char *first = format(DH_CLIENT_DIR "/%s", json_string_value(json_array_get(folders, 0)));
                Finding *f;

                f = finding_add(faults->examiner, address, NULL, "client %s %s%s: %s",
                                json_array_size(folders) > 1 ? "directories" : "directory", names,
                                faults->examiner->moment == MOMENT_GATE ? " (after the job's changes)" : "", text,
                                advice_of(faults->quoted));
                finding_command(f, address, "ls -lL %s", SHELL_PATH(first, DH_CLIENT_DIR), advise_text("%s", advice));
                advise_on_firewall(faults, f, json_get_string(faults->cut_off, text));
                if (json_object_get(faults->removed, text))
                        finding_fix(f, &(FindingFix){ .removed = json_get_string(faults->removed, text) });
                f->known = group == faults->known;
        }
}

static void examine_folders(Examiner *e, const ViewHost *h, void (*examine)(Faults *faults, const ClientResult *client),
                            const char *advice) {
        _cleanup_json_ json_t *folders = json_object(), *known = json_object(), *removed = json_object();
        _cleanup_json_ json_t *cut_off = json_object();
        Faults faults = { e, h, folders, known, removed, cut_off };

        for (size_t i = 0; i < h->survey.n_clients; i++)
                examine(&faults, h->survey.clients + i);

        report_faults(&faults, folders, advice);
        report_faults(&faults, known, advice);
        free(faults.quoted);
}

/* ---- broken ---- */

static void add_failed_endpoint(Faults *faults, const ClientResult *client, const EndpointResult *at) {
        const ViewMember *m = member_of_endpoint(faults->examiner->view, at);
        _cleanup_free_ Error *rejection = NULL;
        Error *text;

        if (!at->silent)
                rejection = view_rejection(faults->examiner->view, faults->host, at->url);

        text = error_new("%s cannot be used (%s)%s%s", at->url, at->error, rejection ? ". " : "", rejection);
        if (at->silent && m && member_answers(m) && !streq(m->address, faults->host->address))
                json_object_set_new_nocheck(faults->cut_off, error_first_cause(text, 0), json_string_nocheck(at->url));
        add_fault(faults, client, at->url, text);
}

static void examine_broken(Faults *faults, const ClientResult *client) {
        Examiner *e = faults->examiner;
        bool any_works = has_working_endpoint(e->view, client);

        if (folder_works(e->view, client))
                examiner_note(e, FOLDER_WORKS, NULL, client->folder);
        else
                examiner_note(e, FOLDER_IS_DEAD, faults->host->address, client->folder);

        if (client->error)
                add_fault(faults, client, "files", error_new("%s", client->error));
        if (login_is_refused(client))
                add_fault(faults, client, "login", error_new("the login fails (%s)", client->login_error));

        FOREACH_ITEM (at, client, endpoints) {
                if (is_foreign(e->view, at))
                        add_fault(faults, client, at->url,
                                  error_new("%s answers for cluster %" PRIx64 ", and is not a member of this one",
                                            at->url, etcd_id_from_text(at->cluster_id)));
                else if (at->error && !(any_works && is_left_over(e->view, at)))
                        add_failed_endpoint(faults, client, at);
        }
}

void check_clients_broken(Examiner *e, const ViewHost *h) {
        examine_folders(
                e, h, examine_broken,
                "check its files endpoints, cacert, authority, cert, key and password, and any firewalls in between");
}

void check_logins_unknown(Examiner *e, const ViewHost *h) {
        FOREACH_ITEM (client, &h->survey, clients)
                if (client->login_error && client->login_unknown && !client_was_dead(e, h, client))
                        return add_unchecked_as(e, h->address, "the logins of its client folders",
                                                "the logins of its client directories", PLAIN(client->login_error));
}

void check_endpoints_unknown(Examiner *e, const ViewHost *h) {
        FOREACH_ITEM (client, &h->survey, clients)
                FOREACH_ITEM (at, client, endpoints)
                        if (at->identity_error)
                                return add_unchecked(e, h->address, "the identity of a client endpoint",
                                                     PLAIN(at->identity_error));
}

/* ---- out of date ---- */

/* Returns the address of the former member that the URL names, or NULL. Any other endpoint may be there on purpose. */
static const char *find_removed(const View *v, const char *url) {
        const char *address = find_removed_node(&v->removed, url);

        return v->cluster.source == LIST_OF_QUORUM && address && !view_member_at(v, address) ? address : NULL;
}

static void add_left_over(Faults *faults, const ClientResult *client, const char *url) {
        Error *text = error_new("%s is not the address of a member, and does not answer", url);
        const char *removed = find_removed(faults->examiner->view, url);

        if (removed)
                json_object_set_new_nocheck(faults->removed, error_first_cause(text, 0), json_string_nocheck(removed));
        add_fault(faults, client, url, text);
}

static void examine_left_over(Faults *faults, const ClientResult *client) {
        const View *v = faults->examiner->view;

        FOREACH_ITEM (at, client, endpoints)
                if (is_left_over(v, at) && has_working_endpoint(v, client))
                        add_left_over(faults, client, at->url);
}

/* In a split, the endpoint may be that of a member on the side that stays. */
void check_clients_left_over(Examiner *e, const ViewHost *h) {
        if (e->view->n_sides > 0)
                return;

        examine_folders(e, h, examine_left_over, "remove that entry from the file endpoints");
}

/* An endpoint with a name or a load balancer's address may stand for any member, unless etcd says who answers. */
static bool may_reach(const View *v, const ClientResult *client, const ViewMember *m) {
        FOREACH_ITEM (at, client, endpoints) {
                const ViewMember *named = member_of_endpoint(v, at);

                if (named == m || etcd_id_from_text(at->member_id) == m->id)
                        return true;
                if (!named && !is_left_over(v, at) &&
                    (etcd_id_from_text(at->member_id) == 0 || client->n_endpoints == 1))
                        return true;
        }
        return false;
}

static void examine_incomplete(Faults *faults, const ClientResult *client) {
        const Examiner *e = faults->examiner;

        if (!folder_works(e->view, client))
                return;

        FOREACH_VIEW_MEMBER (m, e->view) {
                bool will_vote = !m->learner || e->moment == MOMENT_GATE;

                if (will_vote && member_works(m) && m->id != e->view->job.leaving && !may_reach(e->view, client, m))
                        add_fault(faults, client, member_label(m),
                                  error_new("no endpoint reaches the member %s", member_label(m)));
        }
}

void check_clients_incomplete(Examiner *e, const ViewHost *h) {
        examine_folders(e, h, examine_incomplete, "add that member to the file endpoints, or run the installer");
}
