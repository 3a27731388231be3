/* SPDX-License-Identifier: LGPL-2.1-or-later */

#include "package-listing.h"

#include <archive.h>
#include <archive_entry.h>
#include <inttypes.h>

#include "basic/fs.h"
#include "basic/string-util.h"
#include "package.h"

#define LISTED_MAX 1000U

static void log_entry(struct archive_entry *e, const EventContext *context) {
        const char *target = archive_entry_symlink(e) ?: archive_entry_hardlink(e);

        log_event(EVENT_REPORT_DETAIL, LOG_DEBUG, context, "Package entry: %s%s/%s %" PRId64 " %s%s%s",
                  archive_entry_strmode(e), SHORT(archive_entry_uname(e) ?: "?"), SHORT(archive_entry_gname(e) ?: "?"),
                  (int64_t) archive_entry_size(e), SHORT(archive_entry_pathname(e) ?: "?"), target ? " -> " : "",
                  SHORT(target ?: ""));
}

/* Returns true if all entries were logged. */
static bool log_entries(struct archive *a, const char *packed, size_t size, const EventContext *context) {
        if (archive_read_support_filter_gzip(a) != ARCHIVE_OK || archive_read_support_format_tar(a) != ARCHIVE_OK ||
            archive_read_open_memory(a, packed, size) != ARCHIVE_OK)
                return false;

        for (unsigned n = 0; n < LISTED_MAX; n++) {
                struct archive_entry *e;
                int status = archive_read_next_header(a, &e);

                if (status != ARCHIVE_OK && status != ARCHIVE_WARN)
                        return status == ARCHIVE_EOF;

                log_entry(e, context);
        }
        return false;
}

void package_log_listing(const char *path, const EventContext *context) {
        _cleanup_free_ char *packed = NULL;
        struct archive *a;
        size_t size;

        if (!path || read_file(path, PACKAGE_SIZE_MAX, /* follow= */ false, &packed, &size) < 0)
                return;

        a = check_alloc(archive_read_new());
        if (!log_entries(a, packed, size, context))
                log_event(EVENT_REPORT_DETAIL, LOG_DEBUG, context, "The list of the package's entries is incomplete");

        (void) archive_read_free(a);
        explicit_bzero(packed, size);
}
