/* SPDX-License-Identifier: LGPL-2.1-or-later */

#include "ways.h"

#include <fnmatch.h>
#include <netdb.h>

#include "basic/config-lists.h"
#include "basic/advice.h"
#include "basic/firewall.h"
#include "cli/cli.h"
#include "disk/login-keys.h"

#define ASK_SECONDS 60U

/* What a host has answered. */
typedef struct Way {
        Sshd sshd;
        char *home; /* of the account; NULL if that does not exist */
} Way;

static void way_done(Way *w) {
        sshd_done(&w->sshd);
        free(w->home);
}

unsigned way_port(const Site *site, const SiteHost *h) {
        return host_ports_find(site->ports, h->address, site->surveyed.survey->port);
}

static const char *way_name(const Site *site, const SiteHost *h) {
        return host_names_find(site->names, h->address);
}

static bool has_line(char *const *list, const SiteHost *h) {
        return host_names_find(list, h->address) != h->address;
}

/* Returns a host that logs in to this one: the host of the setup, or else any other. */
static const SiteHost *find_caller(Site *site, const SiteHost *h) {
        FOREACH_SITE_HOST (other, site)
                if (other != h && other->session && (other->this_host || h->this_host))
                        return other;
        return h;
}

/* ---- asking ---- */

static int ask_sshd(Site *site, SiteHost *h, Way *ret, Error **reterr) {
        const char *from = find_caller(site, h)->address, *account = site->common.account, *home;
        const char *name = address_check(way_name(site, h)) >= 0 ? way_name(site, h) : h->address;
        _cleanup_free_ char *output = NULL, *line = NULL;
        int r;

        line = format("%s user=%s,host=%s,addr=%s,laddr=%s,lport=%u\n", account, account, from, from, name,
                      way_port(site, h));

        r = session_run(h->session, "sshd", line, strlen(line), ASK_SECONDS, &output, reterr);
        if (r < 0)
                return r;

        way_done(ret);
        home = strstr(output, SESSION_HOME "/");
        if (home)
                home += strlen(SESSION_HOME);
        else if (streq(account, LOGIN_ACCOUNT)) /* the package will create it */
                home = LOGIN_HOME;
        ret->home = home ? xstrndup(home, strcspn(home, "\r\n")) : NULL;

        sshd_parse(output, &ret->sshd);
        return 0;
}

/* ---- the address and the port ---- */

/* Replaces the host's lines in a list of settings by one with this value, or by none for NULL. */
static void set_line(char ***list, const SiteHost *h, const char *value) {
        _cleanup_free_ char *start = format("%s ", h->address), *line = format("%s %s", h->address, value ?: "");
        _cleanup_strv_ char **kept = NULL;

        STRV_FOREACH (item, *list)
                if (strncmp(*item, start, strlen(start)) != 0)
                        strv_append(&kept, *item);
        if (value)
                strv_append(&kept, line);

        strv_free(*list);
        *list = TAKE_PTR(kept);
}

/* Returns 1 if the settings have changed. The lines that the site has written itself stay. */
static int choose_listener(Site *site, const SiteHost *h, Sshd *sshd) {
        SshdWish wish = { way_name(site, h), way_port(site, h), session_way(h->session)->listener };
        const SetupSurvey *survey = site->surveyed.survey;
        SshdListener chosen;
        int changed = 0;

        if (has_line(survey->own_host_names, h) || address_check(wish.address) < 0)
                wish.address = NULL;

        if (h->this_host) /* it has had no login, and its firewall probably resembles the others' */
                wish.working.port = session_way(find_caller(site, h)->session)->listener.port;
        else if (sshd->n_listeners == 0 && wish.working.port > 0)
                sshd->listeners[sshd->n_listeners++] = (SshdListener){ .port = wish.working.port };
        if (!sshd_choose(sshd, &wish, &chosen))
                return 0;

        if (*chosen.address) {
                set_line(&site->names, h, streq(chosen.address, h->address) ? NULL : chosen.address);
                changed = 1;
        }
        if (chosen.port == wish.port || has_line(survey->own_host_ports, h))
                return changed;

        set_line(&site->ports, h, chosen.port == survey->port ? NULL : PURPOSE("%u", chosen.port));

        return 1;
}

static int try_connect(const struct addrinfo *to, unsigned seconds) {
        _cleanup_close_ int fd = socket(to->ai_family, SOCK_STREAM | SOCK_CLOEXEC, 0);
        const struct timeval patience = { .tv_sec = seconds };

        if (fd < 0 || setsockopt(fd, SOL_SOCKET, SO_SNDTIMEO, &patience, sizeof(patience)) < 0)
                return -errno;
        if (connect(fd, to->ai_addr, to->ai_addrlen) < 0)
                return errno == EINPROGRESS ? -ETIMEDOUT : -errno;
        return 0;
}

static int try_connect_any(const struct addrinfo *list, unsigned seconds) {
        for (; list->ai_next; list = list->ai_next)
                if (try_connect(list, seconds) == 0)
                        return 0;

        return try_connect(list, seconds);
}

/* The jobs' logins follow root's own configuration of ssh. */
static int ask_roots_ssh(const Site *site, const char *name, SshHabits *ret, Error **reterr) {
        const char *line = PURPOSE("%s\n", name);
        _cleanup_free_ char *output = NULL;
        int r;

        r = session_run(site->here, "habits", line, strlen(line), ASK_SECONDS, &output, reterr);
        if (r < 0)
                return r;

        ssh_habits_parse(output, ret);
        return 0;
}

/* Finds a bastion before anything is installed. sshd penalizes a connection without a login, so none is made where the
 * operator's own has shown the way. The test of the logins reports whatever is not decided here. */
static int check_direct(const Site *site, const SiteHost *h, Error **reterr) {
        const struct addrinfo hints = { .ai_flags = AI_NUMERICSERV, .ai_socktype = SOCK_STREAM };
        const SessionWay *own = session_way(h->session);
        _cleanup_(ssh_habits_done) SshHabits root = {};
        const char *name = way_name(site, h);
        unsigned port = way_port(site, h);
        struct addrinfo *found;
        int r;

        if (h->this_host || (!own->proxied && own->listener.port == port && streq(own->listener.address, name)))
                return 0;

        r = ask_roots_ssh(site, name, &root, reterr);
        if (r < 0)
                return r;
        if (root.proxied || getaddrinfo(root.host_name ?: name, PURPOSE("%u", port), &hints, &found) != 0)
                return 0;

        r = try_connect_any(found, site->login.connect_timeout);
        freeaddrinfo(found);
        if (r < 0 && own->proxied)
                return fail(reterr, r,
                            "this host cannot connect to its sshd at %s, port %u: %s. Your own login goes through a "
                            "jump host, but the nodes have to reach each other's sshd without a bastion",
                            name, port, strerror(-r));
        if (r == -ENETUNREACH)
                return fail(reterr, r, "this host has no route to its sshd at %s", name);
        if (r < 0)
                return fail(reterr, r, "this host cannot connect to its sshd at %s, port %u: %s", name, port,
                            strerror(-r), advise_text("That port has to be open to every other node"),
                            firewall_advise(h->address, h->firewall, port));
        return 0;
}

/* ---- the keys ---- */

/* Returns whether sshd reads the file in the account's home, the only one that a job may edit to revoke a key. */
static bool reads_usual_file(const char *account, const Way *way) {
        const struct passwd user = { .pw_name = (char *) account, .pw_dir = way->home };
        _cleanup_free_ char *usual = format("%s/" SSHD_USUAL_KEYS, way->home);
        _cleanup_strv_ char **files = NULL;

        sshd_key_files(&way->sshd, &user, &files);

        STRV_FOREACH (pattern, files)
                if (fnmatch(*pattern, usual, FNM_PATHNAME) == 0)
                        return true;
        return false;
}

static void print_match_block(const char *account, const Sshd *sshd, bool reads) {
        fprintf(stderr, "Match User %s\n", account);
        if (!reads)
                print_clean_line(stderr, "    AuthorizedKeysFile " SSHD_USUAL_KEYS " %s",
                                 streq(sshd->key_files, "none") ? "" : sshd->key_files);
        if (sshd->refuses_keys)
                fputs("    PubkeyAuthentication yes\n", stderr);
        if (sshd->needs_more)
                fputs("    AuthenticationMethods publickey\n", stderr);
}

static int check_keys(const Site *site, const SiteHost *h, const Way *way) {
        const char *account = site->common.account;
        _cleanup_free_ char *cause = NULL, *why = NULL;
        const Sshd *sshd = &way->sshd;
        bool reads;

        if (!sshd->key_files || !way->home) /* the later steps report these */
                return EXIT_DONE;

        reads = reads_usual_file(account, way);
        if (reads && !sshd->refuses_keys && !sshd->needs_more)
                return EXIT_DONE;

        if (reads)
                cause = format("its sshd does not let %s log in with a key alone", account);
        else
                cause = format("setup needs the file %s/" SSHD_USUAL_KEYS
                               ", but its sshd has \"AuthorizedKeysFile %s\"",
                               way->home, SHORT(sshd->key_files));
        why = format("%s. Add these lines to its sshd_config, before the first Match block or at the end of "
                     "the file, and reload sshd:",
                     cause);
        (void) site_report(h, PLAIN(why), -EPERM);
        print_match_block(account, sshd, reads);
        return EXIT_FAILED;
}

/* ---- all hosts ---- */

/* sshd's settings may depend on the address and the port, so it is asked again after a change. */
static int take_listener(Site *site, SiteHost *h, Way *way, Error **reterr) {
        int r;

        r = choose_listener(site, h, &way->sshd);
        if (r <= 0)
                return r;

        return ask_sshd(site, h, way, reterr);
}

static int find_way(Site *site, SiteHost *h, Way *way, Error **reterr) {
        const SessionWay *own = session_way(h->session);
        int r;

        r = ask_sshd(site, h, way, reterr);
        if (r < 0)
                return r;

        r = take_listener(site, h, way, reterr);
        if (r < 0)
                return r;

        if (own->proxied || own->listener.port == 0)
                return check_direct(site, h, reterr);
        if (check_direct(site, h, NULL) == 0)
                return 0;

        /* The operator's login may have reached a second sshd, or the only listener that a firewall lets through. */
        way->sshd.listeners[0] = own->listener;
        way->sshd.n_listeners = 1;
        r = take_listener(site, h, way, reterr);
        if (r < 0)
                return r;

        return check_direct(site, h, reterr);
}

static void note_new_way(Site *site, SiteHost *h) {
        const SetupSurvey *before = site->surveyed.survey;

        if (streq(way_name(site, h), host_names_find(before->host_names, h->address)) &&
            way_port(site, h) == host_ports_find(before->host_ports, h->address, before->port))
                return;

        h->new_way = pool_format(&site->pool, "use %s, port %u, for ssh to %s", way_name(site, h), way_port(site, h),
                                 h->address);
}

int ways_find(Site *site) {
        int k = EXIT_DONE;

        FOREACH_SITE_HOST (h, site) {
                _cleanup_(way_done) Way way = {};
                _cleanup_free_ Error *why = NULL;
                int r;

                if (!h->session)
                        continue;

                r = find_way(site, h, &way, &why);
                if (r < 0)
                        k = site_report(h, why, r);
                else if (check_keys(site, h, &way) != EXIT_DONE)
                        k = EXIT_FAILED;
                note_new_way(site, h);
        }
        return k;
}
