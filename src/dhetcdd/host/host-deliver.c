/* SPDX-License-Identifier: LGPL-2.1-or-later */

/* Deliver: the configuration package, kept for root alone. */

#include "basic/files/fs.h"
#include "host-operation.h"
#include "host/request.h"
#include "deephaven/package.h"

int host_do_deliver(HostOperation *op) {
        const char *text = host_operation_string(op, "package"), *digest = host_operation_string(op, "digest");
        _cleanup_free_ char *dir = host_job_dir(op->job), *folder = NULL, *path = NULL;
        _cleanup_free_ void *data = NULL;
        char actual[DIGEST_HEX_SIZE];
        size_t size;
        int r;

        folder = dir ? format("%s/" PACKAGE_FOLDER, dir) : NULL;
        path = folder ? format("%s/" PACKAGE_NAME, folder) : NULL;
        if (!path)
                return -ENOMEM;
        r = text ? base64_decode(text, &data, &size) : -EINVAL;
        if (r < 0 || size == 0 || size > PACKAGE_SIZE_MAX)
                return host_operation_refuse(op, "a package has 1 to %u bytes, as Base64", PACKAGE_SIZE_MAX);
        if (digest_bytes(data, size, actual) < 0 || !streq(actual, digest))
                return host_operation_refuse(op,
                                             "the package did not arrive as it was sent: its SHA-256 is another one");

        r = mkdir_durable(folder, 0700);
        if (r >= 0)
                r = write_file_durable(path, data, size, 0600, (uid_t) -1, (gid_t) -1);
        explicit_bzero(data, size);
        if (r < 0)
                return fail(&op->why, r, "%s cannot be written: %s", path, strerror(-r));
        host_operation_event(op, EVENT_HOST_CHANGED, LOG_INFO, digest, "The configuration package has arrived");
        return 0;
}
