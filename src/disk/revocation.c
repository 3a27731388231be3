/* SPDX-License-Identifier: LGPL-2.1-or-later */

#include "revocation.h"

#include <arpa/inet.h>
#include <assert.h>
#include <glob.h>
#include <inttypes.h>

#include "basic/error.h"
#include "basic/process.h"
#include "basic/untrusted-path.h"

#define FILE_SIZE_MAX (16U * 1024U * 1024U)
#define COMMAND_SECONDS 30U
#define STATE_ESTABLISHED 1U

/* ---- copies of the key ---- */

static int add_matching(const char *pattern, char ***list) {
        glob_t found = {};
        int r = 0;

        if (glob(pattern, 0, NULL, &found) == GLOB_NOSPACE)
                out_of_memory();

        STRV_FOREACH (path, found.gl_pathv)
                strv_append(list, *path);
        globfree(&found);
        return r;
}

int revocation_list_files(const Sshd *sshd, const char *account, char ***ret) {
        const struct passwd *user = getpwnam(account);
        _cleanup_strv_ char **patterns = NULL;
        int r;

        if (!user)
                return -ESRCH;

        sshd_key_files(sshd, user, &patterns);

        STRV_FOREACH (pattern, patterns) {
                r = add_matching(*pattern, ret);
                if (r < 0)
                        return r;
        }
        return 0;
}

static int check_file(const char *path, const char *address, const char *key, Error **reterr) {
        _cleanup_free_ char *text = NULL;
        size_t size;
        int r;

        r = untrusted_path_read(path, FILE_SIZE_MAX, &text, &size, reterr);
        if (r < 0)
                return r;

        for (size_t i = 0; i < size; i++) /* sshd goes on with the next line after a NUL */
                text[i] = text[i] ?: ' ';

        r = login_keys_find_line(text, address, key);
        if (r <= 0)
                return r;

        return fail(reterr, -EEXIST, "sshd still finds the key in line %d of %s", r, path);
}

int revocation_check_files(const Sshd *sshd, const char *account, const char *address, const char *key,
                           Error **reterr) {
        _cleanup_strv_ char **files = NULL;
        int r;

        r = revocation_list_files(sshd, account, &files);
        if (r < 0)
                return r;

        STRV_FOREACH (path, files) {
                r = check_file(*path, address, key, reterr);
                if (r < 0)
                        return r;
        }
        return 0;
}

/* Cuts the next word off a command, and removes its quotes and escapes as sshd does. Returns NULL at the end. */
static char *take_word(char **rest) {
        char *word = *rest + strspn(*rest, " \t"), *from = word, *to = word, open = '\0';

        if (!*word)
                return NULL;

        for (; *from && (open || !strchr(" \t", *from)); from++) {
                if (*from == '\\' && from[1] && strchr(open ? "\"'\\" : "\"'\\ ", from[1]))
                        *to++ = *++from;
                else if (*from == open)
                        open = '\0';
                else if (!open && strchr("\"'", *from))
                        open = *from;
                else
                        *to++ = *from;
        }
        *rest = *from ? from + 1 : from;
        *to = '\0';
        return word;
}

static void make_command(const Sshd *sshd, const struct passwd *user, const char *key, char ***ret) {
        _cleanup_free_ char *runner = sshd_expand(sshd->key_command_user ?: "nobody", user, NULL);
        _cleanup_free_ char *words = xstrdup(sshd->key_command);
        char *rest = words;

        *ret = strv_copy((char *const[]){ (char *) "runuser", (char *) "-u", runner, (char *) "--", NULL });

        for (const char *word; (word = take_word(&rest));) {
                _cleanup_free_ char *expanded = sshd_expand(word, user, key);

                strv_append(ret, expanded);
        }

        /* sshd gives the account to a command without arguments. */
        if (strv_length(*ret) == 5)
                strv_append(ret, user->pw_name);
}

int revocation_check_command(const Sshd *sshd, const char *account, const char *address, const char *key,
                             Error **reterr) {
        const struct passwd *user = getpwnam(account);
        _cleanup_strv_ char **argv = NULL;
        _cleanup_free_ char *output = NULL;
        int r;

        if (!sshd->key_command)
                return 0;
        if (!user)
                return -ESRCH;

        make_command(sshd, user, key, &argv);

        /* Such commands also exit with a failure for an account that they do not know. */
        r = program_read((const char *const *) argv, COMMAND_SECONDS, &output);
        if (r < 0)
                return fail(reterr, r, "sshd's AuthorizedKeysCommand, %s, cannot be asked: %s",
                            SHORT(sshd->key_command), strerror(-r));

        r = login_keys_find_line(output, address, key);
        if (r <= 0)
                return r;

        return fail(reterr, -EEXIST, "sshd still gets the key from its AuthorizedKeysCommand, %s",
                    SHORT(sshd->key_command));
}

/* ---- open connections ---- */

/* The kernel prints an address as words of 32 bits in the processor's byte order. */
static bool parse_address(const char *hex, char ret[static ADDRESS_MAX]) {
        size_t n = strlen(hex) / 8;
        struct in6_addr a = {};

        for (size_t i = 0; i < n; i++)
                if (sscanf(hex + 8 * i, "%8" SCNx32, a.s6_addr32 + i) != 1)
                        return false;

        if (n == 1)
                return inet_ntop(AF_INET, a.s6_addr32, ret, ADDRESS_MAX);
        if (IN6_IS_ADDR_V4MAPPED(&a))
                return inet_ntop(AF_INET, a.s6_addr32 + 3, ret, ADDRESS_MAX);
        return inet_ntop(AF_INET6, &a, ret, ADDRESS_MAX);
}

static bool is_among(const char *list, const char *address) {
        for (const char *p = list; *p; p += strcspn(p, ","), p += *p == ',')
                if (strcspn(p, ",") == strlen(address) && strncmp(p, address, strlen(address)) == 0)
                        return true;
        return false;
}

static bool has_port(const Sshd *sshd, unsigned port) {
        for (size_t i = 0; i < sshd->n_listeners; i++)
                if (sshd->listeners[i].port == port)
                        return true;
        return false;
}

static int add_sockets(const char *path, const char *from, const Sshd *sshd, char ***list) {
        _cleanup_(fclosep) FILE *f = fopen(path, "re");
        _cleanup_free_ char *line = NULL;
        size_t size = 0;

        if (!f)
                return errno == ENOENT ? 0 : -errno;

        while (getline(&line, &size, f) > 0) {
                char hex[33], address[ADDRESS_MAX], inode[21], name[32];
                unsigned port, state;

                if (sscanf(line, " %*u: %*[0-9A-F]:%x %32[0-9A-F]:%*x %x %*s %*s %*s %*s %*s %20[0-9]", &port, hex,
                           &state, inode) != 4)
                        continue;
                if (state != STATE_ESTABLISHED || (sshd && !has_port(sshd, port)))
                        continue;
                if (!parse_address(hex, address) || !is_among(from, address))
                        continue;

                (void) snprintf(name, sizeof(name), "socket:[%s]", inode);
                strv_append(list, name);
        }
        return ferror(f) ? -EIO : 0;
}

int revocation_list_sockets(const char *from, const Sshd *sshd, char ***ret) {
        int r;

        assert(from);

        r = add_sockets("/proc/self/net/tcp", from, sshd, ret);
        if (r < 0)
                return r;

        return add_sockets("/proc/self/net/tcp6", from, sshd, ret);
}
