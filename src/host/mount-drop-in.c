/* SPDX-License-Identifier: LGPL-2.1-or-later */

#include "mount-drop-in.h"

#include "basic/fs.h"
#include "basic/names.h"
#include "basic/string-util.h"
#include "boot-mounts.h"
#include "deephaven/yaml/config-yaml.h"
#include "systemd/stopped-member.h"
#include "systemd/unit-run.h"
#include "systemd/unit-state.h"
#include "unit-files.h"

#define DROP_IN START_BLOCK_FOLDER "/dhetcd-mounts.conf"
#define DROP_IN_SIZE_MAX 65536U

/* The drop-in lists mount points instead of the data directory. Otherwise systemd would also mount a disk with "noauto"
 * that is not in use, and hide the data. */
static char *format_drop_in(char *const *mount_points) {
        MemStream stream;
        FILE *f = memstream_open(&stream);

        fputs("# Written by dhetcd. etcd must not start before the file systems with its data are mounted.\n[Unit]\n",
              f);
        STRV_FOREACH (path, mount_points) {
                fputs("RequiresMountsFor=", f);
                for (const char *c = *path; *c; c++) {
                        if (strchr(" \t\"'\\%", *c))
                                fputc(*c == '%' ? '%' : '\\', f);
                        fputc(*c, f);
                }
                fputc('\n', f);
        }
        return memstream_finish(&stream);
}

/* Returns 0 and sets *ret to NULL if the host needs no drop-in. */
static int make_text(const Call *c, char **ret, Error **reterr) {
        _cleanup_(config_yaml_freep) ConfigYaml *config = NULL;
        _cleanup_strv_ char **mount_points = NULL;
        int r;

        *ret = NULL;
        r = config_yaml_read(DH_ETCD_CONFIG, &config, reterr);
        if (r < 0)
                return r;

        r = data_mounts_list(c->bus, config->data_dir ?: DH_ETCD_DATA_PARENT, config->wal_dir, &mount_points, reterr);
        if (r < 0 || !mount_points)
                return r;

        STRV_FOREACH (path, mount_points)
                if (strpbrk(*path, "\r\n"))
                        return fail(reterr, -EINVAL, "the mount point %s contains a line break", SHORT(*path));

        *ret = format_drop_in(mount_points);
        return 0;
}

/* The file is written in place rather than on a copy, so that it gets the SELinux label of its directory. */
static int change_drop_in(const Call *c, const char *text, Error **reterr) {
        int r;

        r = unit_drop_ins_begin(c, reterr);
        if (r < 0)
                return r;

        r = text ? drop_in_write(START_BLOCK_FOLDER, DROP_IN, text, reterr) : unlink_durable(DROP_IN);
        if (r < 0)
                return text ? r : fail(reterr, r, DROP_IN " cannot be removed: %s", strerror(-r));

        call_event(c, EVENT_HOST_CHANGED, LOG_INFO,
                   text ? DROP_IN " now makes etcd wait for its data disk" : DROP_IN " was outdated, and is removed");
        return unit_drop_ins_end(c, reterr);
}

int mount_drop_in_update(const Call *c, Error **reterr) {
        _cleanup_free_ char *text = NULL, *before = NULL, *load = NULL;
        int r;

        r = make_text(c, &text, reterr);
        if (r < 0)
                return r;

        r = read_file(DROP_IN, DROP_IN_SIZE_MAX, /* follow= */ true, &before, NULL);
        if (r < 0 && r != -ENOENT)
                return fail_to_read(reterr, r, DROP_IN, DROP_IN_SIZE_MAX);
        if (!text && !before)
                return 0;

        r = streq(text, before) ? 0 : change_drop_in(c, text, reterr);
        if (r < 0)
                return r;

        /* systemd reads the drop-in of a new node together with the unit file. */
        load = unit_read_property(c->bus, DH_ETCD_UNIT, "LoadState");
        return streq(load, "not-found") ? 0 : unit_run_reload(c->bus, RELOAD_TIMEOUT, reterr);
}
