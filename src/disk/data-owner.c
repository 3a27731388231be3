/* SPDX-License-Identifier: LGPL-2.1-or-later */

#include "data-owner.h"

#include <fcntl.h>

#include "basic/fs.h"
#include "basic/string-util.h"
#include "basic/untrusted-path.h"

#define DEPTH_MAX 16U

typedef struct Walk {
        DataOwnerEach each;
        void *userdata;
        dev_t device;
        unsigned entries;
} Walk;

static int visit(Walk *w, int at, const char *name, const char *path, unsigned depth);

static int visit_entries(Walk *w, int fd, const char *path, unsigned depth) {
        _cleanup_strv_ char **names = NULL;
        int r = list_directory(fd, DATA_OWNER_ENTRIES_MAX + 1, &names);

        STRV_FOREACH (name, names) {
                _cleanup_free_ char *below = format("%s%s%s", path, *path ? "/" : "", *name);

                if (depth == 0 && streq(*name, "lost+found")) /* the file system's own */
                        continue;
                r = visit(w, fd, *name, below, depth + 1);
                if (r < 0)
                        break;
        }
        return r;
}

/* Entries that vanish during the walk, as etcd's temporary files do, are skipped. */
static int visit(Walk *w, int at, const char *name, const char *path, unsigned depth) {
        _cleanup_close_ int fd = openat(at, name, O_PATH | O_NOFOLLOW | O_CLOEXEC);
        struct stat st;
        int r;

        if (fd < 0 || fstat(fd, &st) < 0)
                return errno == ENOENT ? 0 : -errno;
        if (depth > DEPTH_MAX || ++w->entries > DATA_OWNER_ENTRIES_MAX)
                return -E2BIG;
        if (depth == 0)
                w->device = st.st_dev;
        if (st.st_dev != w->device)
                return 0;
        r = w->each(fd, path, &st, w->userdata);
        return r < 0 || !S_ISDIR(st.st_mode) ? r : visit_entries(w, fd, path, depth);
}

int data_owner_each(const char *path, DataOwnerEach each, void *userdata, Error **reterr) {
        Walk w = { .each = each, .userdata = userdata };
        _cleanup_close_ int fd = untrusted_path_open(path);
        int r = fd == -ENOENT ? 0 : fd < 0 ? fd : visit(&w, fd, ".", "", 0);

        return r < 0 ? fail(reterr, r, "%s cannot be searched: %s", path, strerror(-r)) : 0;
}
