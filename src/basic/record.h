/* SPDX-License-Identifier: LGPL-2.1-or-later */
#pragma once

/* A record is a struct that is sent or stored as a JSON object. One table of fields serves its reader and its writer:
 *
 *      typedef struct Lease {                          DEFINE_RECORD(Lease, lease,
 *              Pool *pool;                                     FIELD(job, .required = true),
 *              const char *job;                                FIELD(holder.uid, .absent = -1),
 *              struct { int64_t uid; } holder;                 FIELD_LIST(hosts, lease_host));
 *              const LeaseHost *hosts;
 *              size_t n_hosts;
 *      } Lease;
 *      DECLARE_RECORD(Lease, lease);
 *
 * The members own nothing. In a record that was read they point into its pool, which lease_done() frees; a writer may
 * point them anywhere. A reader ignores keys that it does not know, and takes null for absent, so that releases can
 * add members. */

#include <stddef.h>

#include "error.h"
#include "json-util.h"
#include "pool.h"

typedef enum FieldType {
        FIELD_TYPE_BOOL,
        FIELD_TYPE_INT,
        FIELD_TYPE_UNSIGNED,
        FIELD_TYPE_INT64,
        FIELD_TYPE_UINT64, /* written as the int64_t with the same bits */
        FIELD_TYPE_STRING,
        FIELD_TYPE_STRV,
        FIELD_TYPE_JSON,
        FIELD_TYPE_RECORD,
        FIELD_TYPE_POINTER,
        FIELD_TYPE_LIST,
        FIELD_TYPE_DERIVED,
} FieldType;

/* What the writer does with a member that is NULL, or a number or bool that equals Field.absent. */
typedef enum FieldEmpty {
        EMPTY_DEFAULT, /* a NULL string, JSON value or record is omitted; a NULL list is written as [] */
        EMPTY_OMIT,
        EMPTY_NULL,
} FieldEmpty;

typedef struct RecordType RecordType;

typedef struct Field {
        const char *member;
        FieldType type;
        size_t offset, count_offset;
        const RecordType *(*record)(void);
        json_t *(*derive)(const void *record); /* computes the value that is written; may be NULL */

        const char *key; /* NULL: the member's name. "a.b" is the key b of the object a */
        FieldEmpty empty;
        int64_t absent; /* what a number or a bool is read as if it is absent */
        bool required;
        bool flat; /* the keys of a nested record stand beside those of its parent */
} Field;

struct RecordType {
        size_t size;
        const Field *fields;
        size_t n_fields;
        int (*upgrade)(void *record, Pool **pool); /* completes a record of an earlier release; may be NULL */
};

/* Returns -EBADMSG, with the key in *reterr, if a value has the wrong type or a required one is absent. `ret` is
 * overwritten, and points into `json` and the pool. */
int record_read(const RecordType *type, const json_t *json, Pool **pool, void *ret, Error **reterr) _must_check_;

/* The same for a record that begins with its own pool, which then holds a reference to `json`. The record is empty
 * after a failure. */
int record_read_owned(const RecordType *type, const json_t *json, void *ret, Error **reterr) _must_check_;

/* Cannot fail. Strings are stored byte for byte, and json_encode() rejects those that are not UTF-8. The result shares
 * no JSON with the record, so several threads may write the same one. */
json_t *record_write(const RecordType *type, const void *record);

/* Overwrites `ret` with a copy that points into the pool. The record must have all its required members. */
void record_copy(const RecordType *type, const void *record, Pool **pool, void *ret);

/* For a record whose members are stored one by one. The reader leaves a member empty if it cannot read its value. The
 * writer returns the value of the member at `offset`, and its key. */
typedef const json_t *(*RecordLookup)(const void *source, const char *key);
void record_read_members(const RecordType *type, RecordLookup lookup, const void *source, Pool **pool, void *ret);
json_t *record_write_member(const RecordType *type, const void *record, size_t offset, const char **ret_key);

/* Read and write a record in a file, as json-file.h has it. Loading returns -ENOENT if there is none. */
int record_load(const RecordType *type, const char *path, void *ret, Error **reterr) _must_check_;
int record_save(const RecordType *type, const char *path, const void *record, Error **reterr) _must_check_;

/* clang-format off */
/* For a struct that only occurs inside other records, and so needs no pool. */
#define DECLARE_RECORD_PART(Type, name)                                                                                \
        typedef Type name##_struct;                                                                                    \
        const RecordType *name##_type(void)

#define DECLARE_RECORD(Type, name)                                                                                     \
        DECLARE_RECORD_PART(Type, name);                                                                               \
        _unused_ _must_check_ static inline int name##_read(const json_t *json, Type *ret, Error **reterr) {           \
                return record_read_owned(name##_type(), json, ret, reterr);                                            \
        }                                                                                                              \
        _unused_ static inline json_t *name##_write(const Type *record) {                                              \
                return record_write(name##_type(), record);                                                            \
        }                                                                                                              \
        _unused_ _must_check_ static inline int name##_load(const char *path, Type *ret, Error **reterr) {             \
                return record_load(name##_type(), path, ret, reterr);                                                  \
        }                                                                                                              \
        _unused_ _must_check_ static inline int name##_save(const char *path, const Type *record, Error **reterr) {    \
                return record_save(name##_type(), path, record, reterr);                                               \
        }                                                                                                              \
        _unused_ static inline void name##_done(Type *record) {                                                        \
                pool_free(record->pool);                                                                               \
                *record = (Type){};                                                                                    \
        }                                                                                                              \
        _Static_assert(offsetof(Type, pool) == 0, "a record begins with its pool")

#define DEFINE_RECORD(Type, name, ...) DEFINE_UPGRADED_RECORD(Type, name, NULL, __VA_ARGS__)
#define DEFINE_UPGRADED_RECORD(Type, name, upgrade, ...)                                                               \
        const RecordType *name##_type(void) {                                                                          \
                typedef Type Self;                                                                                     \
                static const Field fields[] = { __VA_ARGS__ };                                                         \
                static const RecordType type = { sizeof(Self), fields, ELEMENTSOF(fields), upgrade };                  \
                return &type;                                                                                          \
        }                                                                                                              \
        _Static_assert(__builtin_types_compatible_p(Type, name##_struct), "the record is declared with another type")

/* The member's C type decides the JSON type. `const json_t *` is for maps whose keys are data, such as settings. */
#define FIELD(m, ...)                                                                                                  \
        { .member = #m, .offset = offsetof(Self, m),                                                                   \
          .type = _Generic(((Self *) NULL)->m,                                                                         \
                bool: FIELD_TYPE_BOOL, int: FIELD_TYPE_INT, unsigned: FIELD_TYPE_UNSIGNED,                             \
                int64_t: FIELD_TYPE_INT64, uint64_t: FIELD_TYPE_UINT64, const char *: FIELD_TYPE_STRING,               \
                char *const *: FIELD_TYPE_STRV, const json_t *: FIELD_TYPE_JSON), __VA_ARGS__ }

/* A nested record: a struct, or a pointer to one that is NULL if it is absent. */
#define FIELD_RECORD(m, name, ...)                                                                                     \
        { .member = #m, .offset = offsetof(Self, m), .record = name##_type,                                            \
          .type = _Generic(((Self *) NULL)->m, name##_struct: FIELD_TYPE_RECORD,                                       \
                name##_struct *: FIELD_TYPE_POINTER, const name##_struct *: FIELD_TYPE_POINTER), __VA_ARGS__ }

/* An array of records, with its length in the size_t n_MEMBER. It is read as NULL only if it is absent. */
#define FIELD_LIST(m, name, ...) FIELD_ARRAY(m, n_##m, name, __VA_ARGS__)
#define FIELD_ARRAY(m, count, name, ...)                                                                               \
        { .member = #m, .offset = offsetof(Self, m), .record = name##_type,                                            \
          .count_offset = _Generic(((Self *) NULL)->count, size_t: offsetof(Self, count)),                             \
          .type = _Generic(*((Self *) NULL)->m, name##_struct: FIELD_TYPE_LIST), __VA_ARGS__ }

/* A value that is computed from the record when that is written, and is ignored when it is read. */
#define FIELD_DERIVED(name, function) { .member = (name), .type = FIELD_TYPE_DERIVED, .derive = (function) }
/* clang-format on */

#define FOREACH_ITEM(item, record, m)                                                                                  \
        for (__typeof__(*(record)->m) *item = (record)->m; item && item < (record)->m + (record)->n_##m; item++)
