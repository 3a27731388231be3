/* SPDX-License-Identifier: LGPL-2.1-or-later */

#include "origin.h"

#include "basic/error.h"
#include "basic/fs.h"
#include "basic/names.h"
#include "basic/string-util.h"

#define ORIGIN_PATH DHETCD_STATE_DIR "/origin.json"

/* clang-format off */
DEFINE_RECORD(DataOrigin, data_origin,
        FIELD(job),
        FIELD(kind),
        FIELD(usec),
        FIELD(left_out));
/* clang-format on */

bool data_origin_find(DataOrigin *ret) {
        *ret = (DataOrigin){};
        return data_origin_load(ORIGIN_PATH, ret, NULL) >= 0;
}

static int add_addresses(char ***list, char *const *addresses) {
        STRV_FOREACH (address, addresses)
                if (!strv_contains(*list, *address) && strv_append(list, *address) < 0)
                        return -ENOMEM;
        return 0;
}

int data_origin_set(const char *job, const char *kind, char *const *left_out, char **reterr) {
        _cleanup_(data_origin_done) DataOrigin before = {};
        _cleanup_strv_ char **all = NULL;
        int r;

        if (data_origin_find(&before) && streq(before.job, job))
                return 0;

        r = add_addresses(&all, left_out);
        if (r < 0)
                return r;

        /* A host that an earlier job left out may still return. */
        r = add_addresses(&all, before.left_out);
        if (r < 0)
                return r;

        return data_origin_save(
                ORIGIN_PATH, &(DataOrigin){ .job = job, .kind = kind, .usec = (int64_t) now_real(), .left_out = all },
                reterr);
}
