/* SPDX-License-Identifier: LGPL-2.1-or-later */

#include "site.h"

#include "basic/advice.h"
#include "basic/config-lists.h"
#include "basic/firewall.h"
#include "basic/json-file.h"
#include "basic/node-name.h"
#include "cli/cli.h"

#define REQUEST_SECONDS 180U
#define INSTALL_SECONDS 1800U
#define CAUSE_LINES 14U
#define SCRIPT_LINES 3U
#define USER_CHARACTERS "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789._-@"

void site_done(Site *site) {
        FOREACH_SITE_HOST (h, site) {
                if (h->session != site->here)
                        session_free(h->session);
                setup_answer_done(&h->identity);
                strv_free(h->changes);
        }
        session_free(site->here);
        setup_answer_done(&site->surveyed);
        strv_free(site->names);
        strv_free(site->ports);
        login_done(&site->login);
        package_file_done(&site->package);
        strv_free(site->revoked);
        pool_free(site->pool);
}

SiteHost *site_find(Site *site, const char *address) {
        FOREACH_SITE_HOST (h, site)
                if (streq(h->address, address))
                        return h;
        return NULL;
}

static int send_request(Session *session, const SetupRequest *request, SetupAnswer *ret, Error **reterr) {
        _cleanup_json_ json_t *sent = setup_request_write(request), *json = NULL;
        _cleanup_free_ char *text = NULL, *output = NULL;
        const char *line;
        int r;

        r = json_encode(sent, JSON_COMPACT, &text, reterr);
        if (r < 0)
                return fail_prefix(reterr, r, "the settings cannot be sent");

        r = session_run(session, "request", text, strlen(text), REQUEST_SECONDS, &output, reterr);
        if (r < 0)
                return r;

        line = strstr(output, "\n" SETUP_ANSWER_MARK);
        if (!line)
                return fail(reterr, -EIO, "dhetcd-setup ended with status %d: %s", r,
                            quote_output("dhetcd-setup", output));

        setup_answer_done(ret);
        json = json_loads(line + strlen("\n" SETUP_ANSWER_MARK), JSON_DISABLE_EOF_CHECK, NULL);
        if (!json || setup_answer_read(json, ret, NULL) < 0)
                return fail(reterr, -EBADMSG, "the answer of dhetcd-setup is invalid");
        if (ret->error)
                return fail(reterr, -EREMOTEIO, "%s", ret->error);
        return 0;
}

/* ---- the settings ---- */

static int survey_this_host(Site *site, char *const *names, Error **reterr) {
        const SetupRequest request = { .action = SETUP_SURVEY, .address = "", .account = "", .names = names };
        const SetupSurvey *survey;
        int r;

        r = session_open(&site->login, NULL, NULL, &site->here, reterr);
        if (r < 0)
                return fail_prefix(reterr, r, "On this host");

        r = send_request(site->here, &request, &site->surveyed, reterr);
        if (r < 0)
                return r;

        survey = site->surveyed.survey;
        if (!survey || strv_length(survey->resolved) != strv_length(names))
                return fail(reterr, -EBADMSG, "the answer of dhetcd-setup is invalid");

        site->common.account = survey->account;
        site->common.notify = survey->notify;
        site->login.connect_timeout = survey->connect_timeout;
        STRV_FOREACH (line, survey->host_names)
                strv_append(&site->names, *line);
        STRV_FOREACH (line, survey->host_ports)
                strv_append(&site->ports, *line);
        return r;
}

void site_share_settings(Site *site) {
        const SetupSurvey *survey = site->surveyed.survey;
        size_t n = strv_length(site->names) + strv_length(site->ports) + survey->n_settings;
        SetupSetting *next = pool_calloc(&site->pool, n, sizeof(SetupSetting));

        site->common.settings = next;
        site->common.n_settings = n;
        STRV_FOREACH (line, site->names)
                *next++ = (SetupSetting){ "ssh", "HostName", *line };
        STRV_FOREACH (line, site->ports)
                *next++ = (SetupSetting){ "ssh", "HostPort", *line };
        FOREACH_ITEM (setting, survey, settings)
                *next++ = *setting;
}

/* ---- the hosts ---- */

static SiteHost *add_host(Site *site, const char *address, int64_t new_after) {
        SiteHost *h = site_find(site, address);

        if (h)
                return h;
        if (site->n_hosts == SITE_HOSTS_MAX) {
                fprintf(stderr, "dhetcd: A setup may have at most %u hosts\n", SITE_HOSTS_MAX);
                return NULL;
        }

        h = site->hosts + site->n_hosts++;
        *h = (SiteHost){
                .address = pool_strdup(&site->pool, address),
                .this_host = address_is_local(address) > 0,
                .new_after = new_after,
        };
        return h;
}

static int add_members(Site *site) {
        STRV_FOREACH (note, site->surveyed.notes)
                fprintf(stderr, "%s\n", SHORT(*note));

        FOREACH_ITEM (member, site->surveyed.survey, members) {
                SiteHost *h = add_host(site, member->address, -1);

                if (!h)
                        return EXIT_FAILED;
                h->member = true;
                h->answers = !member->dead;
        }
        return EXIT_DONE;
}

static SiteHost *find_this_host(Site *site) {
        FOREACH_SITE_HOST (h, site)
                if (h->this_host)
                        return h;
        return NULL;
}

static int add_this_host(Site *site) {
        const SetupSurvey *survey = site->surveyed.survey;

        if (find_this_host(site))
                return EXIT_DONE;

        if (address_is_local(survey->address) <= 0) {
                fprintf(stderr, "dhetcd: This host does not have the address %s, which its config.yaml names\n",
                        SHORT(survey->address));
                return EXIT_FAILED;
        }
        return add_host(site, survey->address, survey->entries) ? EXIT_DONE : EXIT_FAILED;
}

/* The nodes that wait need the keys of this setup's nodes, since all of them will be members. */
static int add_waiting_nodes(Site *site) {
        FOREACH_ITEM (node, site->surveyed.survey, waiting)
                if (!strv_contains(site->revoked, node->address) && !add_host(site, node->address, node->new_after))
                        return EXIT_FAILED;
        return EXIT_DONE;
}

/* A node is typed as [USER@]NAME. */
static const char *without_user(const char *word) {
        const char *at = strrchr(word, '@');

        return at ? at + 1 : word;
}

/* Lists the names that are no addresses. */
static int check_typed(char *const *typed, char ***ret_names) {
        STRV_FOREACH (word, typed) {
                const char *name = without_user(*word);
                char address[ADDRESS_MAX];
                bool is_address = address_canonical(name, address);

                if (name > *word && (strchr("-@", **word) || *word + strspn(*word, USER_CHARACTERS) < name)) {
                        fprintf(stderr, "dhetcd: '%s' does not begin with a valid user name\n", SHORT(*word));
                        return EXIT_USAGE;
                }
                if (is_address ? address_check(address) < 0 : !node_name_is_valid(name)) {
                        fprintf(stderr, "dhetcd: '%s' is not a valid host name or address\n", SHORT(*word));
                        return EXIT_USAGE;
                }
                if (!is_address)
                        strv_append(ret_names, name);
        }
        return EXIT_DONE;
}

/* Lists the address of each typed node. */
static int resolve_typed(const Site *site, char *const *typed, char ***ret) {
        char *const *resolved = site->surveyed.survey->resolved;

        STRV_FOREACH (word, typed) {
                const char *name = without_user(*word);
                char address[ADDRESS_MAX];

                if (!address_canonical(name, address)) {
                        if (!address_canonical(*resolved++, address) || address_check(address) < 0)
                                return site_report(
                                        NULL, PLAIN(PURPOSE("%s does not resolve to a usable node address", name)), 0);
                        if (!args.quiet)
                                fprintf(stderr, "%s is %s.\n", name, address);
                }
                strv_append(ret, address);
        }
        return EXIT_DONE;
}

static int add_named(Site *site, const char *word, const char *address) {
        char canonical[ADDRESS_MAX];
        SiteHost *h;

        h = address_is_local(address) > 0 ? find_this_host(site)
                                          : add_host(site, address, site->surveyed.survey->entries);
        if (!h)
                return EXIT_FAILED;

        h->named = site->common.has_named_hosts = true;
        if (!address_canonical(word, canonical))
                h->destination = word;
        return EXIT_DONE;
}

static int add_revoked(Site *site, const char *address) {
        if (site_find(site, address) && site_find(site, address)->member) {
                say_error("%s is a member, and needs its key", address,
                          advise("To take it out of the cluster, and revoke the key", "dhetcd remove %s", address));
                return EXIT_FAILED;
        }
        strv_append_once(&site->revoked, address);
        return EXIT_DONE;
}

static int gather_hosts(Site *site, char **typed) {
        _cleanup_strv_ char **addresses = NULL;
        bool are_revoked = args.remove && !args.all;
        int k;

        k = resolve_typed(site, typed, &addresses);
        if (k != EXIT_DONE)
                return k;

        k = add_members(site);
        if (k != EXIT_DONE)
                return k;

        k = add_this_host(site);
        if (k != EXIT_DONE)
                return k;

        STRV_FOREACH (address, are_revoked ? addresses : NULL) {
                k = add_revoked(site, *address);
                if (k != EXIT_DONE)
                        return k;
        }

        k = add_waiting_nodes(site);
        if (k != EXIT_DONE)
                return k;

        STRV_FOREACH (address, are_revoked ? NULL : addresses) {
                k = add_named(site, typed[address - addresses], *address);
                if (k != EXIT_DONE)
                        return k;
        }
        return EXIT_DONE;
}

int site_gather(Site *site, char **typed) {
        _cleanup_strv_ char **names = NULL;
        _cleanup_free_ Error *why = NULL;
        int k, r;

        k = check_typed(typed, &names);
        if (k != EXIT_DONE)
                return k;

        r = survey_this_host(site, names, &why);
        if (r < 0)
                return site_report(NULL, why, r);

        k = gather_hosts(site, typed);
        if (k != EXIT_DONE)
                return k;

        FOREACH_SITE_HOST (h, site) {
                if (h->this_host || h->destination)
                        continue;

                h->destination = pool_take(&site->pool, operator_destination(&site->login.operator,
                                                                             host_names_find(site->names, h->address)));
        }
        return EXIT_DONE;
}

int site_report(const SiteHost *h, const Error *why, int error) {
        return print_failure(h ? PURPOSE("%s: ", h->address) : "", why, error);
}

/* ---- one host ---- */

static int read_version(Site *site, SiteHost *h, Error **reterr) {
        _cleanup_free_ char *output = NULL;
        int r;

        r = session_run(h->session, "version", NULL, 0, REQUEST_SECONDS, &output, reterr);
        if (r < 0)
                return r;

        h->version = NULL;
        for (char *rest = output; rest;) {
                char *line = strsep(&rest, "\r\n");

                h->has_helper |= streq(line, SESSION_HAS_HELPER);
                h->is_debian |= streq(line, SESSION_IS_DEBIAN);
                h->is_rhel_8 |= streq(line, SESSION_IS_RHEL_8);
                if (streq(line, SESSION_FIREWALL FIREWALL_UFW))
                        h->firewall = FIREWALL_UFW;
                if (streq(line, SESSION_FIREWALL FIREWALL_FIREWALLD))
                        h->firewall = FIREWALL_FIREWALLD;
                if (r == 0 && strncmp(line, "dhetcd ", 7) == 0)
                        h->version = pool_take(&site->pool, xstrndup(line + 7, strspn(line + 7, "0123456789.")));
        }

        h->needs_package =
                !h->version || !h->has_helper || strverscmp(h->version, site->package.version ?: DHETCD_VERSION) < 0;
        return 0;
}

int site_open_host(Site *site, SiteHost *h, Error **reterr) {
        int r;

        if (h->this_host) {
                h->session = site->here;
                return read_version(site, h, reterr);
        }

        r = session_open(&site->login, h->destination, h->address, &h->session, reterr);
        if (r < 0)
                return r;

        r = read_version(site, h, reterr);
        if (r < 0)
                h->session = session_free(h->session);
        return r;
}

static bool is_complaint(const char *line) {
        return strncmp(line, "E: ", 3) == 0 || strncmp(line, "Err:", 4) == 0 || strcasestr(line, "error:") ||
               strstr(line, "dpkg: ") || strstr(line, "unmet dependencies") || strstr(line, "Problem");
}

/* The last lines of a package manager only sum up. The cause is at its first complaint, or in the output of a package's
 * script just before that. */
static void find_cause(char *output, char ***ret, char ***ret_needs) {
        _cleanup_strv_ char **lines = NULL;
        size_t n, first = 0;
        char *rest = NULL;

        for (char *line = strtok_r(output, "\r\n", &rest); line; line = strtok_r(NULL, "\r\n", &rest))
                if (starts_with(line, SESSION_NEEDS))
                        strv_append(ret_needs, line + strlen(SESSION_NEEDS));
                else
                        strv_append(&lines, line);

        n = strv_length(lines);
        while (first < n && !is_complaint(lines[first]))
                first++;
        if (first == n)
                first -= n < CAUSE_LINES ? n : CAUSE_LINES;
        else if (strstr(lines[first], "dpkg: ") || strcasestr(lines[first], "scriptlet"))
                first -= first < SCRIPT_LINES ? first : SCRIPT_LINES;

        for (size_t i = first; i < n && i < first + CAUSE_LINES; i++)
                strv_append(ret, lines[i]);
}

static int explain_installation(const SiteHost *h, int status, char *output, char ***ret_cause, Error **reterr) {
        _cleanup_strv_ char **needs = NULL;
        _cleanup_free_ Error *lacking = NULL;

        find_cause(output, ret_cause, &needs);

        lacking = package_name_lacking(&(PackageHost){ h->address, h->is_debian, h->is_rhel_8 }, needs);
        if (lacking)
                return fail(reterr, -ENOPKG, "the installation of the package failed with status %d. %s", status,
                            lacking);

        return fail(reterr, -EIO, "the installation of the package failed with status %d%s", status,
                    *ret_cause ? ":" : "");
}

int site_install(Site *site, SiteHost *h, char ***ret_cause, Error **reterr) {
        const PackageFile *p = &site->package;
        _cleanup_free_ char *output = NULL;
        int r;

        r = session_run(h->session, p->type, p->data, p->size, INSTALL_SECONDS, &output, reterr);
        if (r < 0)
                return fail_prefix(reterr, r, "the installation of the package failed");
        if (r > 0)
                return explain_installation(h, r, output, ret_cause, reterr);

        r = read_version(site, h, reterr);
        if (r < 0)
                return r;
        if (!h->has_helper)
                return fail(reterr, -ENOPKG, "the package is installed, but was built before dhetcd had \"setup\"");
        if (h->needs_package)
                return fail(reterr, -ENOPKG,
                            "the package is installed, but the first dhetcd in root's PATH is not that version");
        return 0;
}

static void list_peers(Site *site, const SiteHost *h, SetupRequest *request) {
        SetupPeer *peers = pool_calloc(&request->pool, site->n_hosts + strv_length(site->revoked), sizeof(SetupPeer));

        request->peers = peers;
        if (site->revoked) {
                STRV_FOREACH (address, site->revoked)
                        peers[request->n_peers++] = (SetupPeer){ .address = *address };
                return;
        }

        FOREACH_SITE_HOST (other, site)
                if (other != h)
                        peers[request->n_peers++] = (SetupPeer){
                                .address = other->address,
                                .absent = !other->session,
                                .dead = other->dead,
                                .key = other->identity.key,
                                .from = other->identity.from,
                                .new_after = other->new_after,
                                .host_keys = other->identity.host_keys,
                        };
}

char *const *site_timers(const Site *site, const SiteHost *h) {
        if (site->common.nights)
                return setup_timers;

        return h->named && !h->member ? site->surveyed.survey->timers : NULL;
}

int site_ask(Site *site, SiteHost *h, const char *action, bool dry_run, SetupAnswer *ret, Error **reterr) {
        _cleanup_(setup_request_done) SetupRequest request = site->common;

        request.action = action;
        request.dry_run = dry_run;
        request.address = h->address;
        request.keep_login = h->keep_login;
        request.timers = site_timers(site, h);
        if (!h->this_host)
                request.installer_dir = NULL;
        list_peers(site, h, &request);

        return send_request(h->session, &request, ret, reterr);
}
