/* SPDX-License-Identifier: LGPL-2.1-or-later */

#include "host-requests.h"

#include <assert.h>
#include <stddef.h>

#include "basic/error.h"

typedef enum FieldType {
        FIELD_STRING,
        FIELD_BOOL,
        FIELD_INTEGER,
        FIELD_OBJECT,
        FIELD_ARRAY,
        FIELD_INLINE, /* an object whose members stand in the request itself */
} FieldType;

typedef struct Field {
        const char *name;
        FieldType type;
        size_t offset;
} Field;

/* A field whose member in the struct has another C type does not compile. */
/* clang-format off */
/* NOLINTBEGIN(bugprone-macro-parentheses): the arguments are types and names */
#define FIELD(method, member, type, c_type)                                                                            \
        { #member, type, _Generic(((method##Request *) NULL)->member, c_type: offsetof(method##Request, member)) }
/* NOLINTEND(bugprone-macro-parentheses) */
#define STRING(method, member)  FIELD(method, member, FIELD_STRING, const char *)
#define BOOL(method, member)    FIELD(method, member, FIELD_BOOL, bool)
#define INTEGER(method, member) FIELD(method, member, FIELD_INTEGER, int64_t)
#define OBJECT(method, member)  FIELD(method, member, FIELD_OBJECT, const json_t *)
#define ARRAY(method, member)   FIELD(method, member, FIELD_ARRAY, const json_t *)
#define INLINE(method, member)  FIELD(method, member, FIELD_INLINE, const json_t *)

static const Field lock_fields[] = {
        STRING(Lock, coordinator), OBJECT(Lock, plan), STRING(Lock, instead_of), BOOL(Lock, reopen),
};
static const Field unlock_fields[] = { STRING(Unlock, outcome) };
static const Field take_lock_fields[] = { ARRAY(TakeLock, from), STRING(TakeLock, coordinator) };
static const Field deliver_fields[] = {
        STRING(Deliver, package), STRING(Deliver, digest), STRING(Deliver, backup), INTEGER(Deliver, offset),
};
static const Field script_output_fields[] = { STRING(ScriptOutput, script) };
static const Field try_connect_fields[] = { ARRAY(TryConnect, urls) };
static const Field survey_fields[] = {
        ARRAY(Survey, peers), OBJECT(Survey, listen), OBJECT(Survey, clients), OBJECT(Survey, configure),
        STRING(Survey, etcd), STRING(Survey, etcd_user), BOOL(Survey, package), BOOL(Survey, cnf), BOOL(Survey, stay),
};
static const Field set_timer_fields[] = { STRING(SetTimer, node), OBJECT(SetTimer, schedule) };
static const Field standby_fields[] = { STRING(Standby, method) };
static const Field generate_fields[] = {
        INLINE(Generate, membership), ARRAY(Generate, servers), STRING(Generate, cluster_id),
};
static const Field unpack_fields[] = {
        INLINE(Unpack, membership), STRING(Unpack, number), OBJECT(Unpack, values), OBJECT(Unpack, settings),
        BOOL(Unpack, rehearsal),
};
static const Field configure_fields[] = {
        INLINE(Configure, membership), BOOL(Configure, check), STRING(Configure, made), OBJECT(Configure, values),
        STRING(Configure, peer_trust), STRING(Configure, client_trust), STRING(Configure, trust),
        ARRAY(Configure, clients), STRING(Configure, without), BOOL(Configure, renew),
        OBJECT(Configure, passwords), OBJECT(Configure, etcd_cluster_id),
};
static const Field enable_fields[] = { INTEGER(Enable, stall_timeout) };
static const Field prepare_data_directory_fields[] = { BOOL(PrepareDataDirectory, move_aside) };
static const Field fill_data_directory_fields[] = { STRING(FillDataDirectory, snapshot) };
static const Field defragment_fields[] = { BOOL(Defragment, check) };
static const Field renew_fields[] = { INLINE(Renew, membership), STRING(Renew, phase), STRING(Renew, number) };
static const Field restore_fields[] = {
        STRING(Restore, action), STRING(Restore, sha256), STRING(Restore, cluster), STRING(Restore, token),
        INTEGER(Restore, bump), BOOL(Restore, keep_used), STRING(Restore, kind), ARRAY(Restore, left_out),
};
static const Field manage_unit_fields[] = { STRING(ManageUnit, verb), OBJECT(ManageUnit, alone) };
/* clang-format on */

/* ---- writing ---- */

static int write_string(json_t *json, const char *name, const char *value) {
        return value ? json_object_set_new(json, name, json_string(value)) : 0;
}

static int write_json(json_t *json, const Field *field, const json_t *value) {
        if (!value)
                return 0;
        if (field->type == FIELD_INLINE)
                return json_object_update_new(json, json_deep_copy(value));
        return json_object_set_new(json, field->name, json_deep_copy(value));
}

static int write_field(json_t *json, const Field *field, const void *member) {
        switch (field->type) {
        case FIELD_STRING:
                return write_string(json, field->name, *(const char *const *) member);
        case FIELD_BOOL:
                return *(const bool *) member ? json_object_set_new(json, field->name, json_true()) : 0;
        case FIELD_INTEGER:
                return json_object_set_new(json, field->name, json_integer(*(const int64_t *) member));
        default:
                return write_json(json, field, *(const json_t *const *) member);
        }
}

static json_t *write_fields(const Field *fields, size_t n, const void *request) {
        _cleanup_json_ json_t *json = json_object();

        assert(request);

        if (!json)
                return NULL;

        for (size_t i = 0; i < n; i++)
                if (write_field(json, fields + i, (const char *) request + fields[i].offset) < 0)
                        return NULL;
        return TAKE_PTR(json);
}

/* ---- reading ---- */

/* Returns false if the value has the wrong type. */
static bool read_field(const Field *field, const json_t *value, void *member) {
        switch (field->type) {
        case FIELD_STRING:
                *(const char **) member = json_string_value(value);
                return json_is_string(value);
        case FIELD_BOOL:
                *(bool *) member = json_is_true(value);
                return json_is_boolean(value);
        case FIELD_INTEGER:
                *(int64_t *) member = json_integer_value(value);
                return json_is_integer(value) && json_integer_value(value) >= 0;
        default:
                *(const json_t **) member = value;
                return field->type == FIELD_ARRAY ? json_is_array(value) : json_is_object(value);
        }
}

static int read_fields(const char *method, const Field *fields, size_t n, const json_t *json, void *ret,
                       char **reterr) {
        static const char *const expected[] = {
                [FIELD_STRING] = "a string",  [FIELD_BOOL] = "true or false", [FIELD_INTEGER] = "an integer from 0 on",
                [FIELD_OBJECT] = "an object", [FIELD_ARRAY] = "an array",     [FIELD_INLINE] = "an object",
        };

        assert(ret);

        for (const Field *field = fields; field < fields + n; field++) {
                const json_t *value = field->type == FIELD_INLINE ? json : json_object_get(json, field->name);

                if (!value || json_is_null(value))
                        continue;
                if (!read_field(field, value, (char *) ret + field->offset))
                        return fail(reterr, -EINVAL, "the argument \"%s\" of %s must be %s", field->name, method,
                                    expected[field->type]);
        }
        return 0;
}

#define DEFINE(method, function)                                                                                       \
        json_t *function##_request_write(const method##Request *request) {                                             \
                return write_fields(function##_fields, ELEMENTSOF(function##_fields), request);                        \
        }                                                                                                              \
        int function##_request_read(const json_t *json, method##Request *ret, char **reterr) {                         \
                *ret = (method##Request){};                                                                            \
                return read_fields(#method, function##_fields, ELEMENTSOF(function##_fields), json, ret, reterr);      \
        }
HOST_REQUESTS(DEFINE)

int host_request_read(const char *method, const json_t *json, HostRequest *ret, char **reterr) {
        assert(method);
        assert(ret);

        *ret = (HostRequest){};

#define READ(name, function)                                                                                           \
        if (streq(method, #name))                                                                                      \
                return function##_request_read(json, &ret->function, reterr);
        HOST_REQUESTS(READ)

        return 0;
}
