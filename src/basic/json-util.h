/* SPDX-License-Identifier: LGPL-2.1-or-later */
#pragma once

#include <jansson.h>
#include <stdlib.h>

#include "cleanup.h"
#include "string-util.h"

#define _cleanup_json_ _cleanup_(json_decrefp)

/* A member of an object as a string; NULL where it is absent or no string. Borrowed. */
static inline const char *json_get_string(const json_t *object, const char *key) {
        return json_string_value(json_object_get(object, key));
}

/* A member of an object as an integer; `otherwise` where it is absent or no integer. */
static inline json_int_t json_get_integer(const json_t *object, const char *key, json_int_t otherwise) {
        const json_t *value = json_object_get(object, key);

        return json_is_integer(value) ? json_integer_value(value) : otherwise;
}

/* Whether the string is in the array. What is no array has none. */
static inline bool json_has_string(const json_t *array, const char *s) {
        for (size_t i = 0; i < json_array_size(array); i++)
                if (s && streq(json_string_value(json_array_get(array, i)), s))
                        return true;
        return false;
}

/* Joins the strings of an array, with "?" for other values. Caller frees. */
static inline char *json_join(const json_t *array, const char *separator) {
        _cleanup_strv_ char **all = NULL;

        for (size_t i = 0; i < json_array_size(array); i++)
                strv_append(&all, json_string_value(json_array_get(array, i)) ?: "?");
        return strv_join(all, separator);
}

/* An array of the strings. */
static inline json_t *json_from_strv(char *const *list) {
        json_t *array = json_array();

        for (; list && *list; list++)
                json_array_append_new(array, json_string_nocheck(*list));
        return array;
}

/* Stores the string as it is. Like a record's writer, this leaves the test for UTF-8 to json_encode(). A NULL value
 * is omitted. */
static inline void json_set_string(json_t *object, const char *key, const char *value) {
        json_object_set_new_nocheck(object, key, json_string_nocheck(value));
}

/* Returns an object of strings. The arguments are its keys and values in turn. */
#define JSON_STRINGS(...) json_from_pairs((const char *const[]){ __VA_ARGS__, NULL })
static inline json_t *json_from_pairs(const char *const *pairs) {
        json_t *object = json_object();

        for (; *pairs; pairs += 2)
                json_set_string(object, pairs[0], pairs[1]);
        return object;
}

#if JANSSON_VERSION_HEX < 0x020d00 /* 2.13 */
static inline int json_object_update_new(json_t *object, json_t *other) {
        _cleanup_json_ json_t *taken = other;

        return json_object_update(object, taken);
}
#endif
