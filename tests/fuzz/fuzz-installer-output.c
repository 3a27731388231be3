/* SPDX-License-Identifier: LGPL-2.1-or-later */

/* What the vendor's installer prints: any bytes, of which a few lines are shown and decide how it ended. */

#include "fuzz.h"

#include "basic/string-util.h"
#include "deephaven/installer-output.h"

static void add_line(InstallerOutput *output, const char *text, size_t size) {
        _cleanup_free_ char *line = installer_line_clean(text, size), *again = NULL;

        MUST(fuzz_is_printable(line) && strlen(line) <= size && strlen(line) <= INSTALLER_LINE_SIZE_MAX);
        again = installer_line_clean(line, strlen(line));
        MUST(streq(again, line));
        (void) installer_output_add(output, line);
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size) {
        InstallerOutput output = {};
        InstallerVerdict good, bad;

        for (const char *p = (const char *) data, *end = p + size; p < end;) {
                const char *newline = memchr(p, '\n', (size_t) (end - p)) ?: end;

                add_line(&output, p, (size_t) (newline - p));
                p = newline + 1;
        }
        /* A failure is never a success, and another failure never the expected one. */
        good = installer_output_verdict(&output, true);
        bad = installer_output_verdict(&output, false);
        MUST(bad != INSTALLER_SUCCEEDED);
        MUST(!output.other || (good != INSTALLER_FAILED_AS_EXPECTED && bad == INSTALLER_FAILED));
        return 0;
}
