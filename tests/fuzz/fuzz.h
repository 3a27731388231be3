/* SPDX-License-Identifier: LGPL-2.1-or-later */
#pragma once

/* What the fuzz targets share. A target is one function, which libFuzzer calls with one input after another; a property
 * that does not hold ends the process, and libFuzzer writes the input to a file. */

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "basic/cleanup.h"

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size);

#define MUST(condition)                                                                                                \
        do {                                                                                                           \
                if (!(condition)) {                                                                                    \
                        fprintf(stderr, "%s:%d: not so: %s\n", __FILE__, __LINE__, #condition);                        \
                        abort();                                                                                       \
                }                                                                                                      \
        } while (false)
/* Every failure has a text, and only a failure has one. */
#define MUST_EXPLAIN(r, why) MUST(!(why) == ((r) >= 0))

/* A folder of this process alone, below $TMPDIR; whoever set that removes it. */
const char *fuzz_dir(void);

/* Writes the input to a file of fuzz_dir() and returns the path, which the next call overwrites. */
const char *fuzz_file(const char *name, const void *data, size_t size);

/* The first line of an input is a parameter of the test where it ends with a NUL: *data and *size become what follows
 * it. Otherwise, as in the files of seeds/, it is `otherwise`. Borrowed. */
const char *fuzz_parameter(const uint8_t **data, size_t *size, const char *otherwise);

/* Valid UTF-8 without control characters. */
bool fuzz_is_printable(const char *text);
