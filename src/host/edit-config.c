/* SPDX-License-Identifier: LGPL-2.1-or-later */

#include "edit-config.h"

#include <fcntl.h>
#include <string.h>

#include "basic/error.h"
#include "basic/string-util.h"
#include "bus/names.h"
#include "request.h"
#include "deephaven/yaml/config-yaml.h"

#define EDITS_MAX 16U

char *call_package_path(const Call *c) {
        return format("%s/" PACKAGE_FOLDER "/" PACKAGE_NAME, c->dir);
}

/* A number or a boolean for etcd; those of auto-compaction are strings. */
static bool is_plain_value(const char *key, const char *value) {
        return value && strncmp(key, "auto-compaction", 15) != 0 &&
               (streq(value, "true") || streq(value, "false") ||
                (*value && value[strspn(value, "0123456789")] == '\0'));
}

int edit_config(const Stage *s, const json_t *values, char **reterr) {
        _cleanup_free_ char *path = NULL;
        ConfigEdit edits[EDITS_MAX];
        const char *key;
        json_t *value;
        size_t n = 0;
        int r;

        if (json_object_size(values) == 0)
                return 0;
        r = stage_path(s, DH_ETCD_CONFIG, &path, reterr);
        if (r < 0)
                return r;
        json_object_foreach ((json_t *) values, key, value) {
                if (n >= EDITS_MAX)
                        return fail(reterr, -E2BIG, "more than %u values for %s", EDITS_MAX, DH_ETCD_CONFIG);
                edits[n++] =
                        (ConfigEdit){ key, json_string_value(value), is_plain_value(key, json_string_value(value)) };
        }
        return config_yaml_edit_file(path, edits, n, reterr);
}
