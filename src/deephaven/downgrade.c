/* SPDX-License-Identifier: LGPL-2.1-or-later */

#include "downgrade.h"

#include <ctype.h>

#include "basic/names.h"
#include "basic/string-util.h"
#include "installer.h"

bool deephaven_version_is_older(const char *version, const char *other) {
        if (!version || !other)
                return false;

        while (isdigit((unsigned char) *version) && isdigit((unsigned char) *other)) {
                char *version_end, *other_end;
                unsigned long long a = strtoull(version, &version_end, 10), b = strtoull(other, &other_end, 10);

                if (a != b)
                        return a < b;

                version = version_end + (*version_end == '.');
                other = other_end + (*other_end == '.');
        }
        return false;
}

static char *read_cnf_version(const char *path) {
        _cleanup_(cluster_cnf_freep) ClusterCnf *cnf = NULL;

        if (!path || cluster_cnf_read(path, &cnf, NULL) < 0)
                return NULL;
        return copy_or_null(installer_version(&(Installer){ .cnf = cnf }));
}

/* The link comes first, because the installed cluster.cnf is still the old one after an unfinished upgrade. */
static char *read_installed_version(void) {
        _cleanup_free_ char *latest = realpath(DH_LATEST, NULL);
        const char *name = latest ? basename(latest) : "", *dash = strrchr(name, '-');

        if (dash)
                name = dash + 1;

        /* A version consists of at least three numbers. */
        if (name[strspn(name, "0123456789.")] == '\0' && strchr(name, '.') != strrchr(name, '.'))
                return xstrdup(name);
        return read_cnf_version(CNF_INSTALLED);
}

int downgrade_check_version(const char *dir, const char *version, Error **reterr) {
        _cleanup_free_ char *installed = NULL;

        if (!version)
                return 0;

        installed = read_installed_version();
        if (!deephaven_version_is_older(version, installed))
                return 0;

        return fail(reterr, -EUCLEAN, "the installer in %s would downgrade Deephaven from %s to %s", dir, installed,
                    version);
}

int downgrade_check_dir(const char *dir, Error **reterr) {
        _cleanup_free_ char *path = format("%s/" CNF_FILE, dir), *version = read_cnf_version(path);

        return downgrade_check_version(dir, version, reterr);
}

char *installer_dir_unless_older(char *dir) {
        if (!dir || downgrade_check_dir(dir, NULL) >= 0)
                return dir;

        free(dir);
        return NULL;
}
