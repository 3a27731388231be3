/* SPDX-License-Identifier: LGPL-2.1-or-later */

/* StoreCopy and FetchCopy: the files of a backup, part by part. */

#include "basic/config.h"
#include "basic/fs.h"
#include "disk/backup/backup-file.h"
#include "disk/backup/backup-store.h"
#include "host-operation.h"

/* Only ManageBackups makes the folder, after it has checked the room. */
int host_do_store_copy(HostOperation *op) {
        _cleanup_free_ char *folder = NULL, *path = NULL;

        if (!op->job)
                return host_operation_refuse(op, "StoreCopy needs a job");
        folder = backup_store_partial(BACKUP_STORE_IN_STATE, op->job);
        if (path_exists(folder) <= 0)
                return host_operation_refuse(op, "no copy of backup %s is expected", op->job);

        path = format("%s/%s", folder, backup_file_name(op->request.store_copy.configuration));
        return host_part_write(op, path);
}

int host_do_fetch_copy(HostOperation *op) {
        _cleanup_(config_freep) Config *config = config_load_lenient(NULL);
        _cleanup_(pool_freep) Pool *pool = NULL;
        _cleanup_free_ char *path = NULL;
        StoredBackup b;

        if (backup_store_find(BACKUP_STORE(config), op->job, &pool, &b) < 0)
                return host_operation_refuse(op, "the backup was not found");

        path = backup_path_beside(b.path, backup_file_name(op->request.fetch_copy.configuration));
        if (op->request.call.part.offset == 0)
                host_operation_event(op, EVENT_JOB_NOTE, LOG_NOTICE, NULL, "%s is fetched by another host", path);
        return host_part_read(op, path);
}
