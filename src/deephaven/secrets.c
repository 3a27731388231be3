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
#define TEXT_FILE_SIZE_MAX (64U * 1024U)
#define JUDGED_SIZE 256U    /* how much of a value decides whether it is a secret */
#define DISTINCTIVE_SIZE 8U /* a shorter password is masked only where it is a whole word */
#define LEARNED_SIZE_MIN 4U /* a shorter value is masked only next to its name, since it could be part of an address */
#define KEY_TEXT_SIZE 48U   /* a full line of PEM has at least 64 characters, and few paths have this many */
#define KEY_GAP_LINES 8U    /* a trace has other lines between those of a key */
#define KEY_LABEL "PRIVATE KEY-----"
#define BASE64 "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789+/="

#define BLANKS " \t\r\n"
#define NAME_CHARACTERS "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789_.-"
#define WORDS(...) ((const char *const[]){ __VA_ARGS__, NULL })

/* ---- what is secret ---- */

/* A setting is judged more strictly than the output of a program, in which "key" can mean many things. */
typedef enum Source { SOURCE_OUTPUT, SOURCE_SETTING } Source;

static bool ends_with_any(const char *name, const char *const *words) {
        size_t size = strlen(name);

        while (size > 0 && !isalpha((unsigned char) name[size - 1]))
                size--;
        for (; *words; words++)
                if (size >= strlen(*words) && strncasecmp(name + size - strlen(*words), *words, strlen(*words)) == 0)
                        return true;
        return false;
}

static bool contains_any(const char *name, const char *const *words) {
        for (; *words; words++)
                if (strcasestr(name, *words))
                        return true;
        return false;
}

/* A password in Base64 can start with a slash too, but has no dot, and does not start with a directory that exists. */
static bool is_path(const char *value) {
        _cleanup_free_ char *top = NULL;

        if (*value != '/')
                return starts_with(value, "./") || starts_with(value, "../") || starts_with(value, "~/");

        top = xstrndup(value, 1 + strcspn(value + 1, "/"));
        return path_exists(top) > 0 || (strchr(value + 1, '/') && strchr(value, '.'));
}

/* Returns whether the name of a setting, or a prompt, shows that its value is a secret. */
static bool is_secret_by_name(const char *full_name, const char *value, Source source) {
        const char *const *harmless = WORDS("bypass", "passive", "keycloak", "cluster-token", "cluster_token");
        _cleanup_free_ char *name = xstrdup(full_name);

        for (const char *const *word = WORDS("", "true", "false", "yes", "no", "y", "n", "none"); *word; word++)
                if (strcasecmp(value, *word) == 0)
                        return false;
        for (char *found; *harmless; harmless++)
                while ((found = strcasestr(name, *harmless)))
                        memset(found, 'x', strlen(*harmless));

        if (ends_with_any(name, WORDS("password", "passwd", "passphrase", "pass", "pw")))
                return true;
        if (is_path(value) || streq(name, "PWD") || streq(name, "OLDPWD"))
                return false;
        if (ends_with_any(name, WORDS("secret", "token", "pwd")))
                return true;
        if (source == SOURCE_OUTPUT)
                return false;

        /* DH_KEYSTORE_TYPE only describes a secret, but the prompt "Password of the key file" asks for one. */
        if (!strchr(name, ' ') &&
            ends_with_any(name, WORDS("file", "path", "dir", "url", "host", "server", "_port", ".port", "type", "name",
                                      "alias", "version", "size", "timeout")))
                return false;
        return contains_any(name, WORDS("pass", "phrase", "secret", "cred", "token", "key", "_pw", "pwd")) ||
               ends_with_any(name, WORDS("auth", "authorization", "pin"));
}

bool name_suggests_secret(const char *name) {
        return contains_any(name, WORDS("pass", "phrase", "secret", "cred", "token", "key", "pw", "pin", "auth", "otp",
                                        "code", "salt", "seed", "sig", "account", "licen"));
}

/* Returns the size of the value at *value, and moves *value past an opening quote. A quote in the middle of a word is
 * part of the value, as in a shell's trace of 'it'\''s'. */
static size_t measure_value(const char **value, size_t max) {
        const char *text = *value + starts_with(*value, "$'");
        size_t n;

        if (*text == '"' || *text == '\'') {
                for (n = 1; text[n] && n < max; n++)
                        if (text[n] == '\\' && text[n + 1])
                                n++;
                        else if (text[n] == *text && strchr(BLANKS ",;)}\"'", text[n + 1]))
                                break;
                *value = text + 1;
                return n - 1;
        }

        for (n = 0; !strchr(BLANKS, text[n]) && n < max; n++)
                n += text[n] == '\\' && text[n + 1];
        while (n > 0 && strchr("\"'", text[n - 1]))
                n--;
        return n;
}

/* Returns the value that follows the name in NAME=VALUE, in --NAME VALUE, or in the "NAME: VALUE" of YAML and JSON.
 * The last form is common in messages, so it counts only where `may_be_key` is set, or with a quoted name. */
static const char *find_value(const char *name, size_t size, bool may_be_key) {
        bool is_quoted = name[size] == '"';
        const char *next = name + size + is_quoted + strspn(name + size + is_quoted, BLANKS);

        if (name[size] == '=')
                return name + size + 1;
        if (*next != '=' && *next != ':')
                return *name == '-' && isblank((unsigned char) name[size]) && *next != '-' ? next : NULL;

        /* These are HOST:PORT, a URL, and the result of a test. */
        if (!is_quoted && (!may_be_key || strchr("0123456789/", next[1]) || starts_with(name, "PASS:")))
                return NULL;
        return next + 1 + strspn(next + 1, BLANKS);
}

static bool is_secret_assignment(const char *key, size_t key_size, const char *text, Source source) {
        size_t size = measure_value(&text, JUDGED_SIZE);
        _cleanup_(free_secretp) char *name = xstrndup(key, key_size), *value = xstrndup(text, size);
        bool is_variable = key[key_size] == '=' && !strpbrk(name, "abcdefghijklmnopqrstuvwxyz");

        return is_secret_by_name(name, value, is_variable ? SOURCE_SETTING : source);
}

static void mark_named_values(const char *line, Source source, bool *secret) {
        const char *first = line + strspn(line, BLANKS "+-#");

        for (const char *p = line; *p;) {
                size_t size = strspn(p, NAME_CHARACTERS);
                const char *value = size > 0 ? find_value(p, size, p <= first || source == SOURCE_SETTING) : NULL;

                if (!value || !is_secret_assignment(p, size, value, source)) {
                        p += size ?: 1;
                        continue;
                }

                /* In "Authorization: Bearer TOKEN", the secret is the second word. */
                if (starts_with(value, "Bearer ") || starts_with(value, "Basic "))
                        value = strchr(value, ' ') + 1;

                size = measure_value(&value, SIZE_MAX);
                memset(secret + (value - line), true, size);
                p = value + size;
        }
}

/* Marks the password in SCHEME://USER:PASSWORD@HOST, and the token in https://TOKEN@HOST. A setting may also omit the
 * scheme. */
static void mark_logins(const char *line, Source source, bool *secret) {
        for (const char *word = line; *word; word += strcspn(word, BLANKS) ?: 1) {
                const char *at = memrchr(word, '@', strcspn(word, BLANKS)), *url, *start, *colon;

                if (!at)
                        continue;

                url = memmem(word, (size_t) (at - word), "://", strlen("://"));
                start = url ? url + strlen("://") : word;
                colon = memchr(start, ':', (size_t) (at - start));
                if (colon && (url || source == SOURCE_SETTING))
                        start = colon + 1;
                else if (!url || memchr(start, '/', (size_t) (at - start)) ||
                         !memmem(word, (size_t) (url - word), "http", 4))
                        continue;
                memset(secret + (start - line), true, (size_t) (at - start));
        }
}

/* Returns a flag for each byte of the line and its NUL, which is set if the context shows that the byte is secret. */
static bool *mark_by_context(const char *line, Source source) {
        size_t size = strlen(line), indent = strspn(line, BLANKS "+-#");
        bool *secret = xcalloc(size + 1, sizeof(bool));

        mark_named_values(line, source, secret);
        mark_logins(line, source, secret);

        /* A remark such as "the old password was ..." gives no clue which of its words is the secret. */
        if (source == SOURCE_SETTING && !memchr(secret, true, size) && contains_any(line, WORDS(" passw", " secret")))
                memset(secret + indent, true, size - indent);
        return secret;
}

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

/* Backslashes are dropped, because a shell may remove them. match_password() skips those that remain. */
static void learn(Secrets *s, const char *value, size_t size) {
        _cleanup_(free_secretp) char *plain = xcalloc(size + 1, 1);
        size_t n = 0;

        for (size_t i = 0; i < size; i++)
                if (value[i] != '\\')
                        plain[n++] = value[i];
        if (n >= LEARNED_SIZE_MIN)
                secrets_add(s, plain);
}

/* Adds the secrets that their context gives away, and returns whether there are any. */
static bool add_from_text(Secrets *s, const char *text, Source source) {
        _cleanup_(free_secretp) char *copy = xstrdup(text);
        bool found = false;

        for (char *rest = copy, *line; (line = strsep(&rest, "\n"));) {
                _cleanup_free_ bool *secret = mark_by_context(line, source);

                for (size_t i = 0, start = 0; line[i]; i++)
                        if (!secret[i])
                                start = i + 1;
                        else if (!secret[i + 1]) {
                                learn(s, line + start, i + 1 - start);
                                found = true;
                        }
        }
        return found;
}

/* Adds the value if it is a secret, and the secrets inside it. */
static void add_setting(Secrets *s, const char *name, const char *value) {
        add_from_text(s, value, SOURCE_SETTING);
        if (is_secret_by_name(name, value, SOURCE_SETTING))
                learn(s, value, strlen(value));
}

bool text_has_secret(const char *text) {
        _cleanup_(secrets_done) Secrets s = {};

        return add_from_text(&s, text, SOURCE_SETTING);
}

bool file_has_secret(const char *path) {
        _cleanup_(free_secretp) char *text = NULL;
        _cleanup_(secrets_done) Secrets s = {};

        if (strcasestr(basename(path), "passw") || streq(path, DH_PACKAGE))
                return true;
        return untrusted_path_read(path, TEXT_FILE_SIZE_MAX, &text, NULL, NULL) >= 0 &&
               add_from_text(&s, text, SOURCE_OUTPUT);
}

void secrets_add_text(Secrets *s, const char *text) {
        add_from_text(s, text, SOURCE_SETTING);
}

/* The text is searched too, because a comment may contain a former password. */
void secrets_add_cnf(Secrets *s, const ClusterCnf *cnf) {
        FOREACH_ITEM (entry, cnf, entries)
                add_setting(s, entry->key, entry->value);
        secrets_add_text(s, cnf->text);
}

void secrets_add_host(Secrets *s) {
        _cleanup_(cluster_cnf_freep) ClusterCnf *installed = NULL;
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

        if (cluster_cnf_read(CNF_INSTALLED, &installed, NULL) >= 0)
                secrets_add_cnf(s, installed);
}

void secrets_add_settings(Secrets *s, const Config *config) {
        STRV_FOREACH (item, config->script_answers) {
                _cleanup_(free_secretp) char *text = NULL;
                const char *answer = answer_of(*item);
                _cleanup_free_ char *prompt = xstrndup(*item, (size_t) (answer - *item));

                if (strncmp(answer, ANSWER_FROM_FILE, strlen(ANSWER_FROM_FILE)) != 0)
                        add_setting(s, prompt, answer);
                else if (untrusted_path_read(answer + strlen(ANSWER_FROM_FILE), ANSWER_FILE_SIZE_MAX, &text, NULL,
                                             NULL) >= 0)
                        secrets_add(s, text);
        }

        STRV_FOREACH (item, config->script_environment) {
                _cleanup_free_ char *name = xstrndup(*item, strcspn(*item, "="));

                add_setting(s, name, *item + strlen(name) + 1);
        }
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
        _cleanup_free_ bool *secret = NULL;
        _cleanup_(free_secretp) char *text = xcalloc(size + 1, 1);
        _cleanup_free_ char *masked = xcalloc(size + 1, strlen(SECRET_MASK));
        char *out = masked;

        for (size_t i = 0; i < size; i++)
                text[i] = (char) (line[i] ?: ' ');

        secret = mark_by_context(text, SOURCE_OUTPUT);
        for (size_t i = 0; i < size; i++) {
                size_t end = find_password_end(s, line, size, i);

                if (end > 0)
                        memset(secret + i, true, end - i);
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
