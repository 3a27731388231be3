/* SPDX-License-Identifier: LGPL-2.1-or-later */

#include "package-passwords.h"

#include <fcntl.h>
#include <sys/stat.h>

#include "basic/advice.h"
#include "basic/string-util.h"
#include "package-check.h"

#define PASSWORD_SIZE_MAX 4096U

/* Reads the password of a user: 1, or 0 where there is none. `buffer` is one byte larger than any password may be.
 * Nothing on the way may be a symlink: the directory belongs to a user who is not root. */
static int read_password(int client_fd, const char *user, char buffer[static PASSWORD_SIZE_MAX + 1], size_t *ret_size,
                         Error **reterr) {
        _cleanup_close_ int dir_fd = -EBADF, fd = -EBADF;
        struct stat st;
        ssize_t n;

        dir_fd = openat(client_fd, user, O_RDONLY | O_DIRECTORY | O_NOFOLLOW | O_CLOEXEC);
        if (dir_fd >= 0)
                fd = openat(dir_fd, "password", O_RDONLY | O_NOFOLLOW | O_NONBLOCK | O_NOCTTY | O_CLOEXEC);
        if (fd < 0)
                return errno == ENOENT
                               ? 0
                               : fail(reterr, -errno,
                                      "the password of '%s' cannot be read (a symbolic link is not followed): %s", user,
                                      strerror(errno));

        if (fstat(fd, &st) < 0)
                return -errno;
        if (!S_ISREG(st.st_mode))
                return fail(reterr, -EBADFD, "the password of '%s' is not a regular file", user);
        do
                n = read(fd, buffer, PASSWORD_SIZE_MAX + 1);
        while (n < 0 && errno == EINTR);
        if (n < 0)
                return fail(reterr, -errno, "the password of '%s' cannot be read: %s", user, strerror(errno));
        if (n == 0 || n > (ssize_t) PASSWORD_SIZE_MAX)
                return fail(reterr, n == 0 ? -ENODATA : -EFBIG, "the password of '%s' is empty or larger than %u bytes",
                            user, PASSWORD_SIZE_MAX, advise_text("Correct that file"));

        *ret_size = (size_t) n;
        return 1;
}

/* 1 when the entry is the password of a user, and another one from now on. */
static int merge_password(PackageEntry *e, int client_fd, Error **reterr) {
        char password[PASSWORD_SIZE_MAX + 1];
        _cleanup_free_ char *user = NULL;
        const char *name, *slash;
        size_t size = 0;
        int r;

        if (strncmp(e->path, PACKAGE_CLIENT_PREFIX, strlen(PACKAGE_CLIENT_PREFIX)) != 0)
                return 0;
        name = e->path + strlen(PACKAGE_CLIENT_PREFIX);
        slash = strchr(name, '/');
        if (!streq(slash, "/password"))
                return 0;
        if (!package_entry_is_file(e))
                return fail(reterr, -EBADMSG, "entry '%s' is not a regular file", e->path);
        user = xstrndup(name, (size_t) (slash - name));

        r = read_password(client_fd, user, password, &size, reterr);
        if (r > 0 && size == e->size && memcmp(password, e->data, size) == 0)
                r = 0;
        if (r > 0)
                package_entry_set_data(e, password, size);
        explicit_bzero(password, sizeof(password));
        return r;
}

int package_keep_passwords(PackageArchive *p, const char *client_dir, Error **reterr) {
        _cleanup_close_ int client_fd = open(client_dir, O_RDONLY | O_DIRECTORY | O_CLOEXEC);
        int changed = 0;

        if (client_fd < 0)
                return fail(reterr, -errno, "%s cannot be opened: %s", client_dir, strerror(errno));
        for (size_t i = 0; i < p->n; i++) {
                int r = merge_password(&p->entries[i], client_fd, reterr);

                if (r < 0)
                        return fail_prefix(reterr, r, "%s", client_dir);
                changed |= r;
        }

        return changed;
}
