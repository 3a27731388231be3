/* SPDX-License-Identifier: LGPL-2.1-or-later */

/* The etcd user writes the database, and root reads its consistent index, auth revision, leases and removed members. */

#include <endian.h>
#include <string.h>
#include <sys/mman.h>
#include <unistd.h>

#include "basic/fs.h"
#include "basic/string-util.h"
#include "disk/database-index.h"
#include "fuzz.h"

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size) {
        _cleanup_close_ int fd = memfd_create("db", MFD_CLOEXEC);
        static DatabaseState state;
        _cleanup_strv_ char **removed = NULL;
        uint64_t index;

        MUST(fd >= 0 && write_all(fd, data, size) >= 0);
        index = database_read_index(fd);

        /* An index is never made up, so its eight bytes are in the file. */
        MUST(index == 0 || memmem(data, size, &(uint64_t){ htobe64(index) }, sizeof(index)));

        if (database_read_state(fd, &state) >= 0)
                MUST(state.index == index && state.n_leases <= DATABASE_LEASES_MAX);
        if (database_read_removed(fd, &removed) >= 0)
                STRV_FOREACH (id, removed)
                        MUST(strlen(*id) <= 16);
        return 0;
}
