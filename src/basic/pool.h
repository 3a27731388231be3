/* SPDX-License-Identifier: LGPL-2.1-or-later */
#pragma once

/* Allocations that are freed together. NULL is an empty pool. */

#include <jansson.h>

#include "alloc.h"

typedef struct Pool Pool;

Pool *pool_free(Pool *pool);
DEFINE_CLEANUP(Pool *, pool_free)

/* These take ownership, also on failure, and return their argument. */
void *pool_take(Pool **pool, void *memory);
json_t *pool_take_json(Pool **pool, json_t *json);
char **pool_take_strv(Pool **pool, char **list);

void *pool_calloc(Pool **pool, size_t n, size_t size); /* not NULL for n == 0 */
char *pool_strdup(Pool **pool, const char *s);         /* NULL for NULL */
char *pool_format(Pool **pool, const char *fmt, ...) _printf_(2, 3);

/* Copies for a record that will be written: a text that is not UTF-8 is made printable. pool_texts() returns an empty
 * list for NULL. */
char *pool_text(Pool **pool, const char *s);
char **pool_texts(Pool **pool, char *const *list);
