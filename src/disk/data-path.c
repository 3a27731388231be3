/* SPDX-License-Identifier: LGPL-2.1-or-later */

#include "data-path.h"

#include <libgen.h>
#include <mntent.h>
#include <stdbool.h>
#include <string.h>

#include "basic/config.h"
#include "basic/advice.h"
#include "basic/names.h"
#include "basic/string-util.h"
#include "deephaven/yaml/config-yaml.h"

static bool is_below(const char *path, const char *dir) {
        size_t n = strlen(dir);

        while (n > 0 && dir[n - 1] == '/')
                n--;
        return strncmp(path, dir, n) == 0 && path[n] == '/';
}

static bool is_of_system(const char *path) {
        static char *const dirs[] = { "/bin",   "/boot",           "/dev",  "/etc",  "/lib",
                                      "/lib64", "/proc",           "/root", "/sbin", "/sys",
                                      "/usr",   "/var/lib/dhetcd", NULL };

        return strv_covers(dirs, path);
}

int data_path_find(const char *path, const char *elsewhere, char **ret, Error **reterr) {
        DataPlace p;
        int r;

        r = data_place_find(path, &p, reterr);
        if (r < 0)
                return r;
        if (is_of_system(path) || (!is_below(path, DH_ETCD_DATA_ROOT) && !(elsewhere && is_below(path, elsewhere))))
                return fail(reterr, -EPERM, "the data directory '%s' is not below " DH_ETCD_DATA_ROOT, SHORT(path),
                            advise_text("If that is intended, set DataDirectory= to its parent directory in the "
                                        "section [etcd] of /etc/dhetcd/dhetcd.conf"));
        if (is_of_system(p.path))
                return fail(reterr, -EINVAL, "the data directory '%s' resolves to '%s'", SHORT(path), SHORT(p.path));
        *ret = xstrdup(p.path);
        return 0;
}

int data_path_find_configured(const char *path, char **ret, Error **reterr) {
        _cleanup_(config_freep) Config *config = NULL;
        int r = config_load(NULL, &config, NULL, reterr);

        return r < 0 ? r : data_path_find(path, config->data_directory, ret, reterr);
}

int mount_is_read_only(const char *mount_table, const char *path) {
        FILE *f = setmntent(mount_table, "re");
        char buffer[2 * PATH_MAX];
        struct mntent mount;
        size_t longest = 0;
        int result = -ENODATA;

        if (!f)
                return -errno;

        /* A later mount hides an earlier one at the same place. */
        while (getmntent_r(f, &mount, buffer, sizeof(buffer))) {
                if (strlen(mount.mnt_dir) < longest || (!streq(path, mount.mnt_dir) && !is_below(path, mount.mnt_dir)))
                        continue;

                longest = strlen(mount.mnt_dir);
                result = hasmntopt(&mount, MNTOPT_RO) != NULL;
        }
        endmntent(f);
        return result;
}

/* The sandbox of dhetcdd makes most directories read-only. The mounts of PID 1 show the host without that sandbox. */
static Advice *advise_on_read_only(const char *dir) {
        bool is_allowed = streq(dir, DH_ETCD_DATA_ROOT) || is_below(dir, DH_ETCD_DATA_ROOT);
        int r;

        r = mount_is_read_only("/proc/1/mounts", dir);
        if (r > 0)
                return advise("A disk error can make a file system read-only. To check for one, run",
                              "journalctl -k -p warning");
        if (r < 0 && is_allowed)
                return advise("To see how it is mounted, run", "findmnt --target %s", SHELL_QUOTED(dir));
        if (is_allowed)
                return advise("It was mounted read-only when dhetcdd started. To use the current mount, run",
                              "systemctl restart dhetcdd");
        return advise(PURPOSE("To allow it, add ReadWritePaths=%s to [Service] with this command", dir),
                      "systemctl edit dhetcdd");
}

int data_path_check_writable(const char *path, Error **reterr) {
        char copy[PATH_MAX], *above = copy;
        int r;

        if (strlen(path) >= sizeof(copy))
                return -ENAMETOOLONG;
        strcpy(copy, path);
        do
                above = dirname(above);
        while (access(above, F_OK) < 0 && errno == ENOENT && !streq(above, "/"));

        if (access(above, W_OK) >= 0)
                return 0;

        r = -errno;
        return fail(reterr, r, "%s cannot be written: %s", above, strerror(-r),
                    r == -EROFS ? advise_on_read_only(above) : NULL);
}

int data_place_find_own(DataPlace *ret, Error **reterr) {
        _cleanup_(config_yaml_freep) ConfigYaml *config = NULL;
        _cleanup_free_ char *real = NULL;
        int r = config_yaml_read(DH_ETCD_CONFIG, &config, reterr);

        if (r < 0)
                return r;
        if (!config->data_dir)
                return fail(reterr, -ENOKEY, "%s has no data-dir", DH_ETCD_CONFIG);
        r = data_path_find_configured(config->data_dir, &real, reterr);
        return r < 0 ? r : data_place_find(real, ret, reterr);
}

/* Adds "/A", "/A/B" and so on for the path "/A/B/…". */
static void add_prefixes(const char *path, char ***list) {
        for (const char *end = path; end[0] && end[1];) {
                _cleanup_free_ char *prefix = NULL;

                end = strchrnul(end + 1, '/');
                prefix = xstrndup(path, (size_t) (end - path));
                strv_append_once(list, prefix);
        }
}

void data_path_add_traversed(const char *path, char ***list) {
        _cleanup_strv_ char **prefixes = NULL;

        if (path[0] != '/')
                return;

        add_prefixes(path, &prefixes);
        STRV_FOREACH (prefix, prefixes) {
                _cleanup_free_ char *real = realpath(*prefix, NULL);

                if (real)
                        add_prefixes(real, list);
        }
}
