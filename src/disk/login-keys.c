/* SPDX-License-Identifier: LGPL-2.1-or-later */

#include "login-keys.h"

#include <assert.h>
#include <fcntl.h>
#include <inttypes.h>
#include <libgen.h>
#include <pwd.h>
#include <sys/file.h>
#include <sys/stat.h>

#include "basic/advice.h"
#include "basic/error.h"
#include "basic/fs.h"
#include "basic/untrusted-path.h"

#define OPTIONS "restrict,command=\"systemd-stdio-bridge\",from=\""
#define MARK "dhetcd-setup:"
#define NEW_AFTER "new-after:"
#define FILE_NAME "authorized_keys"
#define FILE_SIZE_MAX (1024U * 1024U)
#define KEYS_MAX 256U
#define LOCK_TRIES 100U
#define LOCK_PAUSE_USEC 50000U
#define BLANKS " \t\r"
#define ALPHANUMERIC "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789"

/* ---- the text ---- */

void login_keys_done(LoginKeys *keys) {
        pool_free(keys->pool);
        *keys = (LoginKeys){};
}

static const char *after(const char *word, const char *prefix) {
        return word && strncmp(word, prefix, strlen(prefix)) == 0 ? word + strlen(prefix) : NULL;
}

/* A line counts by its comment alone, so that one whose options were edited can still be revoked. Returns whether the
 * line is one of setup. */
static bool parse_line(const char *start, const char *end, Pool **pool, LoginKey *ret) {
        const char *first = NULL, *type = NULL, *blob = NULL, *address = NULL, *from, *number;
        char *line, *word, *rest = NULL;

        if (!memmem(start, (size_t) (end - start), MARK, strlen(MARK)))
                return false;

        line = pool_take(pool, xstrndup(start, (size_t) (end - start)));

        for (word = strtok_r(line, BLANKS, &rest); word; word = strtok_r(NULL, BLANKS, &rest)) {
                address = after(word, MARK);
                if (address)
                        break;
                first = first ?: word;
                type = blob;
                blob = word;
        }
        if (!address || !type || *first == '#' || address_check(address) < 0)
                return false;

        from = after(first, OPTIONS) ?: "";
        number = after(strtok_r(NULL, BLANKS, &rest), NEW_AFTER);
        *ret = (LoginKey){
                .address = address,
                .key = pool_format(pool, "%s %s", type, blob),
                .from = pool_take(pool, xstrndup(from, strcspn(from, "\""))),
                .new_after = number ? strtoll(number, NULL, 10) : -1,
        };
        return true;
}

static const char *next_line(const char *end) {
        return *end ? end + 1 : end;
}

int login_keys_parse(const char *text, LoginKeys *ret) {
        assert(text);

        ret->items = pool_calloc(&ret->pool, KEYS_MAX, sizeof(LoginKey));

        for (const char *line = text, *end; *line; line = next_line(end)) {
                LoginKey key;

                end = strchrnul(line, '\n');
                if (!parse_line(line, end, &ret->pool, &key))
                        continue;
                if (ret->n_items == KEYS_MAX)
                        return -E2BIG;

                ret->items[ret->n_items++] = key;
        }
        return 0;
}

const LoginKey *login_keys_find(const LoginKeys *keys, const char *address) {
        FOREACH_ITEM (key, keys, items)
                if (streq(key->address, address))
                        return key;
        return NULL;
}

/* The comment is that of the host's id_setup.pub. */
static bool has_comment_of(const char *line, const char *end, const char *address) {
        const char *comment = memmem(line, (size_t) (end - line), LOGIN_COMMENT, strlen(LOGIN_COMMENT));
        const char *rest = after(after(comment, LOGIN_COMMENT), address);

        return rest && strchr(BLANKS "\n", *rest);
}

int login_keys_find_line(const char *text, const char *address, const char *key) {
        const char *blob = key ? strrchr(key, ' ') : NULL;
        _cleanup_(pool_freep) Pool *pool = NULL;
        int number = 1;

        for (const char *line = text, *end; *line; line = next_line(end), number++) {
                LoginKey found;

                end = strchrnul(line, '\n');
                if (line[strspn(line, BLANKS)] == '#')
                        continue;
                if (blob && memmem(line, (size_t) (end - line), blob + 1, strlen(blob + 1)))
                        return number;
                if (has_comment_of(line, end, address))
                        return number;

                if (parse_line(line, end, &pool, &found) && streq(found.address, address))
                        return number;
        }
        return 0;
}

char *login_keys_find_named(const char *text, const char *hostname) {
        size_t n = strcspn(hostname, ".");

        for (const char *line = text, *end; *line && n > 0; line = next_line(end)) {
                const char *at, *start, *stop;

                end = strchrnul(line, '\n');
                at = memrchr(line, '@', (size_t) (end - line));
                if (!at || line[strspn(line, BLANKS)] == '#' || strncmp(at + 1, hostname, n) != 0 ||
                    !strchr("." BLANKS "\n", at[1 + n]))
                        continue;

                stop = at + strcspn(at, BLANKS "\n");
                for (start = at; start > line && !strchr(BLANKS, start[-1]);)
                        start--;
                if (stop + strspn(stop, BLANKS) == end)
                        return xstrndup(start, (size_t) (stop - start));
        }
        return NULL;
}

int ssh_file_check_lines(const char *path, const char *text, Error **reterr) {
        for (const char *cr = strchr(text, '\r'); cr; cr = strchr(cr + 1, '\r'))
                if (!strchr("\n", cr[strspn(cr, BLANKS)]))
                        return fail(reterr, -EBADMSG,
                                    "%s has lines that end with CR alone, which OpenSSH does not understand", path,
                                    advise_text("Save it with Unix line ends"));
        return 0;
}

bool public_key_is_valid(const char *key) {
        size_t type = strspn(key ?: "", ALPHANUMERIC "-@."), blob;

        if (type == 0 || key[type] != ' ')
                return false;

        blob = strspn(key + type + 1, ALPHANUMERIC "+/=");
        return blob > 0 && key[type + 1 + blob] == '\0';
}

static bool key_is_valid(const LoginKey *key) {
        if (!public_key_is_valid(key->key) || address_check(key->address) < 0 || !key->from || !*key->from)
                return false;
        return key->from[strspn(key->from, "0123456789abcdef.:,")] == '\0';
}

static char *append_key(const char *text, const LoginKey *key) {
        size_t n = strlen(text);
        char mark[40] = "";

        if (key->new_after >= 0)
                (void) snprintf(mark, sizeof(mark), " " NEW_AFTER "%" PRId64, key->new_after);
        return format("%s%s" OPTIONS "%s\" %s " MARK "%s%s\n", text, n > 0 && text[n - 1] != '\n' ? "\n" : "",
                      key->from, key->key, key->address, mark);
}

int login_keys_replace(const char *text, const char *address, const LoginKey *key, char **ret) {
        _cleanup_free_ char *kept = xcalloc(1, strlen(text) + 1);
        _cleanup_(pool_freep) Pool *pool = NULL;
        char *out = kept;

        if (key && !key_is_valid(key))
                return -EINVAL;

        for (const char *line = text, *end; *line; line = next_line(end)) {
                LoginKey found;

                end = strchrnul(line, '\n');
                if (!parse_line(line, end, &pool, &found) || !streq(found.address, address))
                        out = mempcpy(out, line, (size_t) (next_line(end) - line));
        }

        *ret = key ? append_key(kept, key) : TAKE_PTR(kept);
        return 0;
}

bool login_key_waits(const LoginKey *key, const History *history) {
        if (key->new_after < 0)
                return false;

        for (unsigned number = history->n; number > key->new_after; number--) {
                _cleanup_(history_entry_done) HistoryEntry entry = {};

                if (history_get(history, number, &entry) < 0 || entry_has_member(&entry, key->address))
                        return false;
        }
        return true;
}

/* ---- the file ---- */

const char *login_account(const Config *config) {
        return streq(config->ssh_user, "root") ? LOGIN_ACCOUNT : config->ssh_user;
}

void login_file_done(LoginFile *f) {
        free(f->path);
        free(f->text);
        closep(&f->dir_fd);
        *f = LOGIN_FILE_NONE;
}

static int lock_folder(int fd) {
        for (unsigned tries = 1; flock(fd, LOCK_EX | LOCK_NB) < 0; tries++) {
                if (errno != EWOULDBLOCK || tries == LOCK_TRIES)
                        return -errno;
                (void) usleep(LOCK_PAUSE_USEC);
        }
        return 0;
}

static int open_folder(LoginFile *f, const char *path, bool missing) {
        _cleanup_close_ int fd = -EBADF;

        if (missing) {
                int r = untrusted_path_make(path, 0700);
                if (r < 0)
                        return r;
        }

        fd = untrusted_path_open(path);
        if (fd < 0)
                return fd;

        f->dir_fd = openat(fd, ".", O_RDONLY | O_DIRECTORY | O_CLOEXEC);
        if (f->dir_fd < 0)
                return -errno;
        if (missing && (fchown(f->dir_fd, f->uid, f->gid) < 0 || fsync(f->dir_fd) < 0))
                return -errno;

        return lock_folder(f->dir_fd);
}

static const char *file_name(const LoginFile *f) {
        return strrchr(f->path, '/') + 1;
}

/* With a second name the file could be a secret of root's, which the account would get a copy of. */
static int read_keys(LoginFile *f) {
        _cleanup_close_ int fd = openat(f->dir_fd, file_name(f), O_RDONLY | O_NOFOLLOW | O_NONBLOCK | O_CLOEXEC);
        struct stat st;
        size_t size;
        int r;

        if (fd < 0 || fstat(fd, &st) < 0)
                return -errno;
        if (st.st_nlink > 1)
                return -EMLINK;

        r = read_open_file(fd, FILE_SIZE_MAX, &f->text, &size);
        if (r < 0)
                return r;
        return strlen(f->text) == size ? 0 : -EILSEQ;
}

int login_file_open(const char *account, bool create, LoginFile *ret, Error **reterr) {
        const struct passwd *user = getpwnam(account);
        _cleanup_free_ char *home = NULL, *folder = NULL;
        int r;

        if (!user)
                return fail(reterr, -ESRCH, "the account %s does not exist", account);

        ret->uid = user->pw_uid;
        ret->gid = user->pw_gid;
        ret->path = format("%s/.ssh/" FILE_NAME, user->pw_dir);

        r = untrusted_path_resolve(user->pw_dir, &home, reterr);
        if (r < 0)
                return r;

        folder = format("%s/.ssh", home);

        r = open_folder(ret, folder, create && path_exists(home) > 0 && path_exists(folder) == 0);
        if (r < 0 && (create || r != -ENOENT))
                return fail(reterr, r, "the directory of %s cannot be opened: %s", ret->path, strerror(-r));

        r = ret->dir_fd >= 0 ? read_keys(ret) : -ENOENT;
        if (r == -ENOENT) {
                ret->text = xstrdup("");
                return 0;
        }
        if (r < 0)
                return fail_to_read(reterr, r, ret->path, FILE_SIZE_MAX);

        return ssh_file_check_lines(ret->path, ret->text, reterr);
}

int login_file_open_path(const char *path, LoginFile *ret, Error **reterr) {
        _cleanup_free_ char *folder = NULL;
        int r;

        r = untrusted_path_resolve(path, &ret->path, reterr);
        if (r < 0)
                return r;

        folder = xstrdup(ret->path);

        r = open_folder(ret, dirname(folder), /* missing= */ false);
        if (r < 0)
                return fail(reterr, r, "the directory of %s cannot be opened: %s", ret->path, strerror(-r));

        r = read_keys(ret);
        if (r < 0)
                return fail_to_read(reterr, r, ret->path, FILE_SIZE_MAX);

        return ssh_file_check_lines(ret->path, ret->text, reterr);
}

int login_file_replace(LoginFile *f, const char *address, const LoginKey *key, Error **reterr) {
        _cleanup_free_ char *text = NULL, *path = format("/proc/self/fd/%d/./%s", f->dir_fd, file_name(f));
        int r;

        r = login_keys_replace(f->text, address, key, &text);
        if (r < 0)
                return fail(reterr, r, "the key or the addresses of %s are invalid", SHORT(address));
        if (streq(text, f->text))
                return 0;

        r = replace_file_durable(path, text, strlen(text));
        if (r == -ENOENT)
                r = write_file_durable(path, text, strlen(text), 0600, f->uid, f->gid);
        if (r < 0)
                return fail(reterr, r, "%s cannot be written: %s", f->path, strerror(-r));

        free(f->text);
        f->text = TAKE_PTR(text);
        return 1;
}
