/* SPDX-License-Identifier: LGPL-2.1-or-later */

#include "backup-import.h"

#include <archive.h>
#include <fcntl.h>
#include <sys/stat.h>

#include "basic/error.h"
#include "basic/string-util.h"

#define BLOCK (256U * 1024U)

typedef struct archive Archive;
DEFINE_CLEANUP(Archive *, archive_free)

static int fail_to_unpack(Archive *a, const char *path, char **reterr) {
        return fail(reterr, -EBADMSG, "%s is damaged, or cannot be decompressed: %s", path,
                    SHORT(archive_error_string(a) ?: "invalid data"));
}

/* Returns 1, or 0 if the file is not compressed. */
static int decompress(int fd, const char *path, const char *scratch, ScratchFile *ret, char **reterr) {
        _cleanup_(archive_freep) Archive *a = archive_read_new();
        _cleanup_free_ char *block = malloc(BLOCK);
        struct archive_entry *entry;
        int r;

        if (!a || !block)
                return -ENOMEM;

        (void) archive_read_support_filter_all(a);
        (void) archive_read_support_format_raw(a);
        if (archive_read_open_fd(a, fd, BLOCK) != ARCHIVE_OK)
                return fail_to_unpack(a, path, reterr);
        if (archive_filter_code(a, 0) == ARCHIVE_FILTER_NONE)
                return 0;
        r = archive_read_next_header(a, &entry);
        if (r != ARCHIVE_OK && r != ARCHIVE_WARN)
                return fail_to_unpack(a, path, reterr);

        r = scratch_file_open(scratch, ret, reterr);
        if (r < 0)
                return r;

        for (;;) {
                ssize_t n = archive_read_data(a, block, BLOCK);

                if (n < 0)
                        return fail_to_unpack(a, path, reterr);
                if (n == 0)
                        return 1;
                r = scratch_file_append(ret, block, (size_t) n, reterr);
                if (r < 0)
                        return r;
        }
}

int backup_import(const char *path, const char *scratch, Backup **ret, char **reterr) {
        _cleanup_close_ int fd = open(path, O_RDONLY | O_CLOEXEC | O_NONBLOCK | O_NOCTTY);
        _cleanup_(scratch_file_done) ScratchFile unpacked = {};
        struct stat st;
        int r;

        if (fd < 0 || fstat(fd, &st) < 0 || !S_ISREG(st.st_mode) || st.st_size == 0)
                return backup_open(path, ret, reterr);

        r = decompress(fd, path, scratch, &unpacked, reterr);
        if (r < 0)
                return r;

        if (r == 0)
                return backup_open(path, ret, reterr);

        /* A backup without a manifest is as old as its file. */
        if (futimens(unpacked.fd, (struct timespec[]){ st.st_atim, st.st_mtim }) < 0)
                return -errno;
        return backup_open_fd(unpacked.fd, path, ret, reterr);
}

int backup_make_private(Backup *b, const char *scratch, char **reterr) {
        _cleanup_free_ char *block = malloc(BLOCK);
        int r;

        if (b->file)
                return 0;
        if (!block)
                return -ENOMEM;

        r = scratch_file_open(scratch, &b->scratch, reterr);
        if (r < 0)
                return r;

        for (uint64_t at = 0; at < b->bytes; at += BLOCK) {
                size_t size = b->bytes - at < BLOCK ? (size_t) (b->bytes - at) : BLOCK;

                r = backup_read(b, at, block, size, reterr);
                if (r < 0)
                        return r;

                r = scratch_file_append(&b->scratch, block, size, reterr);
                if (r < 0)
                        return r;
        }

        if (dup3(b->scratch.fd, b->fd, O_CLOEXEC) < 0)
                return -errno;
        b->offset = 0;
        b->file = b->scratch.path;
        return 0;
}
