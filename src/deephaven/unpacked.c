/* SPDX-License-Identifier: LGPL-2.1-or-later */

#include "unpacked.h"

#include <fcntl.h>
#include <string.h>
#include <sys/stat.h>
#include <sys/xattr.h>

#include "basic/digest.h"
#include "basic/string-util.h"
#include "package-archive.h"
#include "package-check.h"

#define LIST_MAX 20U /* more would say no more */

static void add_problem(char ***list, const char *path, const char *what) {
        if (strv_length(*list) < LIST_MAX)
                strv_appendf(list, "%s %s", path, what);
}

/* ---- the clients ---- */

typedef struct Clients {
        const char *dir;
        int fd; /* of dir */
        unsigned packed, unpacked;
        char ***list;
} Clients;

static bool is_password(const char *name) {
        return streq(strchr(name, '/'), "/password");
}

/* What is wrong, or NULL. The packager may adapt, rename or leave out the other files: the gate tries the result. */
static const char *difference(const Clients *c, const char *name, const PackageEntry *e) {
        _cleanup_close_ int fd = openat(c->fd, name, O_RDONLY | O_CLOEXEC | O_NONBLOCK | O_NOCTTY);
        char wanted[DIGEST_HEX_SIZE], found[DIGEST_HEX_SIZE];
        struct stat st;

        if (fd < 0 && errno == ENOENT && !is_password(name))
                return NULL;
        if (fd < 0)
                return errno == ENOENT ? "does not exist" : "cannot be read";
        if (fstat(fd, &st) < 0 || !S_ISREG(st.st_mode))
                return "is not a regular file";
        if (!is_password(name))
                return st.st_size == 0 && e->size > 0 ? "is empty" : NULL;
        if ((size_t) st.st_size != e->size)
                return "differs from the file in the package";
        digest_bytes(e->data, e->size, wanted);
        if (digest_fd(fd, e->size, found) < 0 || !streq(wanted, found))
                return "differs from the file in the package";
        return NULL;
}

/* USER/FILE, or NULL where the entry is not one that counts. */
static const char *client_file(const PackageEntry *e) {
        const char *name = e->path + strlen(PACKAGE_CLIENT_PREFIX), *slash;

        if (!package_entry_is_file(e) || strncmp(e->path, PACKAGE_CLIENT_PREFIX, strlen(PACKAGE_CLIENT_PREFIX)) != 0)
                return NULL;
        slash = strchr(name, '/');
        if (!slash || strrchr(name, '/')[1] == '.')
                return NULL;
        return strncmp(name, "root/", 5) != 0 || streq(slash + 1, "password") ? name : NULL;
}

static void check_client(Clients *c, const PackageEntry *e) {
        const char *name = client_file(e), *what;
        _cleanup_free_ char *user = NULL, *path = NULL;
        struct stat st;

        if (!name)
                return;
        c->packed++;
        user = xstrndup(name, strcspn(name, "/"));
        path = format("%s/%s", c->dir, name);
        if (fstatat(c->fd, user, &st, AT_SYMLINK_NOFOLLOW) < 0 && errno == ENOENT)
                return;
        c->unpacked++;
        what = difference(c, name, e);
        if (what)
                add_problem(c->list, path, what);
}

int unpacked_check_clients(const char *package, const char *client_dir, char ***list, Error **reterr) {
        _cleanup_(package_archive_freep) PackageArchive *p = NULL;
        Clients c = { .dir = client_dir, .list = list };
        _cleanup_close_ int fd = -EBADF;
        int r;

        r = package_archive_read_file(package, &p, reterr);
        if (r < 0)
                return r;
        c.fd = fd = open(client_dir, O_RDONLY | O_DIRECTORY | O_CLOEXEC);
        if (fd < 0) {
                add_problem(list, client_dir, errno == ENOENT ? "does not exist" : "cannot be read");
                return 0;
        }
        for (size_t i = 0; i < p->n; i++)
                check_client(&c, p->entries + i);
        if (c.packed > 0 && c.unpacked == 0)
                add_problem(list, client_dir, "contains none of the package's clients");
        return 0;
}

/* ---- what etcd reads ---- */

/* `bit`: of others, S_IROTH or S_IXOTH. An ACL may say anything. */
static bool may(const char *path, const struct stat *st, uid_t uid, mode_t bit) {
        if (uid == 0 || getxattr(path, "system.posix_acl_access", NULL, 0) > 0)
                return true;
        if (st->st_uid == uid)
                return st->st_mode & (bit << 6);
        return st->st_mode & bit || (st->st_gid != 0 && st->st_mode & (bit << 3));
}

static bool check_access(const char *path, uid_t uid, mode_t bit, char ***list) {
        struct stat st;

        if (stat(path, &st) < 0) {
                add_problem(list, path, errno == ENOENT ? "does not exist" : "cannot be examined");
                return false;
        }
        if (may(path, &st, uid, bit))
                return true;

        add_problem(list, path, "cannot be read by etcd: its owner or mode is wrong");
        return false;
}

/* The directories on the way first; one sentence is enough. */
void unpacked_check_readable(const char *path, const char *top, uid_t uid, char ***list) {
        size_t n = strlen(top);

        if (strncmp(path, top, n) != 0 || path[n] != '/')
                return;
        for (const char *slash = path + n; slash; slash = strchr(slash + 1, '/')) {
                _cleanup_free_ char *dir = xstrndup(path, (size_t) (slash - path));

                if (!check_access(dir, uid, S_IXOTH, list))
                        return;
        }
        check_access(path, uid, S_IROTH, list);
}
