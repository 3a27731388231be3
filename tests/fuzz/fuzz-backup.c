/* SPDX-License-Identifier: LGPL-2.1-or-later */

/* A backup, which may have lain anywhere: a snapshot, a copied database or an exported archive. */

#include "fuzz.h"

#include "disk/backup/backup-file.h"

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size) {
        _cleanup_free_ Error *why = NULL, *why_not = NULL;
        _cleanup_(backup_freep) Backup *b = NULL;
        int r;

        r = backup_open(fuzz_file("backup", data, size), &b, &why);
        MUST_EXPLAIN(r, why);
        if (r < 0)
                return 0;
        MUST(b->offset <= size && b->bytes <= size - b->offset);

        r = backup_check(b, NULL, &why_not);
        MUST_EXPLAIN(r, why_not);
        return 0;
}
