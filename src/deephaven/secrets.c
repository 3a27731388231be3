/* SPDX-License-Identifier: LGPL-2.1-or-later */

#include "secrets.h"

#include <ctype.h>
#include <fcntl.h>

#include "basic/config-lists.h"
#include "basic/fs.h"
#include "basic/names.h"
#include "basic/record.h"
#include "basic/string-util.h"
#include "basic/untrusted-path.h"
#include "package-archive.h"
#include "tls/package-tls.h"

#define DIRECTORIES_MAX 4096U
#define PASSWORD_FILE_SIZE_MAX 4096U
#define PASSWORD_SIZE_MAX 1024U
#define DISTINCTIVE_SIZE 8U /* a shorter password is masked only where it is a whole word */
#define GUESSED_SIZE_MIN 6U /* A shorter value is more likely a word such as "yes" or "false". */
#define KEY_TEXT_SIZE 48U   /* a full line of PEM has at least 64 characters, and few paths have this many */
#define KEY_GAP_LINES 8U    /* a trace has other lines between those of a key */
#define KEY_LABEL "PRIVATE KEY-----"
#define BASE64 "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789+/="

/* ---- the known passwords ---- */

void secrets_done(Secrets *s) {
        STRV_FOREACH (password, s->passwords)
                free_secret(*password);
        free(s->passwords);
}

void secrets_add(Secrets *s, const char *text) {
        _cleanup_(free_secretp) char *password = NULL;
        size_t size;

        text += strspn(text, " \t");
        size = strcspn(text, "\r\n");
        while (size > 0 && isblank((unsigned char) text[size - 1]))
                size--;
        if (size == 0)
                return;

        password = xstrndup(text, size < PASSWORD_SIZE_MAX ? size : PASSWORD_SIZE_MAX);
        strv_append_once(&s->passwords, password);
}

void secrets_add_package(Secrets *s, const char *path) {
        _cleanup_(package_archive_freep) PackageArchive *p = NULL;
        int r;

        r = package_archive_read_file(path, &p, NULL);
        if (r < 0)
                return;

        for (const PackageEntry *e = p->entries; e < p->entries + p->n; e++)
                if (package_entry_is_file(e) && streq(package_client_file(e), "password"))
                        secrets_add(s, e->data);
}

void secrets_add_host(Secrets *s) {
        _cleanup_close_ int fd = open(DH_CLIENT_DIR, O_RDONLY | O_DIRECTORY | O_CLOEXEC);
        _cleanup_strv_ char **names = NULL;

        if (fd >= 0)
                (void) (list_directory(fd, DIRECTORIES_MAX, &names) < 0);

        STRV_FOREACH (name, names) {
                _cleanup_free_ char *path = format(DH_CLIENT_DIR "/%s/password", *name);
                _cleanup_(free_secretp) char *text = NULL;

                if (untrusted_path_read(path, PASSWORD_FILE_SIZE_MAX, &text, NULL, NULL) >= 0)
                        secrets_add(s, text);
        }
        secrets_add_package(s, DH_PACKAGE);
}

bool secret_is_suggested(const char *name) {
        static const char *const words[] = { "pass", "secret", "credential", "token", "key", "_pw" };

        for (size_t i = 0; i < ELEMENTSOF(words); i++)
                if (strcasestr(name, words[i]))
                        return true;
        return false;
}

/* Adds the value if the first `size` bytes of its name or prompt suggest a password. A path is not a password. */
static void add_if_password(Secrets *s, const char *name, size_t size, const char *value) {
        _cleanup_free_ char *prefix = xstrndup(name, size);

        if (strlen(value) >= GUESSED_SIZE_MIN && *value != '/' && secret_is_suggested(prefix))
                secrets_add(s, value);
}

void secrets_add_settings(Secrets *s, const Config *config) {
        STRV_FOREACH (item, config->script_answers) {
                _cleanup_(free_secretp) char *text = NULL;
                const char *answer = answer_of(*item);

                if (strncmp(answer, ANSWER_FROM_FILE, strlen(ANSWER_FROM_FILE)) != 0)
                        add_if_password(s, *item, (size_t) (answer - *item), answer);
                else if (untrusted_path_read(answer + strlen(ANSWER_FROM_FILE), ANSWER_FILE_SIZE_MAX, &text, NULL,
                                             NULL) >= 0)
                        secrets_add(s, text);
        }

        STRV_FOREACH (item, config->script_environment) {
                size_t size = strcspn(*item, "=");

                add_if_password(s, *item, size, *item + size + 1);
        }
}

void secrets_add_cnf(Secrets *s, const ClusterCnf *cnf) {
        FOREACH_ITEM (entry, cnf, entries)
                add_if_password(s, entry->key, strlen(entry->key), entry->value);
}

/* ---- finding them ---- */

/* Returns the length of the password at the start of `text`, or 0. A shell may have inserted quotes and backslashes. */
static size_t match_password(const char *password, const char *text, size_t size) {
        size_t n = 0;

        for (; *password; n++) {
                if (n == size || n == 2 * PASSWORD_SIZE_MAX)
                        return 0;
                if (text[n] == *password)
                        password++;
                else if (n == 0 || (text[n] != '\\' && text[n] != '\''))
                        return 0;
        }
        return n;
}

/* Returns the end of the longest password that starts at the offset `at`, or 0. */
static size_t find_password_end(const Secrets *s, const char *line, size_t size, size_t at) {
        bool starts_word = at == 0 || !isalnum((unsigned char) line[at - 1]);
        size_t found = 0;

        STRV_FOREACH (password, s->passwords) {
                size_t end = at + match_password(*password, line + at, size - at);

                if (end == at || end < found)
                        continue;
                if (end - at >= DISTINCTIVE_SIZE ||
                    (starts_word && (end == size || !isalnum((unsigned char) line[end]))))
                        found = end;
        }
        return found;
}

/* A script may print only the start of a key, so the lines after it are not masked blindly. Base64 counts as a part of
 * the key if it is long, follows such text on the same line, or could be the short last line. */
static void mark_keys(Secrets *s, const char *line, bool *secret) {
        bool closing = false, follows_text = false;

        for (const char *p = line; *p;) {
                size_t n = strspn(p, BASE64);

                if (strncmp(p, "-----END", strlen("-----END")) == 0) {
                        closing = true;
                        s->key_lines = 0;
                } else if (strncmp(p, "-----BEGIN", strlen("-----BEGIN")) == 0)
                        closing = false;
                else if (!closing && strncmp(p, KEY_LABEL, strlen(KEY_LABEL)) == 0) {
                        s->key_lines = KEY_GAP_LINES;
                        s->in_key_text = follows_text = false;
                }

                if (s->key_lines > 0 && n >= KEY_TEXT_SIZE) {
                        s->key_lines = KEY_GAP_LINES;
                        s->in_key_text = follows_text = true;
                }
                if (s->key_lines > 0 && (follows_text || (s->in_key_text && n % 4 == 0 && strchr("'\"\r", p[n]))))
                        memset(secret + (p - line), true, n);
                p += n ?: 1;
        }
        if (s->key_lines > 0)
                s->key_lines--;
}

char *secrets_mask(Secrets *s, const char *line, size_t size) {
        _cleanup_free_ bool *secret = xcalloc(size + 1, sizeof(bool));
        _cleanup_(free_secretp) char *text = xcalloc(size + 1, 1);
        _cleanup_free_ char *masked = xcalloc(size + 1, strlen(SECRET_MASK));
        char *out = masked;

        for (size_t i = 0; i < size; i++) {
                size_t end = find_password_end(s, line, size, i);

                if (end > 0)
                        memset(secret + i, true, end - i);
                text[i] = (char) (line[i] ?: ' ');
        }
        mark_keys(s, text, secret);

        for (size_t i = 0; i < size; i++)
                if (!secret[i])
                        *out++ = text[i];
                else if (!secret[i + 1])
                        out = stpcpy(out, SECRET_MASK);
        return TAKE_PTR(masked);
}

size_t secrets_find_break(const Secrets *s, const char line[static SECRET_LINE_SIZE]) {
        const size_t latest = SECRET_LINE_SIZE - 2 * PASSWORD_SIZE_MAX;
        size_t at = latest;

        for (size_t i = latest; i > 0; i--)
                if (find_password_end(s, line, SECRET_LINE_SIZE, i) > at ||
                    (at == latest && strncmp(line + i, "-----BEGIN", strlen("-----BEGIN")) == 0))
                        at = i;
        return at;
}
