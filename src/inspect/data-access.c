/* SPDX-License-Identifier: LGPL-2.1-or-later */

#include "data-access.h"

#include "basic/advice.h"
#include "basic/string-util.h"

static bool blocks(const BarrierFacts *b, const HostFacts *like, const char *data_dir, const char *wal_dir) {
        if (!streq(b->user, like->unit.user) || (b->group && strv_contains(like->unit.groups, b->group)))
                return false;
        return streq(b->directory, wal_dir) || (data_dir && path_is_below(data_dir, b->directory));
}

Error *data_access_obstacle(const char *address, const HostFacts *facts, const HostFacts *like, const char *data_dir,
                            const char *wal_dir, bool *ret_certain) {
        _cleanup_strv_ char **closed = NULL;
        _cleanup_free_ char *paths = NULL;
        const BarrierFacts *first = NULL;
        bool written = false;

        FOREACH_ITEM (b, facts, barriers) {
                if (!blocks(b, like, data_dir, wal_dir))
                        continue;

                first = first ?: b;
                written |= b->written;
                if (!b->written)
                        strv_append_once(&closed, SHELL_QUOTED(b->path));
        }
        if (!first)
                return NULL;

        *ret_certain = like->unit.plain;
        paths = closed ? strv_join(closed, " ") : NULL;
        return error_new(
                "the user %s cannot %s %s, which belongs to %s, so etcd cannot reach its data", SHORT(first->user),
                first->written ? "write to" : "enter", SHORT(first->path), SHORT(first->owner),
                paths ? advise_on(address, "To let it pass, run", "chmod a+x %s", paths) : NULL,
                written ? advise_text("Make %s the owner of the wal-dir and its contents", SHORT(first->user)) : NULL);
}
