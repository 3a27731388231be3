/* SPDX-License-Identifier: LGPL-2.1-or-later */

#include "writable.h"

#include "basic/config.h"
#include "basic/fs.h"
#include "basic/names.h"
#include "basic/string-util.h"
#include "basic/untrusted-path.h"
#include "disk/data-path.h"
#include "disk/roots.h"
#include "host/methods/snapshot.h"
#include "protocol/method-files.h"
#include "txn/snapshot.h"

static void add_writable(char ***list, const char *path, size_t n) {
        _cleanup_free_ char *text = format("-%.*s", (int) n, path);

        strv_append_once(list, text);
}

/* Where etcd's data is, which root may have put elsewhere. */
static void add_data(char ***list, const Config *config) {
        _cleanup_free_ char *vendors = NULL;
        DataPlace own;

        strv_append(list, "-" DH_ETCD_DATA_ROOT);

        if (config && config->data_directory)
                add_writable(list, config->data_directory, strlen(config->data_directory));
        if (untrusted_path_resolve(DH_ETCD_DATA_PARENT, &vendors, NULL) >= 0)
                add_writable(list, vendors, strlen(vendors));
        if (data_place_find_own(&own, NULL) >= 0)
                add_writable(list, own.parent, strlen(own.parent));
}

/* The directories of the configuration. */
static int add_configuration(char ***list, Error **reterr) {
        _cleanup_strv_ char **roots = NULL;
        int r;

        r = host_roots(&roots, reterr);
        if (r < 0)
                return r;

        STRV_FOREACH (root, roots)
                add_writable(list, *root,
                             dir_is_empty(*root) >= 0 ? strlen(*root) : (size_t) (strrchr(*root, '/') - *root));
        return 0;
}

/* The folders of WritePaths= get what a script has written to their copies. */
static void add_write_paths(char ***list, const char *paths) {
        for (size_t n; paths && *paths; paths += n + strspn(paths + n, " ")) {
                n = strcspn(paths, " ");
                if (n > 0)
                        add_writable(list, paths, n);
        }
}

/* What they were in each snapshot of the job. */
static int add_snapshots(char ***list, const Call *c, Error **reterr) {
        _cleanup_free_ char *folder = format("%s/" SNAPSHOTS_FOLDER, c->dir);
        _cleanup_strv_ char **all = NULL;
        int r = snapshot_list(folder, /* made= */ false, &all, reterr);

        if (r < 0)
                return r;
        STRV_FOREACH (snapshot, all) {
                _cleanup_strv_ char **directories = NULL;

                r = snapshot_directories(*snapshot, &directories, reterr);
                if (r < 0)
                        return r;
                STRV_FOREACH (path, directories)
                        add_writable(list, *path, strlen(*path));
        }
        return 0;
}

/* Adds where etcd's data was when the job began: config.yaml, which names it, may have been reverted or removed
 * since. */
static void add_places(char ***list, const Call *c) {
        _cleanup_(snapshot_note_done) SnapshotNote before = {};
        _cleanup_free_ char *first = NULL;

        if (first_snapshot(c, &first, NULL) < 0 || read_snapshot_note(first, &before, NULL) < 0)
                return;
        FOREACH_ITEM (place, &before.places, items) {
                DataPlace p;

                if (data_place_find(place->path, &p, NULL) >= 0)
                        add_writable(list, p.parent, strlen(p.parent));
        }
}

/* An undo needs nothing but the job's snapshots: whatever somebody has made of the host since cannot keep it from its
 * beginning. */
static int add_for_method(char ***list, const Call *c, Error **reterr) {
        int r;

        if (c->flags & METHOD_DATA_ONLY)
                return 0;

        strv_append(list, "-/run/systemd/system"); /* for member.c and transfer-watch.c */
        if (!(c->flags & METHOD_UNDOES))
                return add_configuration(list, reterr);

        r = add_snapshots(list, c, reterr);
        if (r < 0)
                return r;

        add_places(list, c);
        return 0;
}

int call_find_writable(const Call *c, char ***ret, Error **reterr) {
        bool undoes = c->flags & METHOD_UNDOES;
        _cleanup_(config_freep) Config *config = NULL;
        _cleanup_strv_ char **writable = NULL;
        int r;

        r = config_load(NULL, &config, NULL, undoes ? NULL : reterr);
        if (r < 0 && !undoes)
                return r;

        strv_append(&writable, DHETCD_STATE_DIR);

        add_data(&writable, config);

        if (c->flags & METHOD_SCRIPTS) {
                add_write_paths(&writable, DH_ETCD_PARENT);
                add_write_paths(&writable, config->script_write_paths);
        }

        r = add_for_method(&writable, c, reterr);
        if (r < 0)
                return r;

        *ret = TAKE_PTR(writable);
        return 0;
}
