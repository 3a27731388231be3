/* SPDX-License-Identifier: LGPL-2.1-or-later */

#include "timer-stamp.h"

#include <sys/stat.h>

#include "basic/fs.h"
#include "basic/node-name.h"

static char *stamp_path(const char *node) {
        if (!node || (!node_name_is_valid(node) && address_check(node) < 0))
                return NULL;

        return format(TIMER_STAMPS_DIR "/%s", node);
}

int timer_stamp_write(const char *node) {
        _cleanup_free_ char *path = stamp_path(node);
        int r;

        if (!path)
                return -EINVAL;

        r = mkdir_durable(TIMER_STAMPS_DIR, 0700);
        if (r < 0)
                return r;

        return write_file_durable(path, "", 0, 0600, (uid_t) -1, (gid_t) -1);
}

uint64_t timer_stamp_read(const char *node) {
        _cleanup_free_ char *path = stamp_path(node);
        struct stat st;

        if (!path || stat(path, &st) < 0 || st.st_mtime <= 0)
                return 0;

        return (uint64_t) st.st_mtime * USEC_PER_SEC;
}
