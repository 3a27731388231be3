/* SPDX-License-Identifier: LGPL-2.1-or-later */

#include "fstab.h"

#include <errno.h>
#include <fnmatch.h>
#include <mntent.h>
#include <stdio.h>

#include "basic/record.h"
#include "basic/string-util.h"
#include "basic/untrusted-path.h"

#define LINE_SIZE_MAX (4U * PATH_MAX)

DEFINE_CLEANUP(FILE *, endmntent)

typedef struct Options {
        bool noauto, nofail, automount, bind, network;
        bool wanted;  /* The line names the units that pull the mount in. */
        char **needs; /* as in BootMount */
} Options;

static void options_done(Options *options) {
        strv_free(options->needs);
}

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
                .needs = pool_take_strv(&mounts->pool, strv_copy(mount->needs)),
                .time = mount->time,
        };

        mounts->items = xreallocarray(mounts->items, mounts->n_items + 1, sizeof(BootMount));
        mounts->items[mounts->n_items++] = copy;
}

/* The value of a dependency option is a path or a unit name. The name of a mount unit is its escaped mount point. */
static void add_dependency(const char *value, char ***paths) {
        char path[LINE_SIZE_MAX] = "/", *end = path + 1;
        const char *suffix = strrchr(value, '.');

        if (value[0] == '/')
                strv_append(paths, value);
        if (value[0] == '/' || !(streq(suffix, ".mount") || streq(suffix, ".automount")))
                return;

        while (value < suffix) {
                int length = 1;

                if (sscanf(value, "\\x%2hhx%n", (unsigned char *) end, &length) != 1)
                        *end = *value == '-' ? '/' : *value;
                end++;
                value += length;
        }
        strv_append(paths, path);
}

/* The options are those of systemd.mount(5). Of "auto" and "noauto", and of "fail" and "nofail", the last one counts.
 * Like systemd, this ignores the value of an option that takes none. */
static Options parse_options(const char *text) {
        char copy[LINE_SIZE_MAX], *saved = NULL;
        Options options = {};

        (void) snprintf(copy, sizeof(copy), "%s", text);
        for (char *escaped = copy; (escaped = strstr(escaped, "\\,"));) /* An escaped comma separates nothing. */
                escaped[1] = '_';

        for (char *word = strtok_r(copy, ",", &saved); word; word = strtok_r(NULL, ",", &saved)) {
                char *value = word;

                options.automount |= streq(word, "comment=systemd.automount");
                (void) strsep(&value, "=");

                if (streq(word, "auto") || streq(word, "noauto"))
                        options.noauto = streq(word, "noauto");
                if (streq(word, "fail") || streq(word, "nofail"))
                        options.nofail = streq(word, "nofail");
                options.automount |= streq(word, "x-systemd.automount");
                options.bind |= streq(word, "bind") || streq(word, "rbind");
                options.network |= streq(word, "_netdev");
                if (!value)
                        continue;

                options.wanted |= streq(word, "x-systemd.wanted-by") || streq(word, "x-systemd.required-by");
                if (fnmatch("x-systemd.@(requires|wants)?(-mounts-for)", word, FNM_EXTMATCH) == 0)
                        add_dependency(value, &options.needs);
        }
        return options;
}

static bool is_network_type(const char *type) {
        static const char pattern[] = "?(fuse.)@(afs|ceph|cifs|davfs|gfs?(2)|glusterfs|lustre|ncp?(fs)|nfs?(4)|ocfs2|"
                                      "orangefs|pvfs2|smb3|smbfs|sshfs)";

        return fnmatch(pattern, type, FNM_EXTMATCH) == 0;
}

/* Ordinary services wait for local-fs.target, and thus for the mounts that this target requires. */
static MountTime mount_time(const Options *options) {
        if (options->noauto && !options->automount && !options->wanted)
                return MOUNT_ON_DEMAND;
        if (options->nofail || options->network || options->wanted)
                return MOUNT_LATE;
        return MOUNT_EARLY;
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

static void add_entry(BootMounts *mounts, const struct mntent *entry) {
        _cleanup_free_ char *absolute = NULL, *where = NULL, *source = NULL;
        const char *device = entry->mnt_fsname, *type = entry->mnt_type;
        _cleanup_(options_done) Options options = parse_options(entry->mnt_opts);
        bool remote;

        if (!strchr(entry->mnt_dir, '/') || streq(type, "swap") || streq(type, "autofs"))
                return;

        options.network |= is_network_type(type);
        absolute = format("/%s", entry->mnt_dir + strspn(entry->mnt_dir, "/"));

        /* The name of a local device may contain a colon too, as those in /dev/disk/by-path do. */
        remote = options.network || strncmp(device, "//", 2) == 0 || (device[0] != '/' && strchr(device, ':'));
        where = resolve(absolute, remote);

        /* Of several lines for one mount point, systemd uses the first. */
        if (streq(where, "/") || boot_mounts_get(mounts, where))
                return;

        if ((options.bind || streq(type, "bind") || streq(type, "rbind")) && device[0] == '/')
                source = resolve(device, remote);

        boot_mounts_add(mounts, &(BootMount){ .where = where,
                                              .bind_from = source,
                                              .needs = options.needs,
                                              .time = mount_time(&options) });
}

int boot_mounts_read_fstab(BootMounts *mounts, const char *path) {
        _cleanup_(endmntentp) FILE *f = setmntent(path, "re");
        char line[LINE_SIZE_MAX];
        struct mntent entry;

        if (!f)
                return errno == ENOENT ? 0 : -errno;

        while (getmntent_r(f, &entry, line, sizeof(line)))
                add_entry(mounts, &entry);
        return ferror(f) ? -EIO : 0;
}

/* A mount also pulls in the mounts above its mount point, those that contain the source of a bind mount, and those that
 * its options name. */
static bool is_mounted_at_boot(const BootMounts *mounts, const BootMount *mount) {
        FOREACH_ITEM (m, mounts, items) {
                if (m->time == MOUNT_ON_DEMAND)
                        continue;
                if (path_is_below(m->where, mount->where) ||
                    (m->bind_from && path_is_below(m->bind_from, mount->where)))
                        return true;
                STRV_FOREACH (path, m->needs)
                        if (path_is_below(*path, mount->where))
                                return true;
        }
        return false;
}

const BootMount *boot_mounts_find(const BootMounts *mounts, const char *path) {
        const BootMount *found = NULL;

        FOREACH_ITEM (m, mounts, items) {
                /* A directory that is bound onto itself keeps its contents. */
                if (!path_is_below(path, m->where) || streq(m->where, m->bind_from) || !is_mounted_at_boot(mounts, m))
                        continue;
                if (!found || strlen(m->where) > strlen(found->where))
                        found = m;
        }
        return found;
}

const BootMount *boot_mounts_get(const BootMounts *mounts, const char *where) {
        FOREACH_ITEM (m, mounts, items)
                if (streq(m->where, where))
                        return m;
        return NULL;
}
