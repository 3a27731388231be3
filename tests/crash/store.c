/* SPDX-License-Identifier: LGPL-2.1-or-later */

#include "store.h"

#include <dirent.h>

#include "basic/error.h"
#include "basic/string-util.h"
#include "txn/snapshot.h"
#include "txn/tree.h"
#include "world.h"

bool snapshot_is_whole(const char *name, const char *digest) {
        _cleanup_free_ char *path = format("%s/%s", in("store"), name), *files = format("%s/files", path);
        _cleanup_free_ Error *why = NULL;
        char expected[DIGEST_HEX_SIZE], actual[DIGEST_HEX_SIZE];
        _cleanup_(tree_freep) Tree *t = NULL;

        if (snapshot_describe(path, expected, NULL, &why) < 0)
                return complain("snapshot %s is not whole: %s", name, error_text(why, 0));
        if (digest && !streq(digest, expected))
                return complain("snapshot %s is another", name);
        if (tree_read(files, world_roots(), NULL, &t, &why) < 0)
                return complain("snapshot %s cannot be read: %s", name, error_text(why, 0));
        tree_digest(t, actual);
        return streq(actual, expected) || complain("the files of snapshot %s are not what was taken", name);
}

bool store_is_clean(const char *store) {
        _cleanup_free_ Error *why = NULL;
        _cleanup_(closedirp) DIR *dir = NULL;
        struct dirent *entry;
        bool good = true;
        int r = snapshot_remove_unfinished(store, &why);

        if (r < 0)
                return complain("the store cannot be tidied up: %s", error_text(why, r));
        dir = opendir(store);
        while (dir && (entry = readdir(dir)))
                if (entry->d_name[0] != '.')
                        good = snapshot_is_whole(entry->d_name, NULL) && good;
        return good;
}
