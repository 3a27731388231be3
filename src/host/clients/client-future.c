/* SPDX-License-Identifier: LGPL-2.1-or-later */

#include "client-future.h"

#include <glob.h>

#include "basic/error.h"
#include "basic/fs.h"
#include "basic/names.h"
#include "basic/string-util.h"
#include "disk/roots.h"
#include "protocol/method-files.h"
#include "txn/snapshot.h"

/* It has passwords, and goes with the package. */
static char *future_path(const Call *c) {
        return format("%s/" PACKAGE_FOLDER "/future", c->dir);
}

static int keep_copies(const Call *c, const Stage *s, Error **reterr) {
        _cleanup_free_ char *future = future_path(c), *copies = realpath(s->copies, NULL), *unfinished = NULL,
                            *inside = NULL;
        int r;

        if (!copies)
                return -errno;
        unfinished = format("%s.new", future);
        inside = format("%s.new%s", future, copies);

        r = remove_tree(future);
        RET_GATHER(r, remove_tree(unfinished));
        if (r < 0)
                return fail(reterr, r, "%s cannot be removed: %s", future, strerror(-r));

        r = snapshot_copy_now((char *const[]){ copies, NULL }, unfinished, reterr);
        if (r < 0)
                return r;
        if (rename(inside, future) < 0)
                return fail(reterr, -errno, "%s cannot be created: %s", future, strerror(errno));
        return 0;
}

/* Client folders may share files through links. A link into etcd's own configuration is left to follow that. */
static int reset_link_targets(const Stage *s, Error **reterr) {
        _cleanup_free_ char *clients = NULL, *etcd = NULL;
        _cleanup_(globfree) glob_t found = {};

        if (stage_path(s, DH_CLIENT_DIR, &clients, NULL) < 0 || glob(DH_CLIENT_DIR "/*/*", 0, NULL, &found) != 0)
                return 0;
        (void) (stage_path(s, DH_ETCD_DIR, &etcd, NULL) < 0);

        for (size_t i = 0; i < found.gl_pathc; i++) {
                _cleanup_free_ char *target = NULL;
                int r;

                if (stage_path(s, found.gl_pathv[i], &target, NULL) < 0 || path_is_below(target, clients) ||
                    path_is_below(clients, target) || (etcd && path_is_below(target, etcd)))
                        continue;

                r = stage_reset(s, found.gl_pathv[i], reterr);
                if (r < 0)
                        return r;
        }
        return 0;
}

int clients_reset(const Stage *s, Error **reterr) {
        int r;

        r = stage_reset(s, DH_CLIENT_DIR, reterr);
        if (r < 0)
                return r;

        return reset_link_targets(s, reterr);
}

int clients_future_keep(const Call *c, const Stage *s, Error **reterr) {
        int r;

        r = keep_copies(c, s, reterr);
        if (r < 0)
                return r;

        r = clients_reset(s, reterr);
        if (r < 0)
                return r;

        return stage_reset(s, DH_PACKAGE, reterr);
}

int clients_future_open(const Call *c, Stage *ret, Error **reterr) {
        int r;

        ret->copies = future_path(c);
        if (path_exists(ret->copies) <= 0)
                return 0;

        r = host_roots(&ret->roots, reterr);
        if (r < 0)
                return r;

        return 1;
}
