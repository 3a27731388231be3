/* SPDX-License-Identifier: LGPL-2.1-or-later */

/* The host's end of remote/host-transfer.h. Each call stands alone, so a transfer survives a lost connection. */

#include <fcntl.h>
#include <inttypes.h>
#include <sys/stat.h>
#include <sys/statvfs.h>

#include "basic/error.h"
#include "basic/fs.h"
#include "basic/string-util.h"
#include "host-operation.h"

static int check_room_for_file(HostOperation *op, int fd, const char *path) {
        uint64_t total = op->request.call.part.total, available;
        struct statvfs fs;

        if (fstatvfs(fd, &fs) < 0)
                return fail(&op->why, -errno, "%s cannot be examined: %s", path, strerror(errno));

        available = (uint64_t) fs.f_bavail * fs.f_frsize;
        if (available < total)
                return fail(&op->why, -ENOSPC, "%s needs %" PRIu64 " MiB, and only %" PRIu64 " MiB are free", path,
                            (total >> 20) + 1, available >> 20);
        return 0;
}

int host_part_write(HostOperation *op, const char *path) {
        uint64_t offset = op->request.call.part.offset, total = op->request.call.part.total;
        size_t size = op->received.iov_len;
        _cleanup_close_ int fd = -EBADF;
        struct stat st;
        int r;

        if (offset > total || size > total - offset)
                return host_operation_refuse(op, "a part of a file lies beyond the file's end");

        if (offset == 0)
                (void) unlink(path); /* it may be a link to a backup */
        fd = open(path, O_WRONLY | O_CREAT | O_NOFOLLOW | O_CLOEXEC, 0600);
        if (fd < 0 || fstat(fd, &st) < 0)
                return fail(&op->why, -errno, "%s cannot be written: %s", path, strerror(errno));
        if (offset > (uint64_t) st.st_size || st.st_nlink != 1)
                return host_operation_refuse(op, "the parts of a file must be sent in order, starting at offset 0");

        if (offset == 0) {
                r = check_room_for_file(op, fd, path);
                if (r < 0)
                        return r;
        }

        if (lseek(fd, (off_t) offset, SEEK_SET) < 0)
                return -errno;
        r = write_all(fd, op->received.iov_base, size);
        if (r < 0)
                return fail(&op->why, r, "%s cannot be written: %s", path, strerror(-r));

        return offset + size == total;
}

int host_part_read(HostOperation *op, const char *path) {
        uint64_t offset = op->request.call.part.offset;
        _cleanup_close_ int fd = -EBADF;
        struct stat st;
        ssize_t n;

        fd = open(path, O_RDONLY | O_NOFOLLOW | O_NONBLOCK | O_CLOEXEC);
        if (fd < 0 || fstat(fd, &st) < 0)
                return fail(&op->why, -errno, "%s cannot be read: %s", path, strerror(errno));
        if (!S_ISREG(st.st_mode) || offset > (uint64_t) st.st_size)
                return host_operation_refuse(op, "%s has no part at offset %" PRIu64, path, offset);

        op->to_send.iov_base = xmalloc(FILE_PART_SIZE);
        op->answer = part_answer_write(&(PartAnswer){ .total = (uint64_t) st.st_size });

        n = pread(fd, op->to_send.iov_base, FILE_PART_SIZE, (off_t) offset);
        if (n < 0)
                return fail(&op->why, -errno, "%s cannot be read: %s", path, strerror(errno));

        op->to_send.iov_len = (size_t) n;
        return 0;
}
