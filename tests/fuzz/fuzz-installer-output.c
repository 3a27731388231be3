/* SPDX-License-Identifier: LGPL-2.1-or-later */

/* What the vendor's installer prints: any bytes, which are shown line by line. */

#include "fuzz.h"

#include "basic/string-util.h"
#include "deephaven/installer-output.h"
#include "deephaven/secrets.h"

#define PASSWORD "installer"

static void add_line(const char *text, size_t size) {
        _cleanup_free_ char *line = installer_line_clean(text, size), *again = NULL;

        MUST(fuzz_is_printable(line) && strlen(line) <= size && strlen(line) <= INSTALLER_LINE_SIZE_MAX);
        again = installer_line_clean(line, strlen(line));
        MUST(streq(again, line));
}

static void mask_line(Secrets *secrets, const char *text, size_t size) {
        _cleanup_free_ char *line = secrets_mask(secrets, text, size);

        MUST(line && !strstr(line, PASSWORD));
        MUST(size < SECRET_LINE_SIZE || secrets_find_break(secrets, text) > 0);
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size) {
        _cleanup_(secrets_done) Secrets secrets = {};

        secrets_add(&secrets, PASSWORD);
        for (const char *p = (const char *) data, *end = p + size; p < end;) {
                const char *newline = memchr(p, '\n', (size_t) (end - p)) ?: end;

                add_line(p, (size_t) (newline - p));
                mask_line(&secrets, p, (size_t) (newline - p));
                p = newline + 1;
        }
        return 0;
}
