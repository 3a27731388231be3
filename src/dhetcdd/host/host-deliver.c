/* SPDX-License-Identifier: LGPL-2.1-or-later */

/* Deliver: the configuration package, or a backup part by part, kept for root alone. */

#include "basic/fs.h"
#include "disk/backup/backup-file.h"
#include "host-operation.h"
#include "protocol/method-files.h"
#include <fcntl.h>
#include <sys/stat.h>

#include "deephaven/package.h"

/* Nothing is synced: the whole is verified before it is used, and is of no use after a crash. The first part replaces
 * the file, which may be a link to a job's backup. */
static int deliver_backup(HostOperation *op, const char *folder) {
        int64_t offset = op->request.deliver.offset;
        _cleanup_free_ char *path = format("%s/" BACKUP_SNAPSHOT, folder);
        _cleanup_close_ int fd = -EBADF;
        _cleanup_free_ void *data = NULL;
        struct stat st;
        size_t size;
        int r;

        if (!path)
                return -ENOMEM;
        if (base64_decode(op->request.deliver.backup, &data, &size) < 0)
                return host_operation_refuse(op, "a part of a backup must be valid Base64");

        r = mkdir_durable(folder, 0700);
        if (r < 0)
                return fail(&op->why, r, "%s cannot be created: %s", folder, strerror(-r));
        if (offset == 0)
                (void) unlink(path);
        fd = open(path, O_WRONLY | O_CREAT | O_NOFOLLOW | O_CLOEXEC, 0600);
        if (fd < 0 || fstat(fd, &st) < 0)
                return fail(&op->why, -errno, "%s cannot be written: %s", path, strerror(errno));
        if (offset > st.st_size || st.st_nlink != 1)
                return host_operation_refuse(op, "the parts of a backup must be sent in order, starting at offset 0");

        r = lseek(fd, (off_t) offset, SEEK_SET) < 0 ? -errno : write_all(fd, data, size);
        if (r < 0)
                return fail(&op->why, r, "%s cannot be written: %s", path, strerror(-r));
        return 0;
}

int host_do_deliver(HostOperation *op) {
        const char *text = op->request.deliver.package, *digest = op->request.deliver.digest;
        _cleanup_free_ char *dir = host_job_dir(op->job), *folder = NULL, *path = NULL;
        _cleanup_free_ void *data = NULL;
        char actual[DIGEST_HEX_SIZE];
        size_t size;
        int r;

        folder = dir ? format("%s/" PACKAGE_FOLDER, dir) : NULL;
        path = folder ? format("%s/" PACKAGE_NAME, folder) : NULL;
        if (!path)
                return -ENOMEM;
        if (op->request.deliver.backup)
                return deliver_backup(op, folder);

        r = text ? base64_decode(text, &data, &size) : -EINVAL;
        if (r < 0 || size == 0 || size > PACKAGE_SIZE_MAX)
                return host_operation_refuse(op, "a package must have 1 to %u bytes, encoded as Base64",
                                             PACKAGE_SIZE_MAX);
        if (digest_bytes(data, size, actual) < 0 || !streq(actual, digest))
                return host_operation_refuse(op, "the package was corrupted in transit: its SHA-256 does not match");

        r = mkdir_durable(folder, 0700);
        if (r >= 0)
                r = write_file_durable(path, data, size, 0600, (uid_t) -1, (gid_t) -1);
        explicit_bzero(data, size);
        if (r < 0)
                return fail(&op->why, r, "%s cannot be written: %s", path, strerror(-r));
        host_operation_event(op, EVENT_HOST_CHANGED, LOG_INFO, digest, "Received the configuration package");
        return 0;
}
