/* SPDX-License-Identifier: LGPL-2.1-or-later */

#include "sshd.h"

#include <assert.h>

#include "basic/advice.h"
#include "basic/process.h"

#define ASK_SECONDS 10U
#define USUAL_PORT 22U
#define COMMAND_LINE_MAX 8192U

void sshd_done(Sshd *s) {
        pool_free(s->pool);
        strv_free(s->host_key_files);
        *s = (Sshd){};
}

/* ---- the text ---- */

static bool is_wildcard(const char *address) {
        return streq(address, "") || streq(address, "0.0.0.0") || streq(address, "::");
}

/* The value is "ADDRESS:PORT" or "[ADDRESS]:PORT", and may be followed by other words. */
static void add_listener(Sshd *s, char *value, bool of_socket) {
        char *address = value + (*value == '['), *colon;
        SshdListener l = {};
        unsigned long port;

        value[strcspn(value, " ")] = '\0';
        colon = strrchr(address, ':');
        if (!colon || s->n_listeners == SSHD_LISTENERS_MAX)
                return;

        port = strtoul(colon + 1, NULL, 10);
        *colon = '\0';
        address[strcspn(address, "]")] = '\0';
        if (port < 1 || port > 65535 || (!is_wildcard(address) && address_check(address) < 0))
                return;

        /* Unlike sshd, systemd also takes IPv4 on "::". */
        if (!of_socket || !streq(address, "::"))
                (void) snprintf(l.address, sizeof(l.address), "%s", address);
        l.port = (unsigned) port;
        s->listeners[s->n_listeners++] = l;
}

static bool has_method(char *methods, const char *method) {
        while (methods)
                if (streq(strsep(&methods, " "), method))
                        return true;
        return false;
}

static const char *unless_none(const char *value) {
        return strcasecmp(value, "none") == 0 ? NULL : value;
}

static void parse_setting(Sshd *s, const char *name, char *value) {
        if (strcasecmp(name, "hostkey") == 0) {
                strv_append(&s->host_key_files, value);
                return;
        }

        if (strcasecmp(name, "authorizedkeysfile") == 0)
                s->key_files = value;
        else if (strcasecmp(name, "authorizedkeyscommand") == 0)
                s->key_command = unless_none(value);
        else if (strcasecmp(name, "authorizedkeyscommanduser") == 0)
                s->key_command_user = unless_none(value);
        else if (strcasecmp(name, "pubkeyauthentication") == 0)
                s->refuses_keys = streq(value, "no");
        else if (strcasecmp(name, "authenticationmethods") == 0)
                s->needs_more = !streq(value, "any") && !has_method(value, "publickey");
}

void sshd_parse(const char *text, Sshd *ret) {
        char *rest = pool_strdup(&ret->pool, text);
        bool has_socket = false;

        assert(text);

        while (rest) {
                char *value = strsep(&rest, "\r\n");
                const char *name = strsep(&value, " =");

                if (!value)
                        continue;

                if (streq(name, "Listen")) {
                        if (!has_socket)
                                ret->n_listeners = 0;
                        has_socket = true;
                        add_listener(ret, value, /* of_socket= */ true);
                } else if (strcasecmp(name, "listenaddress") == 0 && !has_socket)
                        add_listener(ret, value, /* of_socket= */ false);

                parse_setting(ret, name, value);
        }
}

char *sshd_expand(const char *word, const struct passwd *user, const char *key) {
        MemStream stream;
        FILE *f = memstream_open(&stream);

        for (const char *p = word; *p; p++) {
                if (*p != '%' || p[1] == '\0') {
                        fputc(*p, f);
                        continue;
                }

                p++;
                if (*p == 'h')
                        fputs(user->pw_dir, f);
                else if (*p == 'u')
                        fputs(user->pw_name, f);
                else if (*p == 'U')
                        fprintf(f, "%u", (unsigned) user->pw_uid);
                else if (*p == 't' && key)
                        fwrite(key, 1, strcspn(key, " "), f);
                else if (*p == 'k' && key)
                        fputs(strchrnul(key, ' ') + (strchr(key, ' ') != NULL), f);
                else
                        fputc(*p, f);
        }
        return memstream_finish(&stream);
}

static void add_key_file(const char *text, size_t length, const struct passwd *user, char ***list) {
        _cleanup_free_ char *name = xstrndup(text, length), *expanded = NULL, *path = NULL;

        if (!unless_none(name))
                return;

        expanded = sshd_expand(name, user, NULL);

        path = *expanded == '/' ? xstrdup(expanded) : format("%s/%s", user->pw_dir, expanded);
        strv_append(list, path);
}

/* "sshd -T" prints the paths without their quotes, so each run of words may be one path. */
void sshd_key_files(const Sshd *s, const struct passwd *user, char ***ret) {
        for (const char *start = s->key_files ?: ""; *(start += strspn(start, " ")); start += strcspn(start, " "))
                for (const char *end = start; *end;) {
                        end = strchrnul(end + 1, ' ');
                        add_key_file(start, (size_t) (end - start), user, ret);
                }
}

/* ---- the way to the host ---- */

static bool accepts_address(const SshdListener *l, const char *address) {
        if (!address || streq(l->address, "") || streq(l->address, address))
                return true;
        return streq(l->address, strchr(address, ':') ? "::" : "0.0.0.0");
}

/* A setting that fits stays, so that a second setup changes nothing. Otherwise the operator's login shows which of
 * several listeners a firewall lets through. */
static unsigned rank_listener(const SshdListener *l, const SshdWish *wish) {
        unsigned rank = 1;

        if (accepts_address(l, wish->address))
                rank += 32;
        if (l->port == wish->port && l->port != USUAL_PORT)
                rank += 16;
        if (streq(l->address, wish->working.address))
                rank += 8;
        if (l->port == wish->working.port)
                rank += 4;
        if (l->port == USUAL_PORT)
                rank += 2;
        return rank;
}

bool sshd_choose(const Sshd *s, const SshdWish *wish, SshdListener *ret) {
        unsigned best = 0;

        for (size_t i = 0; i < s->n_listeners; i++) {
                SshdListener l = s->listeners[i];

                /* An sshd for the other family of addresses is reached where the operator has reached it. */
                if (is_wildcard(l.address) && !accepts_address(&l, wish->address)) {
                        if (!*wish->working.address || !accepts_address(&l, wish->working.address))
                                continue;
                        strcpy(l.address, wish->working.address);
                }
                if (rank_listener(&l, wish) <= best)
                        continue;

                best = rank_listener(&l, wish);
                *ret = l;
        }
        if (best > 0 && accepts_address(ret, wish->address))
                *ret->address = '\0';
        return best > 0;
}

/* ---- this host's sshd ---- */

/* sshd rewrites its command line to "sshd: /usr/sbin/sshd -D OPTIONS [listener] …". */
static bool add_running_options(const char *unit, char ***argv) {
        const char *const show[] = { "systemctl", "show", "--property=MainPID", "--value", unit, NULL };
        _cleanup_free_ char *pid = NULL, *path = NULL;
        _cleanup_(fclosep) FILE *f = NULL;
        char line[COMMAND_LINE_MAX], *rest = NULL;
        size_t n;

        if (program_read(show, ASK_SECONDS, &pid) != 0)
                return false;

        path = format("/proc/%lu/cmdline", strtoul(pid, NULL, 10));
        f = fopen(path, "re");
        if (!f)
                return false;

        n = fread(line, 1, sizeof(line) - 1, f);
        for (size_t i = 0; i < n; i++)
                line[i] = line[i] ?: ' ';
        line[n] = '\0';

        for (const char *word = strtok_r(strstr(line, " -") ?: line + n, " ", &rest); word && *word != '[';
             word = strtok_r(NULL, " ", &rest))
                strv_append(argv, word);
        return true;
}

/* Returns whether sshd has printed its settings. With -T alone it needs /run/sshd, which a socket-activated sshd has
 * only from its first login on. With -G it does not, but OpenSSH knows that option only from 9.3 on. */
static bool read_settings(char ***argv, char **ret) {
        _cleanup_free_ char *output = NULL;

        if (program_read((const char *const *) *argv, ASK_SECONDS, &output) == 0) {
                *ret = TAKE_PTR(output);
                return true;
        }
        strv_append(argv, "-G");

        return program_read((const char *const *) *argv, ASK_SECONDS, ret) == 0;
}

static bool run_sshd(const char *connection, const char *unit, Sshd *ret) {
        _cleanup_strv_ char **argv =
                strv_copy((char *const[]){ (char *) "sshd", (char *) "-T", (char *) "-C", (char *) connection, NULL });
        _cleanup_free_ char *output = NULL;

        if (unit && !add_running_options(unit, &argv))
                return false;
        if (!read_settings(&argv, &output))
                return false;

        sshd_done(ret);
        sshd_parse(output, ret);

        return ret->key_files != NULL;
}

static int ask_at_port(const char *account, const char *from, const char *own_address, unsigned port, Sshd *ret,
                       Error **reterr) {
        static const char *const units[] = { "ssh.service", "sshd.service", NULL };
        _cleanup_free_ char *connection =
                format("user=%s,host=%s,addr=%s,laddr=%s,lport=%u", account, from, from, own_address, port);

        for (size_t i = 0; i < ELEMENTSOF(units); i++)
                if (run_sshd(connection, units[i], ret))
                        return 0;
        return fail(reterr, -EIO, "sshd does not tell its settings",
                    advise("For details, run", "sshd -T -C %s", connection));
}

/* The settings may depend on the port, which only the first answer tells. */
int sshd_ask(const char *account, const char *from, const char *own_address, Sshd *ret, Error **reterr) {
        SshdListener l;
        int r;

        r = ask_at_port(account, from, own_address, USUAL_PORT, ret, reterr);
        if (r < 0)
                return r;
        if (!sshd_choose(ret, &(SshdWish){ .address = own_address }, &l) || (l.port == USUAL_PORT && !*l.address))
                return 0;

        return ask_at_port(account, from, *l.address ? l.address : own_address, l.port, ret, reterr);
}
