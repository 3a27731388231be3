/* SPDX-License-Identifier: LGPL-2.1-or-later */

/* One table of keys; inih splits the lines. Its handler gets no line numbers (they are a build option of the
 * library), so the reader below counts them. It also gives the lines systemd's syntax: inih would append an indented
 * line to the key above, ignore a backslash at a line's end, and cut a line in two that is longer than its buffer. */

#include "config.h"

#include <fcntl.h>
#include <ini.h>
#include <inttypes.h>
#include <stddef.h>

#include "config-lists.h"
#include "fs.h"
#include "config-values.h"
#include "string-util.h"

#define DROPINS_MAX 256U
#define FILE_SIZE_MAX (64U * 1024U)
#define PROBLEMS_MAX 20U /* errors that are reported, and as many warnings */
#define NO_ASSIGNMENT "the line is neither a [section] nor a Key=value"

typedef enum KeyType {
        KEY_STRING,
        KEY_PATH,
        KEY_PATHS,
        KEY_RESTART, /* the last whose field is a string */
        KEY_LIST,    /* each line adds an item */
        KEY_UNSIGNED,
        KEY_UINT64,
        KEY_SECONDS,          /* a time span, kept in microseconds */
        KEY_UNSIGNED_SECONDS, /* a time span, kept in seconds */
        KEY_BOOLEAN
} KeyType;

typedef struct Key {
        const char *section, *name;
        KeyType type;
        size_t offset;
        const char *initial; /* its default, as a file would have it; NULL: none */
        uint64_t min, max;   /* of numbers, in the unit of the file */
        int (*add)(char ***list, const char *value, const char **ret_wrong); /* of a list */
} Key;

#define SECONDS_MAX (366U * 86400U)

static const Key keys[] = {
        { "ssh", "User", KEY_STRING, offsetof(Config, ssh_user), "root" },
        { "ssh", "IdentityFile", KEY_PATH, offsetof(Config, ssh_identity_file), NULL },
        { "ssh", "KnownHostsFile", KEY_PATH, offsetof(Config, ssh_known_hosts_file), CONFIG_KNOWN_HOSTS_FILE },
        { "ssh", "HostName", KEY_LIST, offsetof(Config, ssh_host_names), .add = host_names_add },
        { "ssh", "HostPort", KEY_LIST, offsetof(Config, ssh_host_ports), .add = host_ports_add },
        { "ssh", "Port", KEY_UNSIGNED, offsetof(Config, ssh_port), "22", 1, 65535 },
        { "ssh", "ConnectTimeoutSec", KEY_UNSIGNED_SECONDS, offsetof(Config, ssh_connect_timeout_sec), "10", 1, 3600 },
        { "etcd", "CAFile", KEY_PATH, offsetof(Config, etcd_ca_file), NULL },
        { "etcd", "CertFile", KEY_PATH, offsetof(Config, etcd_cert_file), NULL },
        { "etcd", "KeyFile", KEY_PATH, offsetof(Config, etcd_key_file), NULL },
        { "etcd", "DataDirectory", KEY_PATH, offsetof(Config, data_directory), NULL },
        { "job", "Restart", KEY_RESTART, offsetof(Config, restart), "needed" },
        { "job", "SyncMargin", KEY_UINT64, offsetof(Config, sync_margin), "1000", 0, 1000000000 },
        { "job", "SyncTimeoutSec", KEY_SECONDS, offsetof(Config, sync_timeout_usec), "1800", 1, SECONDS_MAX },
        { "job", "StepTimeoutSec", KEY_SECONDS, offsetof(Config, step_timeout_usec), "120", 1, SECONDS_MAX },
        { "job", "WaitTimeoutSec", KEY_SECONDS, offsetof(Config, wait_timeout_usec), "86400", 1, SECONDS_MAX },
        { "job", "MoveDataAside", KEY_BOOLEAN, offsetof(Config, move_data_aside), "no" },
        { "job", "RequireOdd", KEY_BOOLEAN, offsetof(Config, require_odd), "no" },
        { "job", "EarlyElection", KEY_BOOLEAN, offsetof(Config, early_election), "no" },
        { "job", "KeepJobs", KEY_UNSIGNED, offsetof(Config, keep_jobs), "20", 1, 10000 },
        { "job", "KeepDays", KEY_UNSIGNED, offsetof(Config, keep_days), "90", 1, 36500 },
        { "job", "KeepBackups", KEY_UNSIGNED, offsetof(Config, keep_backups), "7", 1, 10000 },
        { "backup", "Directory", KEY_PATH, offsetof(Config, backup_directory), NULL },
        { "backup", "Copies", KEY_UNSIGNED, offsetof(Config, backup_copies), "2", 0, 16 },
        { "backup", "KeepWeeks", KEY_UNSIGNED, offsetof(Config, backup_keep_weeks), "4", 0, 1000 },
        { "recover", "BudgetSec", KEY_SECONDS, offsetof(Config, recover_budget_usec), "300", 1, 86400 },
        { "recover", "RetryBudgetSec", KEY_SECONDS, offsetof(Config, retry_budget_usec), "30", 1, 86400 },
        { "scripts", "CopyPaths", KEY_PATHS, offsetof(Config, script_copy_paths), NULL },
        { "scripts", "WritePaths", KEY_PATHS, offsetof(Config, script_write_paths), NULL },
        { "scripts", "WritableByOthers", KEY_BOOLEAN, offsetof(Config, scripts_writable_by_others), "no" },
        { "scripts", "LoginEnvironment", KEY_BOOLEAN, offsetof(Config, script_login_environment), "yes" },
        { "scripts", "Environment", KEY_LIST, offsetof(Config, script_environment), .add = assignments_add },
        { "scripts", "Answer", KEY_LIST, offsetof(Config, script_answers), .add = answers_add },
        { "install", "Directory", KEY_PATH, offsetof(Config, install_directory), NULL },
        { "install", "TimeoutSec", KEY_SECONDS, offsetof(Config, install_timeout_usec), "10800", 1, SECONDS_MAX },
        { "install", "RepeatAfterOutage", KEY_BOOLEAN, offsetof(Config, install_repeats), "yes" },
        { "metrics", "TextfileDirectory", KEY_PATH, offsetof(Config, textfile_directory), CONFIG_TEXTFILE_DIRECTORY },
};

/* One file being read. */
typedef struct Reader {
        char *rest; /* the lines that have not been read */
        const char *path;
        unsigned line;
        Config *config;
        char **errors, **warnings;
        const char *dropin, *text; /* of config_load_with(), or NULL */
} Reader;

static void note_problem(Reader *r, char ***list, const char *what, const char *detail) {
        size_t n = strv_length(*list);

        if (n > PROBLEMS_MAX)
                return;
        if (n == PROBLEMS_MAX)
                strv_appendf(list, "%s:%u: further problems from this line on are not listed", r->path, r->line);
        else
                strv_appendf(list, "%s:%u: %s%s", r->path, r->line, what, detail);
        text_make_valid((*list)[n]);
}

static void set_string(char **field, const char *value) {
        free(*field);
        *field = *value != '\0' ? xstrdup(value) : NULL; /* an empty value resets the setting */
}

/* The paths are kept with spaces between them, even if the file has tabs. */
static int set_paths(char **field, const char *value) {
        for (const char *p = value + strspn(value, " \t"); *p; p += strcspn(p, " \t"), p += strspn(p, " \t"))
                if (*p != '/')
                        return -EINVAL;

        set_string(field, value);

        for (char *p = *field; p && (p = strchr(p, '\t'));)
                *p = ' ';
        return 0;
}

/* 0, or -EINVAL with what is wrong in *ret_wrong. */
static int set_key(Config *c, const Key *key, const char *value, const char **ret_wrong) {
        void *field = (char *) c + key->offset;
        uint64_t n = 0;
        int b;

        switch (key->type) {
        case KEY_STRING:
                *ret_wrong = "must be a name of letters, digits, '_', '-' and '.', and not begin with '-'";
                if (*value == '-' ||
                    strspn(value, "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789_-.") != strlen(value))
                        return -EINVAL;
                set_string(field, value);
                return 0;
        case KEY_PATH:
                *ret_wrong = "must be an absolute path";
                if (*value != '\0' && *value != '/')
                        return -EINVAL;

                set_string(field, value);
                return 0;
        case KEY_PATHS:
                *ret_wrong = "must be absolute paths, separated by spaces";
                return set_paths(field, value);
        case KEY_RESTART:
                *ret_wrong = "must be \"needed\" or \"always\"";
                if (!(streq(value, "needed") || streq(value, "always")))
                        return -EINVAL;

                set_string(field, value);
                return 0;
        case KEY_LIST:
                if (*value != '\0')
                        return key->add(field, value, ret_wrong);
                strv_free(TAKE_PTR(*(char ***) field));
                return 0;
        case KEY_BOOLEAN:
                *ret_wrong = "must be yes or no";
                b = boolean_from_string(value);
                if (b < 0)
                        return b;
                *(bool *) field = b;
                return 0;
        case KEY_UNSIGNED:
        case KEY_UINT64:
                *ret_wrong = "must be an integer in the range given in dhetcd.conf(5)";
                if (number_from_string(value, key->min, key->max, &n) < 0)
                        return -EINVAL;
                if (key->type == KEY_UNSIGNED)
                        *(unsigned *) field = (unsigned) n;
                else
                        *(uint64_t *) field = n;
                return 0;
        case KEY_SECONDS:
        case KEY_UNSIGNED_SECONDS:
                *ret_wrong = "must be a time span, such as 90 or 5min, in the range given in dhetcd.conf(5)";
                if (seconds_from_string(value, key->min, key->max, &n) < 0)
                        return -EINVAL;
                if (key->type == KEY_UNSIGNED_SECONDS)
                        *(unsigned *) field = (unsigned) n;
                else
                        *(uint64_t *) field = n * USEC_PER_SEC;
                return 0;
        }
        return -EINVAL;
}

/* The value as a file would have it. Caller frees. */
static char *value_of(const Config *c, const Key *key) {
        const void *field = (const char *) c + key->offset;

        switch (key->type) {
        case KEY_STRING:
        case KEY_PATH:
        case KEY_PATHS:
        case KEY_RESTART:
                return xstrdup(*(char *const *) field ?: "");
        case KEY_LIST:
                return strv_join(*(char **const *) field, "\n");
        case KEY_BOOLEAN:
                return xstrdup(*(const bool *) field ? "yes" : "no");
        case KEY_UNSIGNED:
        case KEY_UNSIGNED_SECONDS:
                return format("%u", *(const unsigned *) field);
        case KEY_UINT64:
                return format("%" PRIu64, *(const uint64_t *) field);
        case KEY_SECONDS:
                break;
        }
        return format("%" PRIu64, *(const uint64_t *) field / USEC_PER_SEC);
}

static void note_source(const Reader *r, size_t key, bool set) {
        char *source = NULL;

        if (set)
                source = text_make_valid(format("%s:%u", r->path, r->line));
        free(r->config->sources[key]);
        r->config->sources[key] = source;
}

static bool has_all_words(const char *text, const char *words) {
        for (const char *p = words + strspn(words, " "); *p; p += strcspn(p, " "), p += strspn(p, " ")) {
                _cleanup_free_ char *word = format(" %.*s ", (int) strcspn(p, " "), p), *all = format(" %s ", text);

                if (!strstr(all, word))
                        return false;
        }
        return true;
}

/* A drop-in is there to replace values, and so is an empty assignment. But a second line in the same file is probably
 * a mistake, and so are more paths anywhere: systemd would add those to the earlier ones. */
static bool drops_value(const Reader *r, size_t key, const char *before, const char *after) {
        const char *source = r->config->sources[key];

        if (!source || keys[key].type == KEY_LIST || *after == '\0')
                return false;
        if (keys[key].type == KEY_PATHS)
                return !has_all_words(after, before);
        return !streq(before, after) && strncmp(source, r->path, strlen(r->path)) == 0 &&
               source[strlen(r->path)] == ':';
}

/* Returns as set_key() does. */
static int assign_key(Reader *r, size_t key, const char *value, const char **ret_wrong) {
        _cleanup_free_ char *before = value_of(r->config, keys + key), *after = NULL;
        int k;

        k = set_key(r->config, keys + key, value, ret_wrong);
        if (k < 0)
                return k;

        after = value_of(r->config, keys + key);

        if (drops_value(r, key, before, after)) {
                _cleanup_free_ char *what = format("%s= is repeated, and drops the value of ", keys[key].name);

                note_problem(r, &r->warnings, what, r->config->sources[key]);
        }
        note_source(r, key, *value != '\0');
        return 0;
}

static int on_key(void *userdata, const char *section, const char *name, const char *value) {
        Reader *r = userdata;
        const char *wrong = NULL;
        int k;

        if (strcasecmp(section, "settle") == 0) /* its name in 0.1.0 */
                section = "recover";
        for (size_t i = 0; i < ELEMENTSOF(keys); i++) {
                if (strcasecmp(keys[i].section, section) != 0 || strcasecmp(keys[i].name, name) != 0)
                        continue;
                if (!text_is_utf8(value)) {
                        note_problem(r, &r->errors, keys[i].name, "= has a value that is not UTF-8");
                        return 1;
                }
                k = assign_key(r, i, value, &wrong);
                if (k < 0 && keys[i].type == KEY_LIST) { /* the value may be secret */
                        _cleanup_free_ char *what = format("%s= ", name);

                        note_problem(r, &r->errors, what, wrong);
                } else if (k < 0) {
                        _cleanup_free_ char *what = format("%s= %s, not ", name, wrong);
                        _cleanup_free_ char *quoted = format("\"%s\"", value);

                        note_problem(r, &r->errors, what, quoted);
                }
                return 1;
        }

        _cleanup_free_ char *full = format("[%s] %s", section, name);
        note_problem(r, &r->warnings, "unknown setting, ignored: ", full);
        return 1;
}

/* A comment begins with "#" or ";" after a space or tab. inih knows only the latter. */
static void strip_comment(char *line) {
        for (char *p = line; *p; p++)
                if ((*p == ' ' || *p == '\t') && (p[1] == '#' || p[1] == ';')) {
                        *p = '\0';
                        return;
                }
}

/* Cuts the next line off the text, and returns it without its indentation and its comment. */
static char *take_physical_line(Reader *r) {
        size_t n = strcspn(r->rest, "\r\n");
        char *line = r->rest;

        r->rest += n + starts_with(line + n, "\r\n") + (line[n] != '\0');
        r->line++;

        line[n] = '\0';
        line += bom_size(line);
        line += strspn(line, " \t");
        strip_comment(line);
        return line;
}

/* Joins a line that ends with a backslash to the next one that is no comment. Caller frees. */
static char *take_logical_line(Reader *r) {
        MemStream stream;
        FILE *f = memstream_open(&stream);

        for (bool continues = true; continues && *r->rest;) {
                char *line = take_physical_line(r);

                if (*line == '#' || *line == ';')
                        continue;

                continues = *line && line[strlen(line) - 1] == '\\';
                if (continues)
                        line[strlen(line) - 1] = ' ';
                fputs(line, f);
        }
        return memstream_finish(&stream);
}

static char *read_config_line(char *buffer, int size, void *stream) {
        _cleanup_free_ char *line = NULL;
        Reader *r = stream;

        if (*r->rest == '\0')
                return NULL;

        line = take_logical_line(r);
        strcpy(buffer, "\n");

        /* inih would report only the first malformed line, and miscount after lines that were joined or skipped. */
        if (strlen(line) + 2 > (size_t) size)
                note_problem(r, &r->errors, "the line is too long", "");
        else if (*line != '\0' && !strpbrk(line, *line == '[' ? "]" : "=:"))
                note_problem(r, &r->errors, NO_ASSIGNMENT, "");
        else
                (void) snprintf(buffer, (size_t) size, "%s\n", line);
        return buffer;
}

/* As for systemd, a link to /dev/null disables a file. */
static bool is_masked(const char *path) {
        _cleanup_free_ char *target = realpath(path, NULL);

        return streq(target, "/dev/null");
}

/* `text`, unless it is NULL, is read in place of the file. */
static int read_one(Reader *r, const char *path, const char *text) {
        _cleanup_free_ char *content = copy_or_null(text);
        size_t size = strlen(text ?: "");
        int k;

        if (!text) {
                k = read_file(path, FILE_SIZE_MAX, /* follow= */ true, &content, &size);
                if (k < 0)
                        return k == -ENOENT || is_masked(path) ? 0 : k;
        }

        r->rest = content;
        r->path = path;
        r->line = 0;
        if (strlen(content) != size) {
                r->line = 1;
                note_problem(r, &r->errors, "the file has NUL bytes; if it is UTF-16, save it as UTF-8", "");
                return 0;
        }

        k = ini_parse_stream(read_config_line, r, on_key, r);
        if (k < 0)
                out_of_memory();
        if (k > 0) { /* no handler returned 0, so it is a line inih could not split */
                r->line = (unsigned) k;
                note_problem(r, &r->errors, NO_ASSIGNMENT, "");
        }
        return 0;
}

static void set_defaults(Config *c) {
        const char *wrong;

        for (size_t i = 0; i < ELEMENTSOF(keys); i++)
                if (keys[i].initial)
                        (void) set_key(c, keys + i, keys[i].initial, &wrong);
}

/* What may not stay empty goes back to its default; the identity's default counts only where the file is. */
static void fill_defaults(Config *c) {
        static const char *const identities[] = { CONFIG_IDENTITY_FILE("ed25519"), CONFIG_IDENTITY_FILE("ecdsa"),
                                                  CONFIG_IDENTITY_FILE("rsa") };

        if (!c->ssh_user)
                c->ssh_user = xstrdup("root");
        if (!c->ssh_known_hosts_file)
                c->ssh_known_hosts_file = xstrdup(CONFIG_KNOWN_HOSTS_FILE);
        for (size_t i = 0; i < ELEMENTSOF(identities) && !c->ssh_identity_file; i++)
                if (path_exists(identities[i]) > 0)
                        c->ssh_identity_file = xstrdup(identities[i]);
}

static int read_config_files(Reader *r, const char *dir, Error **reterr) {
        _cleanup_free_ char *main_file = format("%s/%s", dir, CONFIG_FILE);
        _cleanup_free_ char *dropins = format("%s/%s", dir, CONFIG_DROPIN_DIR);
        _cleanup_strv_ char **names = NULL;
        _cleanup_close_ int fd = -EBADF;
        int k;

        k = read_one(r, main_file, NULL);
        if (k < 0)
                return fail_to_read(reterr, k, main_file, FILE_SIZE_MAX);
        fd = open(dropins, O_RDONLY | O_DIRECTORY | O_CLOEXEC);
        k = fd >= 0 ? list_directory(fd, DROPINS_MAX + 1, &names) : errno == ENOENT ? 0 : -errno;
        if (k < 0)
                return fail(reterr, k, "%s cannot be read: %s", dropins, strerror(-k));
        if (strv_length(names) > DROPINS_MAX)
                return fail(reterr, -E2BIG, "%s has more than %u files", dropins, DROPINS_MAX);
        if (r->dropin)
                strv_append_once(&names, r->dropin);

        strv_sort(names);
        STRV_FOREACH (name, names) {
                _cleanup_free_ char *path = format("%s/%s", dropins, *name);
                const char *dot = strrchr(*name, '.'), *text = streq(*name, r->dropin) ? r->text : NULL;

                if (**name == '.' || !streq(dot, ".conf"))
                        continue;
                k = read_one(r, path, text);
                if (k < 0)
                        return fail_to_read(reterr, k, path, FILE_SIZE_MAX);
        }
        return 0;
}

static int load(const char *dir, const char *dropin, const char *text, Config **ret, char ***ret_warnings,
                Error **reterr) {
        _cleanup_(config_freep) Config *c = xcalloc(1, sizeof(Config));
        _cleanup_strv_ char **errors = NULL, **warnings = NULL;
        _cleanup_free_ char *joined = NULL;
        Reader reader = { .config = c, .dropin = dropin, .text = text };
        int r;

        set_defaults(c);
        c->sources = xcalloc(ELEMENTSOF(keys), sizeof(char *));

        r = read_config_files(&reader, dir ?: CONFIG_DIR, reterr);
        errors = reader.errors;
        warnings = reader.warnings;
        if (r < 0)
                return r;
        if (errors) {
                joined = strv_join(errors, "; ");
                return fail(reterr, -EINVAL, "%s", joined);
        }
        fill_defaults(c);

        if (ret_warnings)
                *ret_warnings = TAKE_PTR(warnings);
        *ret = TAKE_PTR(c);
        return 0;
}

int config_load(const char *dir, Config **ret, char ***ret_warnings, Error **reterr) {
        return load(dir, NULL, NULL, ret, ret_warnings, reterr);
}

int config_load_with(const char *dir, const char *dropin, const char *text, Config **ret, Error **reterr) {
        return load(dir, dropin, text, ret, NULL, reterr);
}

Config *config_load_lenient(const char *dir) {
        _cleanup_(config_freep) Config *c = xcalloc(1, sizeof(Config));
        Reader reader = { .config = c };

        set_defaults(c);
        c->sources = xcalloc(ELEMENTSOF(keys), sizeof(char *));

        (void) read_config_files(&reader, dir ?: CONFIG_DIR, NULL);
        strv_free(reader.errors);
        strv_free(reader.warnings);
        fill_defaults(c);
        return TAKE_PTR(c);
}

Config *config_free(Config *c) {
        if (!c)
                return NULL;
        for (size_t i = 0; i < ELEMENTSOF(keys); i++) {
                if (keys[i].type <= KEY_RESTART)
                        free(*(char **) ((char *) c + keys[i].offset));
                if (keys[i].type == KEY_LIST)
                        strv_free(*(char ***) ((char *) c + keys[i].offset));
                if (c->sources)
                        free(c->sources[i]);
        }
        free(c->sources);
        free(c);
        return NULL;
}

int config_each(const Config *c,
                int (*callback)(void *userdata, const char *section, const char *name, const char *value,
                                const char *source),
                void *userdata) {
        for (size_t i = 0; i < ELEMENTSOF(keys); i++) {
                _cleanup_free_ char *value = value_of(c, keys + i);
                char *rest = value;

                while (rest) { /* a list has a line for each item */
                        int r = callback(userdata, keys[i].section, keys[i].name, strsep(&rest, "\n"), c->sources[i]);
                        if (r < 0)
                                return r;
                }
        }
        return 0;
}
