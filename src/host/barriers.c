/* SPDX-License-Identifier: LGPL-2.1-or-later */

#include "barriers.h"

#include <grp.h>
#include <sys/stat.h>
#include <sys/xattr.h>

#include "basic/names.h"
#include "basic/string-util.h"
#include "basic/untrusted-path.h"
#include "disk/data-path.h"
#include "etcd-account.h"

#define BARRIERS_MAX 16U

/* `needed` has the permission bits for others. */
static bool has_access(const char *path, const struct stat *st, const ServiceAccount *etcd, mode_t needed) {
        if (st->st_uid == etcd->uid)
                return (st->st_mode >> 6 & needed) == needed;

        /* An ACL may grant anything up to the bits of the group. */
        if (getxattr(path, "system.posix_acl_access", NULL, 0) > 0)
                return ((st->st_mode >> 3 | st->st_mode) & needed) == needed;

        for (int i = 0; i < etcd->n_groups; i++)
                if (st->st_gid == etcd->groups[i])
                        return (st->st_mode >> 3 & needed) == needed;
        return (st->st_mode & needed) == needed;
}

static void add_barriers_to(const char *directory, const ServiceAccount *etcd, HostFacts *facts) {
        bool is_wal = streq(directory, facts->config.wal_dir), is_parent = streq(directory, DH_ETCD_DATA_PARENT);
        _cleanup_strv_ char **traversed = NULL;
        _cleanup_free_ char *real = NULL;

        if (untrusted_path_resolve(directory, &real, NULL) < 0)
                return;

        data_path_add_traversed(directory, &traversed);
        STRV_FOREACH (path, traversed) {
                bool is_end = streq(*path, real);
                mode_t needed = is_end && is_wal ? S_IRWXO : S_IXOTH;
                const struct group *group = NULL;
                struct stat st;

                /* A job gives the data directory and its usual parent to etcd's user. */
                if ((is_end && !is_wal && !is_parent) || data_place_is_vendors(*path))
                        continue;
                if (streq(*path, "/home") || streq(*path, "/root")) /* The sandbox of dhetcdd hides these. */
                        continue;
                if (stat(*path, &st) < 0 || has_access(*path, &st, etcd, needed) || facts->n_barriers == BARRIERS_MAX)
                        continue;

                if (!facts->unit.user && (st.st_mode >> 3 & needed) == needed)
                        group = getgrgid(st.st_gid);

                facts->barriers[facts->n_barriers++] = (BarrierFacts){
                        .path = pool_text(&facts->pool, *path),
                        .directory = pool_text(&facts->pool, directory),
                        .user = pool_text(&facts->pool, etcd->name),
                        .group = group ? pool_text(&facts->pool, group->gr_name) : NULL,
                        .owner = pool_take(&facts->pool, user_name(st.st_uid)),
                        .written = needed == S_IRWXO,
                };
        }
}

void barriers_add_facts(const UnitState *unit, HostFacts *facts) {
        ServiceAccount etcd;
        const char *name;
        json_t *value;

        facts->barriers = pool_calloc(&facts->pool, BARRIERS_MAX, sizeof(BarrierFacts));
        if (etcd_account_of_unit(unit, &etcd, NULL) < 0 || etcd.uid == 0)
                return;
        if (streq(unit->load_state, "loaded") && !unit_user(unit)) /* Root starts a wrapper. */
                return;

        add_barriers_to(DH_ETCD_DATA_PARENT, &etcd, facts);
        if (facts->data_directory.path && !facts->data_directory.refused)
                add_barriers_to(facts->data_directory.path, &etcd, facts);
        if (facts->config.wal_dir)
                add_barriers_to(facts->config.wal_dir, &etcd, facts);

        /* A new node does not know the name of its future data directory, which may be a link to another disk. */
        json_object_foreach ((json_t *) facts->data_directories, name, value) {
                _cleanup_free_ char *path = format(DH_ETCD_DATA_PARENT "/%s", name);
                struct stat st;

                if (lstat(path, &st) >= 0 && S_ISLNK(st.st_mode))
                        add_barriers_to(path, &etcd, facts);
        }
}
