/* SPDX-License-Identifier: LGPL-2.1-or-later */

#include "fstab.h"

#include <errno.h>
#include <mntent.h>
#include <stdio.h>

#include "basic/record.h"
#include "basic/string-util.h"
#include "basic/untrusted-path.h"

#define LINE_SIZE_MAX (4U * PATH_MAX)

DEFINE_CLEANUP(FILE *, endmntent)

typedef struct Options {
        bool noauto, automount, bind, network;
} Options;

void boot_mounts_done(BootMounts *mounts) {
        free(mounts->items);
        pool_free(mounts->pool);
        *mounts = (BootMounts){};
}

void boot_mounts_add(BootMounts *mounts, const BootMount *mount) {
        const BootMount copy = {
                .where = pool_strdup(&mounts->pool, mount->where),
                .bind_from = pool_strdup(&mounts->pool, mount->bind_from),
                .unit = pool_strdup(&mounts->pool, mount->unit),
        };
        BootMount *items;

        items = xreallocarray(mounts->items, mounts->n_items + 1, sizeof(BootMount));

        items[mounts->n_items++] = copy;
        mounts->items = items;
}

/* Of "auto" and "noauto", the last one counts. The options may be the last field of a line that ends with CR LF. */
static Options parse_options(const char *text) {
        char copy[LINE_SIZE_MAX], *saved = NULL;
        Options options = {};

        (void) snprintf(copy, sizeof(copy), "%s", text);
        for (char *word = strtok_r(copy, ",\r", &saved); word; word = strtok_r(NULL, ",\r", &saved)) {
                if (streq(word, "auto") || streq(word, "noauto"))
                        options.noauto = streq(word, "noauto");
                options.automount |= streq(word, "x-systemd.automount") || streq(word, "comment=systemd.automount");
                options.bind |= streq(word, "bind") || streq(word, "rbind");
                options.network |= streq(word, "_netdev");
        }
        return options;
}

/* Returns the path without symbolic links. A path that cannot be resolved is only stripped of trailing slashes. So is
 * that of a network file system, because resolving it could wait for the server indefinitely. */
static char *resolve(const char *path, bool network) {
        char *real;
        size_t n;

        if (!network && untrusted_path_resolve(path, &real, NULL) >= 0)
                return real;

        for (n = strlen(path); n > 1 && path[n - 1] == '/';)
                n--;
        return xstrndup(path, n);
}

static int add_entry(BootMounts *mounts, const struct mntent *entry) {
        _cleanup_free_ char *where = NULL, *source = NULL;
        Options options = parse_options(entry->mnt_opts);
        const char *device = entry->mnt_fsname;
        bool network;

        /* systemd ignores a line without a type. */
        if (entry->mnt_dir[0] != '/' || streq(entry->mnt_type, "") || streq(entry->mnt_type, "swap"))
                return 0;
        if (options.noauto && !options.automount)
                return 0;

        /* The name of a local device may contain a colon too, as those in /dev/disk/by-path do. */
        network = options.network || strncmp(device, "//", 2) == 0 || (device[0] != '/' && strchr(device, ':'));
        where = resolve(entry->mnt_dir, network);
        if (!where)
                return -ENOMEM;

        if (options.bind && device[0] == '/') {
                source = resolve(device, network);
                if (!source)
                        return -ENOMEM;
        }

        /* A directory that is bound onto itself keeps its contents. */
        if (strcmp(where, "/") == 0 || (source && strcmp(where, source) == 0))
                return 0;

        boot_mounts_add(mounts, &(BootMount){ .where = where, .bind_from = source });
        return 0;
}

int boot_mounts_read_fstab(BootMounts *mounts, const char *path) {
        _cleanup_(endmntentp) FILE *f = setmntent(path, "re");
        char line[LINE_SIZE_MAX];
        struct mntent entry;

        if (!f)
                return errno == ENOENT ? 0 : -errno;

        while (getmntent_r(f, &entry, line, sizeof(line))) {
                int r;

                r = add_entry(mounts, &entry);
                if (r < 0)
                        return r;
        }
        return ferror(f) ? -EIO : 0;
}

const BootMount *boot_mounts_find(const BootMounts *mounts, const char *path) {
        const BootMount *found = NULL;

        FOREACH_ITEM (m, mounts, items)
                if (path_is_below(path, m->where) && (!found || strlen(m->where) > strlen(found->where)))
                        found = m;
        return found;
}
