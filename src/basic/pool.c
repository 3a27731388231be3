/* SPDX-License-Identifier: LGPL-2.1-or-later */

#include "pool.h"

#include "string-util.h"

struct Pool {
        Pool *next;
        void *item;
        void (*release)(void *item);
};

Pool *pool_free(Pool *pool) {
        while (pool) {
                Pool *next = pool->next;

                pool->release(pool->item);
                free(pool);
                pool = next;
        }
        return NULL;
}

static void *take(Pool **pool, void *item, void (*release)(void *item)) {
        Pool *entry;

        if (!item)
                return NULL;

        entry = xmalloc(sizeof(Pool));
        *entry = (Pool){ *pool, item, release };
        *pool = entry;
        return item;
}

static void release_json(void *json) {
        json_decref(json);
}

static void release_strv(void *list) {
        strv_free(list);
}

void *pool_take(Pool **pool, void *memory) {
        return take(pool, memory, free);
}

json_t *pool_take_json(Pool **pool, json_t *json) {
        return take(pool, json, release_json);
}

char **pool_take_strv(Pool **pool, char **list) {
        return take(pool, list, release_strv);
}

void *pool_calloc(Pool **pool, size_t n, size_t size) {
        return pool_take(pool, xcalloc(n, size));
}

char *pool_strdup(Pool **pool, const char *s) {
        return pool_take(pool, copy_or_null(s));
}

char *pool_format(Pool **pool, const char *fmt, ...) {
        va_list ap;
        char *text;

        va_start(ap, fmt);
        text = format_args(fmt, ap);
        va_end(ap);
        return pool_take(pool, text);
}

char *pool_text(Pool **pool, const char *s) {
        char *copy = pool_strdup(pool, s);

        if (copy && !text_is_utf8(copy))
                text_make_printable(copy);
        return copy;
}

char **pool_texts(Pool **pool, char *const *list) {
        size_t n = strv_length(list);
        char **copy = pool_calloc(pool, n + 1, sizeof(char *));

        for (size_t i = 0; i < n; i++)
                copy[i] = pool_text(pool, list[i]);
        return copy;
}
