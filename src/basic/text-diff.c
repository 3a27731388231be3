/* SPDX-License-Identifier: LGPL-2.1-or-later */

#include "text-diff.h"

#include <string.h>
#include <sys/mman.h>

#include "fs.h"
#include "process.h"
#include "string-util.h"

#define DIFF_SECONDS 10U

/* The text as a file in memory, which programs that are started inherit: it may be a secret, and is on no disk. */
static int text_to_memfd(const char *text) {
        _cleanup_close_ int fd = memfd_create("text", 0);
        int r = fd < 0 ? -errno : write_all(fd, text, strlen(text));

        return r < 0 ? r : TAKE_FD(fd);
}

int diff_texts(const char *old, const char *new, const char *path, char **ret) {
        _cleanup_close_ int old_fd = text_to_memfd(old), new_fd = text_to_memfd(new);
        _cleanup_free_ char *from = format("/proc/self/fd/%d", old_fd), *to = format("/proc/self/fd/%d", new_fd);
        _cleanup_free_ char *label = format("%s (new)", path), *diff = NULL;
        int r;

        if (old_fd < 0 || new_fd < 0)
                return old_fd < 0 ? old_fd : new_fd;
        r = program_read((const char *const[]){ "diff", "--text", "--unified", "--label", path, "--label", label, from,
                                                to, NULL },
                         DIFF_SECONDS, &diff);
        if (r < 0 || r > 1) /* 1: they differ */
                return r < 0 ? r : -EIO;
        *ret = TAKE_PTR(diff);
        return 0;
}
