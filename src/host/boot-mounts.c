/* SPDX-License-Identifier: LGPL-2.1-or-later */

/* This process has a mount namespace of its own, in which the sandbox has added mounts. Only systemd can therefore tell
 * what the host has mounted. */

#include "boot-mounts.h"

#include <ctype.h>
#include <linux/magic.h>
#include <sys/vfs.h>

#include "basic/names.h"
#include "basic/string-util.h"
#include "basic/untrusted-path.h"
#include "disk/data-path.h"
#include "disk/fstab.h"
#include "systemd/unit-state.h"

#define UNIT_NAME_LENGTH_MAX 255U
#define BINDS_MAX 4U /* in a chain of bind mounts */

/* The name is escaped as systemd.unit(5) describes. */
static char *unit_name_of(const char *mount_point, const char *suffix) {
        char *name = xmalloc(strlen(mount_point) * strlen("\\x00") + strlen(suffix) + 1), *end = name;

        for (const char *c = mount_point + 1; *c; c++)
                if (*c == '/')
                        *end++ = '-';
                else if (isalnum((unsigned char) *c) || *c == ':' || *c == '_' || (*c == '.' && end > name))
                        *end++ = *c;
                else
                        end += snprintf(end, sizeof("\\x00"), "\\x%02x", (unsigned char) *c);
        memcpy(end, suffix, strlen(suffix) + 1);
        return name;
}

/* ---- what the next boot mounts ---- */

/* systemd has skipped such a unit, and will probably do so again. */
static bool has_failed_condition(sd_bus *bus, const char *path) {
        uint64_t tested;
        int passed;

        if (sd_bus_get_property_trivial(bus, SYSTEMD_SERVICE, path, "org.freedesktop.systemd1.Unit",
                                        "ConditionTimestamp", NULL, 't', &tested) < 0)
                return false;
        if (sd_bus_get_property_trivial(bus, SYSTEMD_SERVICE, path, "org.freedesktop.systemd1.Unit", "ConditionResult",
                                        NULL, 'b', &passed) < 0)
                return false;
        return tested > 0 && !passed;
}

static int add_unit_file(sd_bus *bus, const char *unit, BootMounts *mounts) {
        bool automount = streq(strrchr(unit, '.'), ".automount");
        _cleanup_free_ char *path = NULL, *where = NULL;
        int r;

        if (strchr(unit, '@')) /* A template cannot be a mount unit. */
                return 0;

        r = sd_bus_path_encode(SYSTEMD_PATH "/unit", unit, &path);
        if (r < 0)
                return r;

        r = sd_bus_get_property_string(bus, SYSTEMD_SERVICE, path,
                                       automount ? "org.freedesktop.systemd1.Automount"
                                                 : "org.freedesktop.systemd1.Mount",
                                       "Where", NULL, &where);
        if (r < 0)
                return r;
        if (where[0] != '/' || has_failed_condition(bus, path))
                return 0;

        boot_mounts_add(mounts, &(BootMount){ .where = where, .unit = unit, .time = MOUNT_LATE });
        return 0;
}

static int add_enabled_units(sd_bus *bus, BootMounts *mounts) {
        _cleanup_(sd_bus_message_unrefp) sd_bus_message *reply = NULL;
        int r;

        r = sd_bus_call_method(bus, SYSTEMD_SERVICE, SYSTEMD_PATH, SYSTEMD_MANAGER, "ListUnitFilesByPatterns", NULL,
                               &reply, "asas", 1, "enabled", 2, "*.mount", "*.automount");
        if (r < 0)
                return r;

        r = sd_bus_message_enter_container(reply, 'a', "(ss)");
        if (r < 0)
                return r;

        for (;;) {
                const char *file, *state, *unit;

                r = sd_bus_message_read(reply, "(ss)", &file, &state);
                if (r <= 0)
                        return r;

                unit = basename(file);
                /* snapd enables a unit for every revision of every snap, and none of them concerns etcd. */
                if (starts_with(unit, "snap-"))
                        continue;

                r = add_unit_file(bus, unit, mounts);
                if (r < 0)
                        return r;
        }
}

/* systemd reads a new line of fstab only at its next reload, so the file itself is read. */
static int list_boot_mounts(sd_bus *bus, BootMounts *mounts, Error **reterr) {
        int r;

        r = boot_mounts_read_fstab(mounts, FSTAB_PATH);
        if (r < 0)
                return fail(reterr, r, FSTAB_PATH " cannot be read: %s", strerror(-r));

        r = add_enabled_units(bus, mounts);
        if (r < 0)
                return fail(reterr, r, "systemd does not list its mount units: %s", strerror(-r));
        return 0;
}

/* ---- the file systems that hold the data now ---- */

static bool is_active(const char *state) {
        return streq(state, "active") || streq(state, "reloading");
}

int data_mounts_list(sd_bus *bus, const char *data_dir, const char *wal_dir, char ***ret, Error **reterr) {
        _cleanup_free_ char *snap = format("%s/member/snap", data_dir), *wal = format("%s/member/wal", data_dir);
        _cleanup_strv_ char **directories = NULL, **mount_points = NULL;

        data_path_add_traversed(snap, &directories);
        data_path_add_traversed(wal_dir ?: wal, &directories);

        STRV_FOREACH (directory, directories) {
                _cleanup_free_ char *unit = unit_name_of(*directory, ".mount"), *state = NULL;

                if (strlen(unit) > UNIT_NAME_LENGTH_MAX)
                        continue;

                state = unit_read_property(bus, unit, "ActiveState");
                if (!state)
                        return fail(reterr, -EIO, "systemd does not report the state of %s", SHORT(unit));
                if (is_active(state))
                        strv_append(&mount_points, *directory);
        }

        *ret = TAKE_PTR(mount_points);
        return 0;
}

/* Returns whether the next boot will have a mount unit for this active mount. systemd also makes units for the mounts
 * that it finds in place, and keeps that of a deleted line of fstab until its next reload. */
static bool has_unit_at_boot(sd_bus *bus, const BootMounts *mounts, const char *mount_point, const char *unit) {
        _cleanup_free_ char *load = unit_read_property(bus, unit, "LoadState"), *source = NULL, *file = NULL;

        if (streq(load, "masked"))
                return false;
        if (boot_mounts_get(mounts, mount_point))
                return true;

        source = unit_read_property(bus, unit, "SourcePath");
        file = unit_read_property(bus, unit, "FragmentPath");
        return !streq(source, FSTAB_PATH) && file && *file && !path_is_below(file, "/run/systemd/transient");
}

static bool has_dependency(sd_bus *bus, const char *unit, const char *kind, const char *other) {
        _cleanup_strv_ char **list = NULL;

        return unit_read_list(bus, unit, kind, &list) >= 0 && strv_contains(list, other);
}

/* After= alone would let the unit start once the mount has failed. */
static bool starts_only_after(sd_bus *bus, const char *unit, const char *mount) {
        return has_dependency(bus, unit, "After", mount) &&
               (has_dependency(bus, unit, "Requires", mount) || has_dependency(bus, unit, "BindsTo", mount) ||
                has_dependency(bus, unit, "Requisite", mount));
}

static bool etcd_waits_for(sd_bus *bus, const BootMounts *mounts, const char *mount_point, const char *unit) {
        _cleanup_free_ char *automount = unit_name_of(mount_point, ".automount"), *state = NULL;
        const BootMount *line = boot_mounts_get(mounts, mount_point);

        if (starts_only_after(bus, DH_ETCD_UNIT, unit))
                return true;

        /* A unit with DefaultDependencies=no may start before the local file systems are mounted. */
        if (!has_dependency(bus, DH_ETCD_UNIT, "After", "sysinit.target"))
                return false;

        /* With an automount, etcd's first access waits for the file system. */
        state = unit_read_property(bus, automount, "ActiveState");
        if (is_active(state))
                return true;
        if (line && !line->unit)
                return line->time == MOUNT_EARLY;
        return starts_only_after(bus, "local-fs.target", unit);
}

static bool any_is_below(char *const *paths, const char *directory) {
        STRV_FOREACH (path, paths)
                if (path_is_below(*path, directory))
                        return true;
        return false;
}

static bool is_in_memory(const char *mount_point) {
        struct statfs fs;

        return statfs(mount_point, &fs) >= 0 && (fs.f_type == TMPFS_MAGIC || fs.f_type == RAMFS_MAGIC);
}

/* The list has each mount before those below it. A mount requires those above it, so it is searched backwards. */
static int judge_data_mounts(sd_bus *bus, const BootMounts *mounts, char *const *mount_points, HostFacts *facts,
                             Error **reterr) {
        _cleanup_strv_ char **awaited = NULL;
        int r;

        r = unit_read_list(bus, DH_ETCD_UNIT, "RequiresMountsFor", &awaited);
        if (r < 0)
                return fail(reterr, r, "systemd does not list the mounts of " DH_ETCD_UNIT ": %s", strerror(-r));

        for (size_t i = strv_length(mount_points); i > 0; i--) {
                const char *where = mount_points[i - 1];
                _cleanup_free_ char *unit = unit_name_of(where, ".mount");
                const BootMount *line = boot_mounts_get(mounts, where);

                if (line && streq(line->bind_from, where)) /* This mount changes only the options. */
                        continue;

                if (!any_is_below(mount_points + i, where) && is_in_memory(where))
                        facts->next_boot.data_in_memory = pool_text(&facts->pool, where);
                else if (!has_unit_at_boot(bus, mounts, where, unit))
                        facts->next_boot.data_not_mounted = pool_text(&facts->pool, where);
                else if (!any_is_below(awaited, where) && !etcd_waits_for(bus, mounts, where, unit))
                        facts->next_boot.data_not_awaited = pool_text(&facts->pool, where);
                else
                        strv_append(&awaited, where);
        }
        return 0;
}

static int add_data_mounts(sd_bus *bus, const BootMounts *mounts, HostFacts *facts, Error **reterr) {
        const char *data_dir = facts->data_directory.path ?: DH_ETCD_DATA_PARENT;
        _cleanup_strv_ char **mount_points = NULL;
        int r;

        r = data_mounts_list(bus, data_dir, facts->config.wal_dir, &mount_points, reterr);
        if (r < 0)
                return r;

        if (!mount_points && is_in_memory("/"))
                facts->next_boot.data_in_memory = "/";
        return judge_data_mounts(bus, mounts, mount_points, facts, reterr);
}

/* ---- a file system that the next boot adds ---- */

/* Returns 1 if the mount is not in place now, and 0 if it is, or if its unit is masked. An active automount counts as
 * in place, because the first access mounts the file system. */
static int is_pending(sd_bus *bus, const BootMount *mount, Error **reterr) {
        _cleanup_free_ char *unit = unit_name_of(mount->where, ".mount");
        _cleanup_free_ char *automount = unit_name_of(mount->where, ".automount");
        _cleanup_free_ char *load = NULL, *state = NULL, *automount_state = NULL;

        state = unit_read_property(bus, unit, "ActiveState");
        if (is_active(state))
                return 0;

        load = unit_read_property(bus, unit, "LoadState");
        automount_state = unit_read_property(bus, automount, "ActiveState");
        if (!state || !load || !automount_state)
                return fail(reterr, -EIO, "systemd does not report the state of %s", SHORT(unit));

        return !streq(load, "masked") && !streq(automount_state, "active");
}

/* Finds the mount that will hide a path after the next boot. Returns 1 if there is one, else 0. A bind mount that is in
 * place will show other files too, if a mount will hide its source. */
static int find_cover_of_path(sd_bus *bus, const BootMounts *mounts, const char *path, const BootMount **ret,
                              Error **reterr) {
        for (unsigned binds = 0; path && binds <= BINDS_MAX; binds++) {
                const BootMount *mount = boot_mounts_find(mounts, path);
                int r;

                if (!mount)
                        return 0;

                r = is_pending(bus, mount, reterr);
                if (r != 0) {
                        *ret = mount;
                        return r;
                }
                path = mount->bind_from;
        }
        return 0;
}

/* A mount may hide the database or the log alone. It may also hide a symbolic link that leads to them, so the directory
 * is looked up both by its real path and by the one that etcd uses. */
static int find_cover(sd_bus *bus, const BootMounts *mounts, const char *directory, const BootMount **ret,
                      Error **reterr) {
        static const char *const parts[] = { "member/snap", "member/wal" };
        _cleanup_free_ char *real = NULL;

        /* Another check reports a directory that cannot be resolved. */
        if (untrusted_path_resolve(directory, &real, NULL) < 0)
                real = copy_or_null(directory);

        for (size_t i = 0; i < ELEMENTSOF(parts); i++) {
                _cleanup_free_ char *path = format("%s/%s", real, parts[i]);
                int r;

                r = find_cover_of_path(bus, mounts, path, ret, reterr);
                if (r != 0)
                        return r;
        }

        if (streq(real, directory))
                return 0;
        return find_cover_of_path(bus, mounts, directory, ret, reterr);
}

/* A new node does not know the name of its future data directory. It reports the parent directory, which stands for all
 * that do not exist yet, and each directory in it that exists or contains a mount point. */
static void list_directories(const BootMounts *mounts, const HostFacts *facts, char ***list) {
        const char *const known[] = { DH_ETCD_DATA_PARENT, facts->data_directory.path, facts->config.wal_dir };
        _cleanup_free_ char *parent = NULL;
        const char *name;
        json_t *value;

        for (size_t i = 0; i < ELEMENTSOF(known); i++)
                if (known[i])
                        strv_append_once(list, known[i]);

        json_object_foreach ((json_t *) facts->data_directories, name, value) {
                _cleanup_free_ char *path = format(DH_ETCD_DATA_PARENT "/%s", name);

                strv_append_once(list, path);
        }

        if (untrusted_path_resolve(DH_ETCD_DATA_PARENT, &parent, NULL) < 0)
                return;

        FOREACH_ITEM (mount, mounts, items) {
                _cleanup_free_ char *path = NULL;

                if (!path_is_below(mount->where, parent) || streq(mount->where, parent))
                        continue;

                name = mount->where + strlen(parent) + 1;
                path = format(DH_ETCD_DATA_PARENT "/%.*s", (int) strcspn(name, "/"), name);
                strv_append_once(list, path);
        }
}

static int add_covers(sd_bus *bus, const BootMounts *mounts, HostFacts *facts, Error **reterr) {
        _cleanup_strv_ char **directories = NULL;
        int r;

        list_directories(mounts, facts, &directories);

        facts->covers = pool_calloc(&facts->pool, strv_length(directories), sizeof(CoverFacts));

        STRV_FOREACH (directory, directories) {
                const BootMount *mount = NULL;

                r = find_cover(bus, mounts, *directory, &mount, reterr);
                if (r < 0)
                        return r;
                if (r == 0)
                        continue;

                facts->covers[facts->n_covers++] = (CoverFacts){
                        .directory = pool_text(&facts->pool, *directory),
                        .mount_point = pool_text(&facts->pool, mount->where),
                        .unit = pool_text(&facts->pool, mount->unit),
                };
        }
        return 0;
}

static int add_facts(sd_bus *bus, HostFacts *facts, Error **reterr) {
        _cleanup_(boot_mounts_done) BootMounts mounts = {};
        int r;

        r = list_boot_mounts(bus, &mounts, reterr);
        if (r < 0)
                return r;

        r = add_covers(bus, &mounts, facts, reterr);
        if (r < 0)
                return r;

        return add_data_mounts(bus, &mounts, facts, reterr);
}

void boot_mounts_add_facts(sd_bus *bus, HostFacts *facts) {
        _cleanup_free_ Error *why = NULL;
        int r;

        r = add_facts(bus, facts, &why);
        if (r < 0)
                facts->next_boot.mounts_error = pool_text(&facts->pool, error_first_cause(why, r));
}
