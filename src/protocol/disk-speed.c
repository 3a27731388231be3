/* SPDX-License-Identifier: LGPL-2.1-or-later */

#include "disk-speed.h"

static int by_value(const void *a, const void *b) {
        uint64_t x = *(const uint64_t *) a, y = *(const uint64_t *) b;

        return (x > y) - (x < y);
}

uint64_t sync_median(uint64_t *usec, size_t n) {
        if (n == 0)
                return 0;

        qsort(usec, n, sizeof(uint64_t), by_value);
        return usec[(n - 1) / 2];
}
