/* SPDX-License-Identifier: LGPL-2.1-or-later */

#include "scheduled-shutdown.h"

#include "basic/fs.h"
#include "basic/string-util.h"

#define KEY "USEC="
#define FILE_SIZE_MAX 65536U
#define DIGITS_MAX 17U /* A longer number is thousands of years away, and may not fit into a JSON integer. */

uint64_t scheduled_shutdown_parse(const char *text) {
        for (const char *key = strstr(text, KEY); key; key = strstr(key + 1, KEY)) {
                const char *value = key + strlen(KEY);
                size_t digits = strspn(value, "0123456789");

                if (key > text && key[-1] != '\n')
                        continue;
                if (digits > 0 && digits <= DIGITS_MAX && digits == strcspn(value, "\r\n"))
                        return strtoull(value, NULL, 10);
        }
        return 0;
}

uint64_t scheduled_shutdown_of_this_host(void) {
        _cleanup_free_ char *text = NULL;

        if (read_file(SCHEDULED_SHUTDOWN_FILE, FILE_SIZE_MAX, /* follow= */ false, &text, NULL) < 0)
                return 0;
        return scheduled_shutdown_parse(text);
}
