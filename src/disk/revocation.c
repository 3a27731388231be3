/* SPDX-License-Identifier: LGPL-2.1-or-later */

#include "revocation.h"

#include <assert.h>
#include <glob.h>
#include <inttypes.h>

#include "basic/error.h"
#include "basic/process.h"
#include "basic/tcp-table.h"
#include "basic/untrusted-path.h"

#define FILE_SIZE_MAX (16U * 1024U * 1024U)
#define COMMAND_SECONDS 30U

/* ---- copies of the key ---- */

static void add_matching(const char *pattern, char ***list) {
        _cleanup_(globfree) glob_t found = {};

        if (glob(pattern, 0, NULL, &found) == GLOB_NOSPACE)
                out_of_memory();

        STRV_FOREACH (path, found.gl_pathv)
                strv_append(list, *path);
}

int revocation_list_files(const Sshd *sshd, const char *account, char ***ret) {
        const struct passwd *user = getpwnam(account);
        _cleanup_strv_ char **patterns = NULL;

        if (!user)
                return -ESRCH;

        sshd_key_files(sshd, user, &patterns);

        STRV_FOREACH (pattern, patterns)
                add_matching(*pattern, ret);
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

typedef struct SocketSearch {
        const char *from;
        const Sshd *sshd;
        char ***list;
} SocketSearch;

static void add_socket(const TcpEntry *entry, void *userdata) {
        const SocketSearch *s = userdata;

        if (entry->state == TCP_ESTABLISHED && is_among(s->from, entry->remote) &&
            (!s->sshd || has_port(s->sshd, entry->local_port)))
                strv_appendf(s->list, "socket:[%" PRIu64 "]", entry->inode);
}

int revocation_list_sockets(const char *from, const Sshd *sshd, char ***ret) {
        assert(from);

        return tcp_table_walk(add_socket, &(SocketSearch){ from, sshd, ret });
}
