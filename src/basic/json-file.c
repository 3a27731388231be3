/* SPDX-License-Identifier: LGPL-2.1-or-later */

#include "json-file.h"

#include "advice.h"
#include "fs.h"

#define FILE_SIZE_MAX (8U * 1024U * 1024U)

int record_take_format(json_t *record, const char *path, Error **reterr) {
        const json_t *version = json_object_get(record, "format");

        if (!version)
                return 0;
        if (!json_is_integer(version) || json_integer_value(version) < 1)
                return fail(reterr, -EBADMSG, "%s is damaged: its format version is invalid", path);
        if (json_integer_value(version) > RECORD_FORMAT)
                return fail(reterr, -EPROTONOSUPPORT,
                            "%s has format %" JSON_INTEGER_FORMAT ", and dhetcd " DHETCD_VERSION
                            " reads formats up to %d",
                            path, json_integer_value(version), RECORD_FORMAT,
                            advise_text("Install the newer dhetcd that wrote it"));
        (void) json_object_del(record, "format");
        return 0;
}

json_t *record_with_format(const json_t *record) {
        json_t *copy = json_pack("{si}", "format", RECORD_FORMAT);

        json_object_update_missing(copy, (json_t *) record);
        return copy;
}

static int check_text(const json_t *v, const char *name, Error **reterr) {
        const char *key;
        json_t *member;
        size_t i;
        int r;

        if (json_is_string(v) && !text_is_utf8(json_string_value(v)))
                return fail(reterr, -EILSEQ, "the value of \"%s\" is not UTF-8", name);

        json_array_foreach (v, i, member) {
                r = check_text(member, name, reterr);
                if (r < 0)
                        return r;
        }
        json_object_foreach ((json_t *) v, key, member) {
                if (!text_is_utf8(key))
                        return fail(reterr, -EILSEQ, "the name \"%s\" is not UTF-8", SHORT(key));

                r = check_text(member, key, reterr);
                if (r < 0)
                        return r;
        }
        return 0;
}

int json_check_text(const json_t *v, Error **reterr) {
        return check_text(v, "", reterr);
}

int json_encode(const json_t *v, size_t flags, char **ret, Error **reterr) {
        int r;

        /* json_dumps() would cut an invalid key short without reporting it. */
        r = json_check_text(v, reterr);
        if (r < 0)
                return r;

        *ret = json_dumps(v, flags);
        return *ret ? 0 : -EINVAL;
}

int json_file_read(const char *path, json_t **ret, Error **reterr) {
        _cleanup_json_ json_t *v = NULL;
        _cleanup_free_ char *text = NULL;
        int r = read_file(path, FILE_SIZE_MAX, /* follow= */ false, &text, NULL);

        if (r == -ENOENT)
                return r;
        if (r < 0)
                return fail_to_read(reterr, r, path, FILE_SIZE_MAX);
        v = json_loads(text, JSON_REJECT_DUPLICATES, NULL);
        if (!v)
                return fail(reterr, -EBADMSG, "%s is damaged", path);
        r = record_take_format(v, path, reterr);
        if (r < 0)
                return r;
        *ret = TAKE_PTR(v);
        return 0;
}

int json_file_write(const char *path, const json_t *v, Error **reterr) {
        _cleanup_json_ json_t *record = json_is_object(v) ? record_with_format(v) : json_incref((json_t *) v);
        _cleanup_free_ char *text = NULL;
        int r;

        r = json_encode(record, JSON_INDENT(2), &text, reterr);
        if (r < 0)
                return fail_prefix(reterr, r, "%s cannot be written", path);

        r = write_file_durable(path, text, strlen(text), 0600, (uid_t) -1, (gid_t) -1);
        return r < 0 ? fail(reterr, r, "%s cannot be written: %s", path, strerror(-r)) : 0;
}
