/* SPDX-License-Identifier: LGPL-2.1-or-later */

#include "record-array.h"

#include <assert.h>

static const char *only_key(const RecordType *type) {
        assert(type->n_fields == 1 && type->fields->type == FIELD_TYPE_LIST && !type->fields->key);

        return type->fields->member;
}

int record_read_array(const RecordType *type, const json_t *array, void *ret, Error **reterr) {
        _cleanup_json_ json_t *object = json_pack("{sO?}", only_key(type), array);

        return record_read_owned(type, object, ret, reterr);
}

json_t *record_write_array(const RecordType *type, const void *record) {
        _cleanup_json_ json_t *object = record_write(type, record);

        return json_incref(json_object_get(object, only_key(type)));
}
