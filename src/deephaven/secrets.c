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
#define VARIABLE_CHARACTERS "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789_"
#define NAME_CHARACTERS VARIABLE_CHARACTERS ".-"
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
        if (ends_with_any(name, WORDS("secret", "token", "pwd", "signature")) || streq(name, "sig"))
                return true;
        if (source == SOURCE_OUTPUT)
                return false;

        /* Whoever knows the URL of a webhook can post to it. */
        if (strcasestr(name, "hook") && strstr(value, "://"))
                return true;

        /* DH_KEYSTORE_TYPE only describes a secret, but the prompt "Password of the key file" asks for one. */
        if (!strchr(name, ' ') &&
            ends_with_any(name, WORDS("file", "path", "dir", "url", "host", "server", "_port", ".port", "type", "name",
                                      "alias", "version", "size", "timeout", "owner", "user", "group", "mode", "length",
                                      "bits", "days", "algorithm", "format", "provider")))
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

/* Returns the size of a value without quotes that may consist of several words. A comment or a quote ends it. */
static size_t measure_phrase(const char *text) {
        size_t n = 0;

        while (text[n] && !(isblank((unsigned char) text[n]) && text[n + 1] == '#') &&
               !(strchr("\"'", text[n]) && strchr(BLANKS, text[n + 1])))
                n++;
        while (n > 0 && strchr(BLANKS, text[n - 1]))
                n--;
        return n;
}

/* This is for a line such as "cat: password: No such file or directory". */
static bool is_system_error(const char *text) {
        for (int error = 1; error <= EHWPOISON; error++)
                if (starts_with(text, strerror(error)))
                        return true;
        return false;
}

/* Returns whether a word follows a prefix such as "dh2:", "[INFO]" or a time, and so may start a line of a file. */
static bool follows_log_prefix(const char *line, const char *word) {
        const char *end = word;

        while (end > line && isblank((unsigned char) end[-1]))
                end--;
        return end > line && end < word && strchr(":]>|0123456789", end[-1]);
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

/* Returns the default in a shell's ${NAME:-DEFAULT} or ${NAME:=DEFAULT} at the start of `text`, or NULL. */
static const char *find_default(const char *text, size_t *ret_size) {
        const char *value;
        unsigned depth = 0;
        size_t n;

        if (!starts_with(text, "${"))
                return NULL;

        value = text + 2 + strspn(text + 2, VARIABLE_CHARACTERS);
        value += *value == ':';
        if (*value != '-' && *value != '=')
                return NULL;

        value++;
        for (n = 0; value[n] && n < PASSWORD_SIZE_MAX && (value[n] != '}' || depth > 0); n++)
                if (value[n] == '{')
                        depth++;
                else if (value[n] == '}')
                        depth--;

        if (n >= 2 && strchr("\"'", value[0]) && value[n - 1] == value[0]) {
                *ret_size = n - 2;
                return value + 1;
        }
        *ret_size = n;
        return value;
}

static bool is_secret_assignment(const char *key, size_t key_size, const char *text, Source source) {
        size_t size = measure_value(&text, JUDGED_SIZE);
        _cleanup_(free_secretp) char *name = xstrndup(key, key_size), *value = xstrndup(text, size);
        bool is_variable = key[key_size] == '=' && !strpbrk(name, "abcdefghijklmnopqrstuvwxyz");

        return is_secret_by_name(name, value, is_variable ? SOURCE_SETTING : source);
}

/* What the context shows about each byte of a line, and about its NUL. */
typedef struct Marks {
        const char *line;
        Source source;
        bool first_words; /* Of a value without quotes, only the first word is marked. */
        bool *secret;
        bool *joined; /* A break before this byte would separate a secret from its context. */
} Marks;

static void marks_done(Marks *m) {
        free(m->secret);
        free(m->joined);
}

static void mark(Marks *m, const char *context, const char *secret, size_t size) {
        if (size == 0)
                return;

        memset(m->secret + (secret - m->line), true, size);
        memset(m->joined + (context - m->line) + 1, true, (size_t) (secret - context) + size - 1);
}

/* Returns whether blanks may be part of a value without quotes, as in YAML, in Java properties and in the output of
 * env. In a command line, they end the value. */
static bool may_have_blanks(const Marks *m, const char *name, size_t size, const char *value) {
        if (m->first_words || strchr("\"'$", *value) || *name == '-')
                return false;
        return name[size] != '=' || name == m->line;
}

static void mark_named_values(Marks *m) {
        const char *first = m->line + strspn(m->line, BLANKS "+-#");

        for (const char *p = m->line; *p;) {
                size_t size = strspn(p, NAME_CHARACTERS);
                bool is_first = p <= first || m->source == SOURCE_SETTING, is_phrase;
                const char *value = size > 0 ? find_value(p, size, is_first || follows_log_prefix(m->line, p)) : NULL;
                bool is_expansion = p - m->line >= 2 && starts_with(p - 2, "${");

                if (!value || is_expansion || !is_secret_assignment(p, size, value, m->source) ||
                    (!is_first && is_system_error(value))) {
                        p += size ?: 1;
                        continue;
                }

                /* In "Authorization: Bearer TOKEN", the secret is the second word. */
                if (starts_with(value, "Bearer ") || starts_with(value, "Basic "))
                        value = strchr(value, ' ') + 1;

                is_phrase = may_have_blanks(m, p, size, value);
                size = measure_value(&value, SIZE_MAX);
                if (is_phrase && measure_phrase(value) > size)
                        size = measure_phrase(value);

                mark(m, p, value, size);
                p = value + size;
        }
}

static void mark_defaults(Marks *m) {
        for (const char *p = strstr(m->line, "${"); p; p = strstr(p + 1, "${")) {
                _cleanup_(free_secretp) char *name = NULL, *copy = NULL;
                size_t size;
                const char *value = find_default(p, &size);

                if (!value)
                        continue;

                name = xstrndup(p + 2, strspn(p + 2, VARIABLE_CHARACTERS));
                copy = xstrndup(value, size);
                if (is_secret_by_name(name, copy, SOURCE_SETTING))
                        mark(m, p, value, size);
        }
}

/* Marks the password in SCHEME://USER:PASSWORD@HOST, and the token in https://TOKEN@HOST. A setting may also omit the
 * scheme. */
static void mark_logins(Marks *m) {
        for (const char *word = m->line; *word; word += strcspn(word, BLANKS) ?: 1) {
                const char *at = memrchr(word, '@', strcspn(word, BLANKS)), *url, *start, *colon;

                if (!at)
                        continue;

                url = memmem(word, (size_t) (at - word), "://", strlen("://"));
                start = url ? url + strlen("://") : word;
                colon = memchr(start, ':', (size_t) (at - start));
                if (colon && (url || m->source == SOURCE_SETTING))
                        start = colon + 1;
                else if (!url || memchr(start, '/', (size_t) (at - start)) ||
                         !memmem(word, (size_t) (url - word), "http", 4))
                        continue;

                mark(m, word, start, (size_t) (at - start));
                m->joined[at - m->line] = true;
        }
}

/* Marks the password in the "-u USER:PASSWORD" of curl and etcdctl. Other programs take a user ID and a group ID. */
static void mark_user_options(Marks *m) {
        for (const char *const *option = WORDS("-u ", "--user ", "--user=", "--proxy-user "); *option; option++)
                for (const char *p = strstr(m->line, *option); p; p = strstr(p + 1, *option)) {
                        const char *value = p + strlen(*option), *colon;
                        size_t size = measure_value(&value, PASSWORD_SIZE_MAX);

                        colon = memchr(value, ':', size);
                        if (!colon || colon[1] == '/' || strspn(value, "0123456789:") >= size)
                                continue;
                        if (p == m->line || strchr(BLANKS "\"'=", p[-1]))
                                mark(m, p, colon + 1, (size_t) (value + size - colon - 1));
                }
}

/* Allocates and sets the flags of `m`. */
static void mark_by_context(Marks *m) {
        size_t size = strlen(m->line), indent = strspn(m->line, BLANKS "+-#");

        m->secret = xcalloc(size + 1, sizeof(bool));
        m->joined = xcalloc(size + 1, sizeof(bool));

        mark_named_values(m);
        mark_defaults(m);
        mark_logins(m);
        mark_user_options(m);

        /* A remark such as "the old password was ..." gives no clue which of its words is the secret. */
        if (m->source == SOURCE_SETTING && !memchr(m->secret, true, size) &&
            contains_any(m->line, WORDS(" passw", " secret")))
                mark(m, m->line + indent, m->line + indent, size - indent);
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
static void learn_text(Secrets *s, const char *value, size_t size) {
        _cleanup_(free_secretp) char *plain = xcalloc(size + 1, 1);
        size_t n = 0;

        for (size_t i = 0; i < size; i++)
                if (value[i] != '\\')
                        plain[n++] = value[i];
        if (n >= LEARNED_SIZE_MIN)
                secrets_add(s, plain);
}

/* A shell prints the value after expanding it, so the defaults in it are added too. */
static void learn(Secrets *s, const char *value, size_t size) {
        _cleanup_(free_secretp) char *copy = xstrndup(value, size);

        learn_text(s, copy, size);
        for (const char *p = strstr(copy, "${"); p; p = strstr(p + 1, "${")) {
                size_t default_size;
                const char *text = find_default(p, &default_size);

                if (text)
                        learn_text(s, text, default_size);
        }
}

static bool add_from_line(Secrets *s, const char *line, Source source, bool first_words) {
        _cleanup_(marks_done) Marks m = { .line = line, .source = source, .first_words = first_words };
        bool found = false;

        mark_by_context(&m);
        for (size_t i = 0, start = 0; line[i]; i++)
                if (!m.secret[i])
                        start = i + 1;
                else if (!m.secret[i + 1]) {
                        learn(s, line + start, i + 1 - start);
                        found = true;
                }
        return found;
}

/* Adds the secrets that their context gives away, and returns whether there are any. In "password: one two", the secret
 * may be the first word or both, so both are added. */
static bool add_from_text(Secrets *s, const char *text, Source source) {
        _cleanup_(free_secretp) char *copy = xstrdup(text);
        bool found = false;

        for (char *rest = copy, *line; (line = strsep(&rest, "\n"));)
                if (add_from_line(s, line, source, /* first_words= */ true)) {
                        add_from_line(s, line, source, /* first_words= */ false);
                        found = true;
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

/* Returns the line as a string, in which each NUL has become a space. */
static char *copy_line(const char *line, size_t size) {
        char *text = xcalloc(size + 1, 1);

        for (size_t i = 0; i < size; i++)
                text[i] = (char) (line[i] ?: ' ');
        return text;
}

char *secrets_mask(Secrets *s, const char *line, size_t size) {
        _cleanup_(free_secretp) char *text = copy_line(line, size);
        _cleanup_free_ char *masked = xcalloc(size + 1, strlen(SECRET_MASK));
        _cleanup_(marks_done) Marks m = { .line = text, .source = SOURCE_OUTPUT };
        char *out = masked;
        bool *secret;

        if (s->secret_parts > 0) {
                s->secret_parts--;
                return xstrdup(SECRET_MASK);
        }

        mark_by_context(&m);
        secret = m.secret;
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

/* Returns the offset nearest to `at` at which the line can be divided, preferably an earlier one. Returns the size of
 * the line if a secret and its context take all of it. */
static size_t find_unjoined(const bool joined[static SECRET_LINE_SIZE], size_t at) {
        for (size_t i = at; i > 0; i--)
                if (!joined[i])
                        return i;

        while (at < SECRET_LINE_SIZE && joined[at])
                at++;
        return at;
}

size_t secrets_find_break(Secrets *s, const char line[static SECRET_LINE_SIZE]) {
        const size_t latest = SECRET_LINE_SIZE - 2 * PASSWORD_SIZE_MAX;
        _cleanup_(free_secretp) char *text = copy_line(line, SECRET_LINE_SIZE);
        _cleanup_(marks_done) Marks m = { .line = text, .source = SOURCE_OUTPUT };
        size_t at = latest;

        mark_by_context(&m);
        for (size_t i = 0; i <= latest; i++) {
                size_t end = find_password_end(s, line, SECRET_LINE_SIZE, i);

                if (end > 0)
                        memset(m.joined + i + 1, true, end - i - 1);
                if (i > 0 && starts_with(text + i, "-----BEGIN"))
                        at = i;
        }

        at = find_unjoined(m.joined, at);
        if (at < SECRET_LINE_SIZE && s->secret_parts == 0)
                return at;

        /* The secret continues beyond the buffer. The last byte is kept back, so that another part follows this one. */
        s->secret_parts = 2;
        return SECRET_LINE_SIZE - 1;
}
