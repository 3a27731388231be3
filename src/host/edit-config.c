/* SPDX-License-Identifier: LGPL-2.1-or-later */

#include "edit-config.h"

#include <fcntl.h>
#include <string.h>

#include "basic/advice.h"
#include "basic/error.h"
#include "basic/names.h"
#include "basic/string-util.h"
#include "basic/untrusted-path.h"
#include "protocol/method-files.h"

#define EDITS_MAX 16U

char *call_package_path(const Call *c) {
        return format("%s/" PACKAGE_FOLDER "/" PACKAGE_NAME, c->dir);
}

int stage_read_config(const Stage *s, ConfigYaml **ret, Error **reterr) {
        _cleanup_free_ char *path = NULL;
        int r;

        r = stage_path(s, DH_ETCD_CONFIG, &path, reterr);
        if (r < 0)
                return r;
        return config_yaml_read(path, ret, reterr);
}

/* A number or a boolean for etcd; those of auto-compaction are strings. */
static bool is_plain_value(const char *key, const char *value) {
        return value && strncmp(key, "auto-compaction", 15) != 0 &&
               (streq(value, "true") || streq(value, "false") ||
                (*value && value[strspn(value, "0123456789")] == '\0'));
}

/* Returns the number of edits, which borrow from `values`. */
static int list_edits(const json_t *values, ConfigEdit ret[static EDITS_MAX], Error **reterr) {
        const char *key;
        json_t *value;
        size_t n = 0;

        json_object_foreach ((json_t *) values, key, value) {
                if (n >= EDITS_MAX)
                        return fail(reterr, -E2BIG, "more than %u values for %s", EDITS_MAX, DH_ETCD_CONFIG);
                ret[n++] = (ConfigEdit){ key, json_string_value(value), is_plain_value(key, json_string_value(value)) };
        }
        return (int) n;
}

int edit_config(const Stage *s, const json_t *values, Error **reterr) {
        _cleanup_free_ char *path = NULL;
        ConfigEdit edits[EDITS_MAX];
        int n, r;

        n = list_edits(values, edits, reterr);
        if (n <= 0)
                return n;

        r = stage_path(s, DH_ETCD_CONFIG, &path, reterr);
        if (r < 0)
                return r;

        return config_yaml_edit_file(path, edits, (size_t) n, reterr);
}

int edit_config_prove(const json_t *values, Error **reterr) {
        _cleanup_free_ char *text = NULL, *edited = NULL;
        ConfigEdit edits[EDITS_MAX];
        size_t size, edited_size;
        int n, r;

        n = list_edits(values, edits, reterr);
        if (n <= 0)
                return n;

        r = untrusted_path_read(DH_ETCD_CONFIG, CONFIG_YAML_SIZE_MAX, &text, &size, reterr);
        if (r < 0)
                return r;

        r = config_yaml_edit(text, size, edits, (size_t) n, &edited, &edited_size, reterr);
        if (r < 0)
                return fail_prefix(reterr, r, "%s", DH_ETCD_CONFIG);
        if (r > 0)
                return fail(reterr, -EUCLEAN, "%s lacks the values that the job has written", DH_ETCD_CONFIG,
                            advise_text("Stop the process that rewrites it"));
        return 0;
}
