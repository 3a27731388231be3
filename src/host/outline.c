/* SPDX-License-Identifier: LGPL-2.1-or-later */

#include "outline.h"

#include "basic/fs.h"
#include "basic/names.h"
#include "basic/string-util.h"
#include "basic/untrusted-path.h"
#include "deephaven/yaml/config-settings.h"
#include "deephaven/yaml/config-yaml.h"

#define NAMES_MAX 256U
#define ENTRIES_MAX 2048U
#define PLAIN_CHARACTERS "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789._-"

/* The folders belong to other accounts, whose links are not followed. */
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

static void add_outline_paths(json_t *outline, char *const *paths) {
        STRV_FOREACH (path, paths)
                if (json_object_size(outline) < ENTRIES_MAX)
                        (void) json_object_set_new(outline, *path, json_string(""));
}

json_t *host_outline(void) {
        static const char *const folders[] = { "/etc/systemd/system/" DH_ETCD_UNIT ".d", (DH_ETCD_LATEST),
                                               (DH_CLIENT_DIR) };
        _cleanup_free_ char *text = NULL;
        json_t *outline = NULL;
        size_t size;

        if (untrusted_path_read(DH_ETCD_CONFIG, CONFIG_YAML_SIZE_MAX, &text, &size, NULL) < 0 ||
            config_own_settings_read(text, size, &outline) < 0)
                outline = json_object();

        for (size_t i = 0; i < ELEMENTSOF(folders); i++) {
                _cleanup_strv_ char **paths = plain_paths_in(folders[i]);

                add_outline_paths(outline, paths);
                STRV_FOREACH (path, paths) {
                        _cleanup_strv_ char **below = plain_paths_in(*path);

                        add_outline_paths(outline, below);
                }
        }
        return outline;
}
