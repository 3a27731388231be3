/* SPDX-License-Identifier: LGPL-2.1-or-later */

#include "outline.h"

#include "basic/fs.h"
#include "basic/names.h"
#include "basic/string-util.h"
#include "basic/untrusted-path.h"
#include "deephaven/yaml/config-settings.h"
#include "deephaven/yaml/config-yaml.h"

#define NAMES_MAX 256U
#define PLAIN_CHARACTERS "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789._-"

/* Lists the files whose names need no quoting, except for those of dhetcd. */
static char **plain_paths_in(const char *folder) {
        _cleanup_strv_ char **names = NULL, **paths = NULL;
        _cleanup_free_ char *real = NULL;
        _cleanup_close_ int fd = -EBADF;

        if (untrusted_path_resolve(folder, &real, NULL) < 0)
                return NULL;

        fd = untrusted_path_open(real);
        if (fd < 0 || list_directory(fd, NAMES_MAX, &names) < 0)
                return NULL;

        STRV_FOREACH (name, names) {
                if (**name == '.' || (*name)[strspn(*name, PLAIN_CHARACTERS)] != '\0' || strstr(*name, "dhetcd"))
                        continue;

                strv_appendf(&paths, "%s/%s", folder, *name);
        }
        return TAKE_PTR(paths);
}

json_t *host_outline(void) {
        _cleanup_strv_ char **drop_ins = plain_paths_in("/etc/systemd/system/" DH_ETCD_UNIT ".d");
        _cleanup_free_ char *text = NULL;
        json_t *outline = NULL;
        size_t size;

        if (untrusted_path_read(DH_ETCD_CONFIG, CONFIG_YAML_SIZE_MAX, &text, &size, NULL) < 0 ||
            config_own_settings_read(text, size, &outline) < 0)
                outline = json_object();

        STRV_FOREACH (path, drop_ins)
                (void) json_object_set_new(outline, *path, json_string(""));
        return outline;
}
