/* SPDX-License-Identifier: LGPL-2.1-or-later */

#include "record.h"

#include <assert.h>
#include <limits.h>

#include "json-file.h"

#define KEY_MAX 64U

static const char *key_of(const Field *f) {
        return f->key ?: f->member;
}

/* Copies the first component of a dotted key. Returns the rest, or NULL if the component is the last one. */
static const char *split_key(const char *key, char ret[static KEY_MAX]) {
        size_t n = strcspn(key, ".");

        assert(n < KEY_MAX);

        memcpy(ret, key, n);
        ret[n] = '\0';
        return key[n] == '.' ? key + n + 1 : NULL;
}

/* ---- reading ---- */

static int wrong_type(const Field *f, const char *expected, Error **reterr) {
        return fail(reterr, -EBADMSG, "\"%s\" is not %s", key_of(f), expected);
}

static int find_value(const Field *f, const json_t *json, const json_t **ret, Error **reterr) {
        char component[KEY_MAX];

        for (const char *rest = f->flat ? NULL : key_of(f); rest && json;) {
                if (!json_is_object(json))
                        return wrong_type(f, "in an object", reterr);

                rest = split_key(rest, component);
                json = json_object_get(json, component);
                if (json_is_null(json))
                        json = NULL;
        }
        *ret = json;
        return 0;
}

static int read_number(const Field *f, const json_t *value, void *member, Error **reterr) {
        int64_t n = value ? json_integer_value(value) : f->absent;

        if (value && !json_is_integer(value))
                return wrong_type(f, "an integer", reterr);

        switch (f->type) {
        case FIELD_TYPE_INT:
                if (n < INT_MIN || n > INT_MAX)
                        return wrong_type(f, "in range", reterr);
                *(int *) member = (int) n;
                return 0;
        case FIELD_TYPE_UNSIGNED:
                if (n < 0 || n > UINT_MAX)
                        return wrong_type(f, "in range", reterr);
                *(unsigned *) member = (unsigned) n;
                return 0;
        default:
                *(int64_t *) member = n;
                return 0;
        }
}

static int read_strv(const Field *f, const json_t *value, Pool **pool, const char ***ret, Error **reterr) {
        const char **list;

        if (!value)
                return 0;
        if (!json_is_array(value))
                return wrong_type(f, "an array", reterr);

        list = pool_calloc(pool, json_array_size(value) + 1, sizeof(char *));

        for (size_t i = 0; i < json_array_size(value); i++) {
                list[i] = json_string_value(json_array_get(value, i));
                if (!list[i])
                        return wrong_type(f, "an array of strings", reterr);
        }
        *ret = list;
        return 0;
}

static int read_fields(const RecordType *type, const json_t *json, Pool **pool, char *record, Error **reterr);

static int read_nested(const Field *f, const json_t *value, Pool **pool, void *nested, Error **reterr) {
        int r;

        if (value && !json_is_object(value))
                return wrong_type(f, f->type == FIELD_TYPE_LIST ? "an array of objects" : "an object", reterr);

        r = read_fields(f->record(), value, pool, nested, reterr);
        if (r == -EBADMSG && !f->flat)
                return fail_prefix(reterr, r, "in \"%s\"", key_of(f));
        return r;
}

static int read_pointer(const Field *f, const json_t *value, Pool **pool, void **ret, Error **reterr) {
        void *nested;
        int r;

        if (!value)
                return 0;

        nested = pool_calloc(pool, 1, f->record()->size);

        r = read_nested(f, value, pool, nested, reterr);
        if (r < 0)
                return r;

        *ret = nested;
        return 0;
}

static int read_list(const Field *f, const json_t *value, Pool **pool, char *record, Error **reterr) {
        size_t n = json_array_size(value), size = f->record()->size;
        char *items;

        if (!value)
                return 0;
        if (!json_is_array(value))
                return wrong_type(f, "an array", reterr);

        items = pool_calloc(pool, n, size);

        for (size_t i = 0; i < n; i++) {
                int r = read_nested(f, json_array_get(value, i), pool, items + i * size, reterr);
                if (r < 0)
                        return r;
        }
        *(void **) (record + f->offset) = items;
        *(size_t *) (record + f->count_offset) = n;
        return 0;
}

static int read_field(const Field *f, const json_t *value, Pool **pool, char *record, Error **reterr) {
        void *member = record + f->offset;

        switch (f->type) {
        case FIELD_TYPE_DERIVED:
                return 0;
        case FIELD_TYPE_BOOL:
                if (value && !json_is_boolean(value))
                        return wrong_type(f, "a boolean", reterr);
                *(bool *) member = value ? json_is_true(value) : f->absent != 0;
                return 0;
        case FIELD_TYPE_STRING:
                if (value && !json_is_string(value))
                        return wrong_type(f, "a string", reterr);
                *(const char **) member = json_string_value(value);
                return 0;
        case FIELD_TYPE_STRV:
                return read_strv(f, value, pool, member, reterr);
        case FIELD_TYPE_JSON:
                *(const json_t **) member = value;
                return 0;
        case FIELD_TYPE_RECORD:
                return read_nested(f, value, pool, member, reterr);
        case FIELD_TYPE_POINTER:
                return read_pointer(f, value, pool, member, reterr);
        case FIELD_TYPE_LIST:
                return read_list(f, value, pool, record, reterr);
        default:
                return read_number(f, value, member, reterr);
        }
}

/* `json` is NULL for a nested record that is absent: its members get their defaults, and none is required. */
static int read_fields(const RecordType *type, const json_t *json, Pool **pool, char *record, Error **reterr) {
        for (const Field *f = type->fields; f < type->fields + type->n_fields; f++) {
                const json_t *value = NULL;
                int r;

                r = find_value(f, json, &value, reterr);
                if (r < 0)
                        return r;
                if (json && !value && f->required)
                        return fail(reterr, -EBADMSG, "\"%s\" is missing", key_of(f));

                r = read_field(f, value, pool, record, reterr);
                if (r < 0)
                        return r;
        }

        if (json && type->upgrade)
                return type->upgrade(record, pool);
        return 0;
}

int record_read(const RecordType *type, const json_t *json, Pool **pool, void *ret, Error **reterr) {
        assert(pool);
        assert(ret);

        memset(ret, 0, type->size);
        if (!json_is_object(json))
                return fail(reterr, -EBADMSG, "a JSON object was expected");

        return read_fields(type, json, pool, ret, reterr);
}

int record_read_owned(const RecordType *type, const json_t *json, void *ret, Error **reterr) {
        _cleanup_(pool_freep) Pool *pool = NULL;
        int r;

        memset(ret, 0, type->size);
        if (json)
                pool_take_json(&pool, json_incref((json_t *) json));

        r = record_read(type, json, &pool, ret, reterr);
        if (r < 0) {
                memset(ret, 0, type->size);
                return r;
        }
        *(Pool **) ret = TAKE_PTR(pool);
        return 0;
}

void record_read_members(const RecordType *type, RecordLookup lookup, const void *source, Pool **pool, void *ret) {
        memset(ret, 0, type->size);
        for (const Field *f = type->fields; f < type->fields + type->n_fields; f++) {
                const json_t *value = lookup(source, key_of(f));

                (void) read_field(f, json_is_null(value) ? NULL : value, pool, ret, NULL);
        }
}

int record_load(const RecordType *type, const char *path, void *ret, Error **reterr) {
        _cleanup_json_ json_t *json = NULL;
        int r;

        r = json_file_read(path, &json, reterr);
        if (r < 0)
                return r;

        r = record_read_owned(type, json, ret, reterr);
        if (r == -EBADMSG)
                return fail_prefix(reterr, r, "%s is damaged", path);
        return r;
}

/* ---- writing ---- */

static int64_t number_of(const Field *f, const void *member) {
        switch (f->type) {
        case FIELD_TYPE_BOOL:
                return *(const bool *) member;
        case FIELD_TYPE_INT:
                return *(const int *) member;
        case FIELD_TYPE_UNSIGNED:
                return *(const unsigned *) member;
        default:
                return *(const int64_t *) member;
        }
}

static bool is_nullable(const Field *f) {
        return f->type == FIELD_TYPE_STRING || f->type == FIELD_TYPE_JSON || f->type == FIELD_TYPE_POINTER;
}

static bool is_empty(const Field *f, const void *member) {
        if (f->type == FIELD_TYPE_RECORD)
                return false;
        if (is_nullable(f) || f->type == FIELD_TYPE_STRV || f->type == FIELD_TYPE_LIST)
                return !*(void *const *) member;
        return number_of(f, member) == f->absent;
}

static json_t *write_list(const RecordType *type, const char *items, size_t n) {
        json_t *array = json_array();

        for (size_t i = 0; i < n; i++)
                json_array_append_new(array, record_write(type, items + i * type->size));
        return array;
}

static json_t *write_value(const Field *f, const char *record) {
        const void *member = record + f->offset;

        if (f->derive)
                return f->derive(record);
        if (f->empty == EMPTY_NULL && is_empty(f, member))
                return json_null();

        switch (f->type) {
        case FIELD_TYPE_BOOL:
                return json_boolean(*(const bool *) member);
        case FIELD_TYPE_STRING:
                return json_string_nocheck(*(const char *const *) member);
        case FIELD_TYPE_STRV:
                return json_from_strv(*(char *const *const *) member);
        case FIELD_TYPE_JSON:
                return json_deep_copy(*(const json_t *const *) member);
        case FIELD_TYPE_RECORD:
                return record_write(f->record(), member);
        case FIELD_TYPE_POINTER:
                return record_write(f->record(), *(void *const *) member);
        case FIELD_TYPE_LIST:
                return write_list(f->record(), *(void *const *) member, *(const size_t *) (record + f->count_offset));
        default:
                return json_integer(number_of(f, member));
        }
}

static void write_field(const Field *f, const char *record, json_t *object) {
        _cleanup_json_ json_t *value = write_value(f, record);
        const char *rest = key_of(f);
        char component[KEY_MAX];

        if (f->flat) {
                json_object_update(object, value);
                return;
        }

        while ((rest = split_key(rest, component))) {
                if (!json_object_get(object, component))
                        json_object_set_new(object, component, json_object());
                object = json_object_get(object, component);
        }
        json_object_set(object, component, value);
}

json_t *record_write(const RecordType *type, const void *record) {
        json_t *object = json_object();

        assert(record);

        for (const Field *f = type->fields; f < type->fields + type->n_fields; f++) {
                bool omits = f->empty == EMPTY_OMIT || (f->empty == EMPTY_DEFAULT && is_nullable(f));

                if (!omits || !is_empty(f, (const char *) record + f->offset))
                        write_field(f, record, object);
        }
        return object;
}

void record_copy(const RecordType *type, const void *record, Pool **pool, void *ret) {
        const json_t *json = pool_take_json(pool, record_write(type, record));
        _unused_ int r = record_read(type, json, pool, ret, NULL);

        assert(r >= 0);
}

json_t *record_write_member(const RecordType *type, const void *record, size_t offset, const char **ret_key) {
        const Field *f = type->fields;

        while (f->offset != offset) {
                f++;
                assert(f < type->fields + type->n_fields);
        }

        *ret_key = key_of(f);
        if (is_nullable(f) && is_empty(f, (const char *) record + offset))
                return json_null();
        return write_value(f, record);
}

int record_save(const RecordType *type, const char *path, const void *record, Error **reterr) {
        _cleanup_json_ json_t *json = record_write(type, record);

        return json_file_write(path, json, reterr);
}
