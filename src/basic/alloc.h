/* SPDX-License-Identifier: LGPL-2.1-or-later */
#pragma once

/* Allocation that cannot fail. If memory runs out, the process prints one line and exits, and its job is recovered as
 * after any other crash. jansson allocates through these functions too, so it fails only for invalid input, such as
 * text that is not UTF-8.
 *
 * A size that comes from a file or a peer must still be checked against a limit before it is allocated. */

#include "cleanup.h"

#define _returns_nonnull_ __attribute__((returns_nonnull))

/* Exits instead of aborting, because a core file would contain passwords. */
_Noreturn void out_of_memory(void);

/* Returns its argument, which is the result of a library function that returns NULL only if memory runs out. */
void *check_alloc(void *p) _returns_nonnull_;

/* Like the functions of the C library, but they never return NULL, even for a size of 0. */
void *xmalloc(size_t size) _returns_nonnull_ _must_check_;
void *xcalloc(size_t n, size_t size) _returns_nonnull_ _must_check_;
void *xrealloc(void *p, size_t size) _returns_nonnull_ _must_check_;
void *xreallocarray(void *p, size_t n, size_t size) _returns_nonnull_ _must_check_;
char *xstrdup(const char *s) _returns_nonnull_ _must_check_;
char *xstrndup(const char *s, size_t n) _returns_nonnull_ _must_check_;

/* A stream that collects text in memory. memstream_finish() closes it, and returns the text, which the caller frees. */
typedef struct MemStream {
        FILE *f;
        char *text;
        size_t size;
} MemStream;

FILE *memstream_open(MemStream *m) _returns_nonnull_;
char *memstream_finish(MemStream *m) _returns_nonnull_ _must_check_;
