/* SPDX-License-Identifier: LGPL-2.1-or-later */

#include "alloc.h"

#include <jansson.h>
#include <string.h>

/* _exit() skips the exit handlers, which could allocate or free what other threads are still using. */
void out_of_memory(void) {
        fprintf(stderr, "%s: Out of memory\n", program_invocation_short_name);
        _exit(EXIT_FAILURE);
}

void *check_alloc(void *p) {
        if (!p)
                out_of_memory();
        return p;
}

void *xmalloc(size_t size) {
        return check_alloc(malloc(size ?: 1));
}

void *xcalloc(size_t n, size_t size) {
        return check_alloc(calloc(n ?: 1, size ?: 1));
}

void *xrealloc(void *p, size_t size) {
        return check_alloc(realloc(p, size ?: 1));
}

void *xreallocarray(void *p, size_t n, size_t size) {
        return check_alloc(reallocarray(p, n ?: 1, size ?: 1));
}

char *xstrdup(const char *s) {
        return check_alloc(strdup(s));
}

char *xstrndup(const char *s, size_t n) {
        return check_alloc(strndup(s, n));
}

FILE *memstream_open(MemStream *m) {
        *m = (MemStream){};
        m->f = check_alloc(open_memstream(&m->text, &m->size));
        return m->f;
}

char *memstream_finish(MemStream *m) {
        if (ferror(m->f) || fclose(m->f) != 0)
                out_of_memory();
        return check_alloc(m->text);
}

__attribute__((constructor)) static void use_in_jansson(void) {
        json_set_alloc_funcs(xmalloc, free);
}
