/* SPDX-License-Identifier: LGPL-2.1-or-later */

/* dhetcd setup: prepares the members and the named nodes through the operator's own ssh login. All hosts accept the
 * new keys, and every login is tried, before any host is told to use its key. So wherever it is interrupted, the logins
 * that worked before still work. */

#include "basic/advice.h"
#include "basic/firewall.h"
#include "cli/cli.h"
#include "cli/setup/script-owner.h"
#include "cli/setup/site.h"
#include "cli/setup/terminal.h"
#include "cli/setup/verdict.h"
#include "cli/setup/ways.h"
#include "remote/ssh-failure.h"

#define MAIL_CHARACTERS "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789@._+-=%"
#define MAIL_SIZE_MAX 900U
#define UNCHANGED "Nothing was changed.\n"
#define NOT_REVOKED "The access is not revoked everywhere. Once the cause is fixed, run the same command again.\n"
#define INTERRUPTED "\ndhetcd: Interrupted. "

typedef enum Pass { PASS_PLAN, PASS_APPLY } Pass;

static void print_line(const SiteHost *h, const char *text) {
        print_clean_line(stderr, "%s: %s", h->address, text);
}

static int stop(Pass pass) {
        if (pass == PASS_PLAN)
                fputs(UNCHANGED, stderr);
        else
                fputs("The setup is incomplete. Fix the cause, and run the same command again to continue.\n", stderr);
        return EXIT_FAILED;
}

static int report_stop(const SiteHost *h, const Error *why, int error, Pass pass) {
        (void) site_report(h, why, error);
        return stop(pass);
}

/* ---- the logins ---- */

static bool has_new_node(Site *site) {
        FOREACH_SITE_HOST (h, site)
                if (h->named && !h->member)
                        return true;
        return false;
}

static void leave_out(Site *site, SiteHost *h, const Error *why, int error) {
        h->dead = h->member && !h->answers && !h->named && !args.remove && has_new_node(site);
        if (h->dead)
                print_line(h, "This member is unreachable through both etcd and your ssh login, and is left out.");
        else
                (void) site_report(h, why, error);
}

/* A dead member must not hold up the setup of the node that replaces it. But before all keys go, each member has to
 * say that it has no job or order. */
static int open_hosts(Site *site) {
        bool failed = false;

        FOREACH_SITE_HOST (h, site) {
                _cleanup_free_ Error *why = NULL;
                int r;

                r = site_open_host(site, h, &why);
                if (r < 0) {
                        leave_out(site, h, why, r);
                        failed |= h->named || h->this_host || (args.all && h->member);
                }
        }
        return failed ? stop(PASS_PLAN) : EXIT_DONE;
}

static int check_package_for(const Site *site, const SiteHost *h, Error **reterr) {
        const char *wanted = site->package.version ?: DHETCD_VERSION, *type = h->is_debian ? "deb" : "rpm";

        if (h->version && strverscmp(h->version, wanted) > 0)
                return fail(reterr, -ENOPKG, "it has dhetcd %s, and every host needs the same version", h->version,
                            advise_text("Name that package with --package=FILE"));
        if (!h->needs_package)
                return 0;
        if (!site->package.type)
                return fail(reterr, -ENOPKG, "%s",
                            h->version ? "its dhetcd is older than this host's" : "dhetcd is not installed",
                            advise_text("Name the .%s file with --package=FILE", type));
        if (h->is_debian != streq(site->package.type, "deb"))
                return fail(reterr, -ENOPKG, "it needs a .%s package, but --package= names a .%s file", type,
                            site->package.type);
        return 0;
}

static int check_packages(Site *site) {
        int k = EXIT_DONE;

        FOREACH_SITE_HOST (h, site) {
                _cleanup_free_ Error *why = NULL;
                int r = h->session ? check_package_for(site, h, &why) : 0;

                if (r < 0)
                        k = site_report(h, why, r);
        }
        return k;
}

/* ---- the plan ---- */

static void plan_changes(SiteHost *h, char *const *texts) {
        STRV_FOREACH (text, texts)
                strv_append_once(&h->changes, *text);
}

/* A host without this version cannot be asked. */
static void plan_installation(const Site *site, SiteHost *h) {
        strv_append_once(&h->changes, PURPOSE("install dhetcd %s%s%s", site->package.version,
                                              h->version ? " in place of " : "", h->version ?: ""));
        if (!h->has_helper)
                strv_append_once(&h->changes, SETUP_CHANGE_KEY);
        strv_append_once(&h->changes, PURPOSE(SETUP_CHANGE_ACCEPT, site->common.account));
        strv_append_once(&h->changes, SETUP_CHANGE_PIN);
        strv_append_once(&h->changes, PURPOSE(SETUP_CHANGE_STORE, "the login and "));
        if (site->common.trust_script_owner)
                strv_append_once(&h->changes, SETUP_CHANGE_TRUST);
        if (args.mail)
                strv_append_once(&h->changes, PURPOSE(SETUP_CHANGE_MAIL, args.mail));
        else if (site->common.notify)
                strv_append_once(&h->changes, "copy the notification recipients, unless it has its own");
        STRV_FOREACH (timer, site_timers(site, h))
                strv_append_once(&h->changes, PURPOSE(SETUP_CHANGE_ENABLE, *timer));
}

static int plan_action(Site *site, SiteHost *h, const char *action, Error **reterr) {
        _cleanup_(setup_answer_done) SetupAnswer answer = {};
        int r;

        r = site_ask(site, h, action, /* dry_run= */ true, &answer, reterr);
        if (r < 0)
                return r;

        plan_changes(h, answer.changes);
        return 0;
}

static const char *revoking_action(void) {
        return args.all ? SETUP_REVOKE_ALL : SETUP_REVOKE;
}

static int plan_host(Site *site, SiteHost *h, Error **reterr) {
        int r;

        if (args.remove)
                return h->has_helper ? plan_action(site, h, revoking_action(), reterr) : 0;

        FOREACH_SITE_HOST (other, site)
                if (other->new_way)
                        strv_append_once(&h->changes, other->new_way);
        if (h->needs_package) {
                plan_installation(site, h);
                return 0;
        }

        plan_changes(h, h->identity.changes);

        r = plan_action(site, h, SETUP_AUTHORIZE, reterr);
        if (r < 0)
                return r;

        return plan_action(site, h, SETUP_CONFIGURE, reterr);
}

/* Returns the hosts with this change, one bit for each. */
static uint64_t hosts_with(Site *site, const char *change) {
        uint64_t hosts = 0;

        FOREACH_SITE_HOST (h, site)
                if (strv_contains(h->changes, change))
                        hosts |= UINT64_C(1) << (h - site->hosts);
        return hosts;
}

static void print_group(Site *site, const SiteHost *first, uint64_t hosts) {
        fprintf(stderr, "%sTo be done on", colour_on(2, COLOUR_BOLD));
        FOREACH_SITE_HOST (h, site)
                if (hosts >> (h - site->hosts) & 1)
                        fprintf(stderr, "%s %s%s", h == first ? "" : ",", h->address,
                                h->this_host ? " (this host)" : "");
        fprintf(stderr, ":%s\n", colour_off(2));

        STRV_FOREACH (change, first->changes)
                if (hosts_with(site, *change) == hosts)
                        print_clean_line(stderr, "  %s", *change);
}

/* Each change is printed once, under the hosts that have it. The first of those hosts prints it. */
static void print_changes(Site *site) {
        FOREACH_SITE_HOST (h, site)
                STRV_FOREACH (change, h->changes) {
                        uint64_t hosts = hosts_with(site, *change);
                        char *const *earlier = h->changes;

                        while (hosts_with(site, *earlier) != hosts)
                                earlier++;
                        if (earlier == change && site->hosts + __builtin_ctzll(hosts) == h)
                                print_group(site, h, hosts);
                }
}

/* Shows what would change, and asks. */
static int confirm_plan(Site *site, const char *question, bool *ret_changes) {
        int k;

        *ret_changes = false;

        FOREACH_SITE_HOST (h, site) {
                _cleanup_free_ Error *why = NULL;
                int r;

                if (!h->session && !h->dead)
                        print_line(h, "It is left out, and keeps its current keys and settings.");

                r = h->session ? plan_host(site, h, &why) : 0;
                if (r < 0)
                        return report_stop(h, why, r, PASS_PLAN);

                *ret_changes |= h->changes != NULL;
        }
        if (!*ret_changes)
                return EXIT_DONE;

        /* Under --quiet the plan is shown only if a question follows it. */
        if (!args.quiet || !args.yes)
                print_changes(site);

        k = confirm(question);
        if (k != EXIT_DONE)
                return k;

        terminal_on_interrupt(INTERRUPTED "The setup is incomplete. Run the same command again to continue.\n");
        return EXIT_DONE;
}

/* ---- doing it ---- */

static int install_packages(Site *site) {
        FOREACH_SITE_HOST (h, site) {
                _cleanup_strv_ char **cause = NULL;
                _cleanup_free_ Error *why = NULL;
                int r;

                if (!h->session || !h->needs_package)
                        continue;
                if (!args.quiet)
                        print_line(h, "Installing the package");

                r = site_install(site, h, &cause, &why);
                if (r < 0) {
                        (void) site_report(h, why, r);
                        STRV_FOREACH (line, cause)
                                print_clean_line(stderr, "  %s", *line);
                        return stop(PASS_APPLY);
                }
        }
        return EXIT_DONE;
}

static int identify_hosts(Site *site, Pass pass) {
        FOREACH_SITE_HOST (h, site) {
                _cleanup_free_ Error *why = NULL;
                int r;

                if (!h->session || h->needs_package)
                        continue;

                r = site_ask(site, h, SETUP_IDENTIFY, pass == PASS_PLAN, &h->identity, &why);
                if (r < 0)
                        return report_stop(h, why, r, pass);
        }
        return EXIT_DONE;
}

static int apply_to_hosts(Site *site, const char *action) {
        FOREACH_SITE_HOST (h, site) {
                _cleanup_(setup_answer_done) SetupAnswer answer = {};
                _cleanup_free_ Error *why = NULL;
                int r;

                if (!h->session || !h->has_helper)
                        continue;

                r = site_ask(site, h, action, /* dry_run= */ false, &answer, &why);
                if (r < 0)
                        return report_stop(h, why, r, PASS_APPLY);

                STRV_FOREACH (note, answer.notes)
                        print_line(h, *note);
        }
        return EXIT_DONE;
}

static void explain_denial(Site *site, SiteHost *h) {
        _cleanup_(setup_answer_done) SetupAnswer log = {};

        if (site_ask(site, h, SETUP_EXPLAIN, /* dry_run= */ true, &log, NULL) < 0 || strv_length(log.notes) == 0) {
                say_note("%s: Setup found no reason in sshd's log", h->address,
                         advise_on(h->address, "To read the log, run", SSHD_LOG_COMMAND));
                return;
        }

        STRV_FOREACH (line, log.notes) {
                print_line(h, PURPOSE("sshd's log says: \"%s\"", *line));
                if (strncmp(*line, "pam_access(", strlen("pam_access(")) == 0)
                        print_line(h, PURPOSE("Allow %s to log in from the other hosts, above the rule that denies it "
                                              "in /etc/security/access.conf",
                                              site->common.account));
        }
}

static void report_refusal(Site *site, const SiteHost *from, const SetupRefusal *refusal) {
        SiteHost *to = site_find(site, refusal->address);

        print_clean_line(stderr, "dhetcd: %s cannot log in to %s", from->address, refusal->error);

        if (!to || !to->session)
                return;

        if (refusal->unreachable && !to->port_explained) {
                to->port_explained = true;
                say_note("%s: Its port %u has to be open to every other node, without a bastion between them",
                         to->address, way_port(site, to),
                         firewall_advise(to->address, to->firewall, way_port(site, to)));
        }
        if (!refusal->unreachable && !to->denial_explained) {
                to->denial_explained = true;
                explain_denial(site, to);
        }
}

/* Marks the hosts whose new key does not open all others. */
static int try_logins(Site *site) {
        FOREACH_SITE_HOST (h, site) {
                _cleanup_(setup_answer_done) SetupAnswer answer = {};
                _cleanup_free_ Error *why = NULL;
                int r;

                if (!h->session)
                        continue;

                r = site_ask(site, h, SETUP_TRY, /* dry_run= */ true, &answer, &why);
                if (r < 0)
                        return report_stop(h, why, r, PASS_APPLY);

                FOREACH_ITEM (refusal, &answer, refusals)
                        report_refusal(site, h, refusal);
                h->keep_login = answer.n_refusals > 0;
        }
        return EXIT_DONE;
}

static int apply_setup(Site *site) {
        int k;

        k = install_packages(site);
        if (k != EXIT_DONE)
                return k;

        k = identify_hosts(site, PASS_APPLY);
        if (k != EXIT_DONE)
                return k;

        script_owner_ask(site); /* A host that has just got the package may be the only one with such scripts. */

        k = apply_to_hosts(site, SETUP_AUTHORIZE);
        if (k != EXIT_DONE)
                return k;

        k = try_logins(site);
        if (k != EXIT_DONE)
                return k;

        return apply_to_hosts(site, SETUP_CONFIGURE);
}

/* ---- the end ---- */

static int check_complete(Site *site) {
        int k = EXIT_DONE;

        FOREACH_SITE_HOST (h, site) {
                if (h->keep_login)
                        k = site_report(h, PLAIN("it cannot log in to every other host with its new key"), 0);
                else if (h->dead)
                        continue;
                else if (!h->session && (h->member || args.remove))
                        k = site_report(h, PLAIN("it was left out, because the login failed"), 0);
                else if (!h->session)
                        say_note("%s: This node was prepared by an earlier setup", h->address,
                                 advise("If it will not be added, revoke its key", "dhetcd setup --remove %s",
                                        h->address));
        }
        if (k == EXIT_DONE)
                return k;
        if (!args.remove)
                return stop(PASS_APPLY);

        fputs(NOT_REVOKED, stderr);
        return k;
}

static int examine_hosts(Site *site) {
        int packages = check_packages(site), ways = ways_find(site);

        if (packages != EXIT_DONE || ways != EXIT_DONE)
                return stop(PASS_PLAN);

        site_share_settings(site);

        return identify_hosts(site, PASS_PLAN);
}

/* Names only the hosts whose logins were tested. */
static void report_logins(Site *site) {
        _cleanup_strv_ char **tested = NULL;
        _cleanup_free_ char *hosts = NULL;

        FOREACH_SITE_HOST (h, site)
                if (h->session)
                        strv_append(&tested, h->address);

        hosts = strv_join_and(tested);

        if (strv_length(tested) > 1)
                fprintf(stderr, "%s can log in to each other.\n", hosts);
        else
                fputs("No login was tested, because no other host took part.\n", stderr);
}

static int set_up(Site *site) {
        bool changes;
        int k;

        k = examine_hosts(site);
        if (k != EXIT_DONE)
                return k;

        script_owner_ask(site);

        k = confirm_plan(site, "Each of these hosts can then act as root on the others.", &changes);
        if (k != EXIT_DONE)
                return k;

        k = changes ? apply_setup(site) : try_logins(site);
        if (k != EXIT_DONE)
                return k;

        k = check_complete(site);
        if (k != EXIT_DONE)
                return k;

        if (!args.quiet)
                report_logins(site);

        terminal_on_interrupt(INTERRUPTED "The hosts are set up, but the new nodes were not checked.\n");
        k = verdict_print(site);
        if (k != EXIT_DONE)
                return k;

        if (!args.quiet && args.json == JSON_OFF && !script_owner_find_untrusted(site))
                fputs(changes ? "Setup is complete.\n" : "The hosts are already set up.\n", stderr);
        return EXIT_DONE;
}

/* With nothing but --installer-dir=, no other host is asked, and this host keeps its login. */
static int set_installer_dir(Site *site) {
        _cleanup_free_ Error *why = NULL;
        int k, r;

        FOREACH_SITE_HOST (h, site) {
                if (!h->this_host)
                        continue;

                h->keep_login = true;
                r = site_open_host(site, h, &why);
                if (r < 0)
                        return report_stop(h, why, r, PASS_PLAN);

                r = plan_action(site, h, SETUP_CONFIGURE, &why);
                if (r < 0)
                        return report_stop(h, why, r, PASS_PLAN);
        }
        if (!args.quiet || !args.yes)
                print_changes(site);

        k = confirm("The installer runs as the owner of its directory, and may stop Deephaven.");
        if (k != EXIT_DONE)
                return k;

        k = apply_to_hosts(site, SETUP_CONFIGURE);
        if (k != EXIT_DONE)
                return k;

        if (!args.quiet)
                fputs("The installer directory is set.\n", stderr);
        return args.json != JSON_OFF ? print_json_string("result", "done") : EXIT_DONE;
}

/* ---- revoking ---- */

static int revoke_on_host(Site *site, SiteHost *h) {
        _cleanup_(setup_answer_done) SetupAnswer answer = {};
        _cleanup_free_ Error *why = NULL;
        int r;

        if (!h->session || !h->has_helper)
                return EXIT_DONE;

        r = site_ask(site, h, revoking_action(), /* dry_run= */ false, &answer, &why);
        if (r < 0)
                return site_report(h, why, r);
        return EXIT_DONE;
}

/* A failure on one host does not keep the key on the others. This host is last, because its keys tell a repeated run
 * which nodes are set up. */
static int revoke_on_hosts(Site *site) {
        bool failed = false;

        FOREACH_SITE_HOST (h, site)
                if (!h->this_host)
                        failed |= revoke_on_host(site, h) != EXIT_DONE;
        FOREACH_SITE_HOST (h, site)
                if (h->this_host)
                        failed |= revoke_on_host(site, h) != EXIT_DONE;
        if (!failed)
                return check_complete(site);

        fputs(NOT_REVOKED, stderr);
        return EXIT_FAILED;
}

static int revoke_keys(Site *site) {
        bool changes;
        int k;

        k = confirm_plan(site, "To restore the access, you have to run \"dhetcd setup\" again.", &changes);
        if (k != EXIT_DONE)
                return k;

        k = revoke_on_hosts(site);
        if (k != EXIT_DONE)
                return k;

        if (!args.quiet)
                fputs(changes ? "The access is revoked.\n"
                              : "No host has a matching key installed by setup; nothing was changed.\n",
                      stderr);
        return args.json != JSON_OFF ? print_json_string("result", "done") : EXIT_DONE;
}

/* ---- the verb ---- */

/* Commas separate several addresses. A bare name is an account of each host. */
static bool mail_is_valid(const char *mail) {
        if (strlen(mail) > MAIL_SIZE_MAX)
                return false;

        for (;;) {
                size_t n = strspn(mail, MAIL_CHARACTERS);

                if (n == 0 || strchr("-@", mail[0]) || mail[n - 1] == '@')
                        return false;
                if (mail[n] != ',')
                        return mail[n] == '\0';
                mail += n + 1;
                mail += strspn(mail, " ");
        }
}

static int check_usage(char **nodes) {
        bool installs = args.package || args.mail || args.nights || args.installer_dir || args.trust_script_owner;

        if ((args.remove && (installs || (!*nodes && !args.all))) || (args.all && !args.remove)) {
                fputs("dhetcd: Usage: dhetcd setup --remove [--yes] NODE..., or dhetcd setup --remove --all\n", stderr);
                return EXIT_USAGE;
        }
        if (args.mail && !mail_is_valid(args.mail)) {
                fprintf(stderr, "dhetcd: '%s' is not a valid mail address\n", SHORT(args.mail));
                return EXIT_USAGE;
        }
        return EXIT_DONE;
}

/* The operator may be denied the folder, so root checks it. Links stay, since a site may point one at each version. */
static const char *absolute_installer_dir(Pool **pool) {
        if (*args.installer_dir == '/')
                return args.installer_dir;
        return pool_take(pool, realpath(args.installer_dir, NULL));
}

/* Returns NULL if the operator can be asked for passwords. */
static const char *find_remedy(const Operator *o) {
        if (!args.ask_password)
                return "run setup without --no-ask-password";
        if (!terminal_exists())
                return "run setup at a terminal";
        if (operator_input_is_logged(o))
                return "run setup without sudo, which logs what you type on this host";
        return NULL;
}

int verb_setup(int argc, char **argv) {
        _cleanup_(site_done) Site site = {
                .common = { .mail = args.mail, .nights = args.nights, .trust_script_owner = args.trust_script_owner },
        };
        _cleanup_free_ Error *why = NULL;
        int k, r;

        k = check_usage(argv + 1);
        if (k != EXIT_DONE)
                return k;

        if (args.installer_dir) {
                site.common.installer_dir = absolute_installer_dir(&site.pool);
                if (!site.common.installer_dir)
                        return site_report(NULL, PLAIN(PURPOSE("%s: %s", SHORT(args.installer_dir), strerror(errno))),
                                           -EINVAL);
        }

        terminal_on_interrupt(INTERRUPTED UNCHANGED);

        operator_find(&site.login.operator);
        if (operator_is_denied_a_shell(&site.login.operator)) {
                say_error("setup needs a root login, or a user whose sudo rules allow /bin/sh",
                          advise_text(HINT_MANUAL_SETUP));
                return EXIT_FAILED;
        }

        site.login.remedy = find_remedy(&site.login.operator);

        r = args.package ? package_file_read(args.package, &site.package, &why) : 0;
        if (r < 0)
                return site_report(NULL, why, r);

        k = site_gather(&site, argv + 1);
        if (k != EXIT_DONE)
                return k;

        if (args.installer_dir && !argv[1] && !args.package && !args.mail && !args.nights && !args.trust_script_owner)
                return set_installer_dir(&site);

        k = open_hosts(&site);
        if (k != EXIT_DONE)
                return k;

        return args.remove ? revoke_keys(&site) : set_up(&site);
}
