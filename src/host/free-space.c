/* SPDX-License-Identifier: LGPL-2.1-or-later */

#include "free-space.h"

#include <sys/stat.h>
#include <sys/statvfs.h>

#include "basic/names.h"
#include "basic/string-util.h"

#define INODES_MIN 16U /* The first start of etcd creates about ten files and directories, and a snapshot more. */

/* Returns the path, or its nearest parent that exists; NULL if the file system cannot be examined. Caller frees. */
static char *examine_nearest(const char *path, struct statvfs *ret) {
        _cleanup_free_ char *at = xstrdup(path);

        while (statvfs(at, ret) < 0) {
                char *slash = strrchr(at, '/');

                if (errno != ENOENT || !slash || streq(at, "/"))
                        return NULL;
                slash[slash == at] = '\0';
        }
        return TAKE_PTR(at);
}

int64_t free_bytes(const char *path) {
        struct statvfs fs;
        _cleanup_free_ char *nearest = examine_nearest(path, &fs);

        if (!nearest)
                return -1;
        return (int64_t) fs.f_bavail * (int64_t) fs.f_frsize;
}

void free_space_add_inodes(HostFacts *facts) {
        const char *const paths[] = {
                facts->data_directory.path ?: DH_ETCD_DATA_PARENT,
                facts->config.wal_dir,
                facts->backup_directory.path,
                DHETCD_STATE_DIR,
                DH_ETCD_DIR,
                DH_SYSCONFIG_DIR,
                "/etc/systemd/system",
                "/run/systemd",
        };
        _cleanup_strv_ char **found = NULL, **devices = NULL;

        for (size_t i = 0; i < ELEMENTSOF(paths); i++) {
                _cleanup_free_ char *nearest = NULL, *device = NULL;
                struct statvfs fs;
                struct stat st;

                if (paths[i])
                        nearest = examine_nearest(paths[i], &fs);

                /* A file system without a limit, such as btrfs, reports no inodes at all. */
                if (!nearest || fs.f_files == 0 || fs.f_favail >= INODES_MIN || stat(nearest, &st) < 0)
                        continue;

                device = format("%ju", (uintmax_t) st.st_dev);
                if (!strv_contains(devices, device))
                        strv_append(&found, nearest);
                strv_append(&devices, device);
        }

        if (found)
                facts->without_inodes = pool_texts(&facts->pool, found);
}
