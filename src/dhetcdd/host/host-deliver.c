/* SPDX-License-Identifier: LGPL-2.1-or-later */

/* Deliver: the configuration package, or a backup part by part, kept for root alone. */

#include "basic/fs.h"
#include "disk/backup/backup-file.h"
#include "host-operation.h"
#include "protocol/method-files.h"
#include <fcntl.h>
#include <sys/stat.h>

#include "basic/names.h"
#include "deephaven/package.h"

/* Nothing is synced: the whole is verified before it is used, and is of no use after a crash. */
int host_do_deliver_backup(HostOperation *op) {
        _cleanup_free_ char *folder = format("%s/%s/" PACKAGE_FOLDER, DHETCD_HOST_DIR, op->job),
                            *path = format("%s/" BACKUP_SNAPSHOT, folder);
        int r;

        if (op->request.call.part.offset == 0) {
                r = mkdir_durable(folder, 0700);
                if (r < 0)
                        return fail(&op->why, r, "%s cannot be created: %s", folder, strerror(-r));
        }

        return host_part_write(op, path);
}

int host_do_deliver(HostOperation *op) {
        const char *text = op->request.deliver.package, *digest = op->request.deliver.digest;
        _cleanup_free_ char *dir = host_job_dir(op->job), *folder = NULL, *path = NULL;
        _cleanup_free_ void *data = NULL;
        char actual[DIGEST_HEX_SIZE];
        size_t size;
        int r;

        folder = format("%s/" PACKAGE_FOLDER, dir);
        path = format("%s/" PACKAGE_NAME, folder);

        r = text ? base64_decode(text, &data, &size) : -EINVAL;
        if (r < 0 || size == 0 || size > PACKAGE_SIZE_MAX)
                return host_operation_refuse(op, "a package must have 1 to %u bytes, encoded as Base64",
                                             PACKAGE_SIZE_MAX);
        digest_bytes(data, size, actual);
        if (!streq(actual, digest))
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
