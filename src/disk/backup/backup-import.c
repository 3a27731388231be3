/* SPDX-License-Identifier: LGPL-2.1-or-later */

#include "backup-import.h"

#include <archive.h>
#include <fcntl.h>
#include <sys/stat.h>
#include <zlib.h>

#include "basic/error.h"
#include "basic/string-util.h"

#define BLOCK (256U * 1024U)
#define LAYERS_MAX 4U
#define GZIP_ONLY (MAX_WBITS + 16)

typedef struct archive Archive;
DEFINE_CLEANUP(Archive *, archive_free)

static int fail_damaged(const char *path, const char *why, Error **reterr) {
        return fail(reterr, -EBADMSG, "%s is damaged, or cannot be decompressed: %s", path,
                    SHORT(why ?: "invalid data"));
}

static int fail_to_unpack(Archive *a, const char *path, Error **reterr) {
        return fail_damaged(path, archive_error_string(a), reterr);
}

/* ---- gzip, whose checksum libarchive does not verify ---- */

static bool is_gzip(int fd) {
        unsigned char magic[2];

        return pread(fd, magic, sizeof(magic), 0) == sizeof(magic) && magic[0] == 0x1f && magic[1] == 0x8b;
}

static void end_inflating(z_stream *z) {
        (void) inflateEnd(z);
}

/* Inflates all pending input. A gzip file may have several members, each padded with zeros. *between is true between
 * two members. */
static int inflate_input(z_stream *z, bool *between, unsigned char *block, const ScratchFile *to, const char *path,
                         Error **reterr) {
        do {
                int k, r;

                for (; *between && z->avail_in > 0 && *z->next_in == 0; z->next_in++)
                        z->avail_in--;
                if (*between && z->avail_in == 0)
                        return 0;

                z->next_out = block;
                z->avail_out = BLOCK;
                k = inflate(z, Z_NO_FLUSH);
                if (k != Z_OK && k != Z_STREAM_END && k != Z_BUF_ERROR)
                        return fail_damaged(path, z->msg, reterr);

                r = scratch_file_append(to, block, BLOCK - z->avail_out, reterr);
                if (r < 0)
                        return r;

                *between = k == Z_STREAM_END;
                if (*between && inflateReset(z) != Z_OK)
                        return -EIO;
        } while (z->avail_in > 0 || z->avail_out == 0);
        return 0;
}

static int gunzip(int fd, const char *path, const char *scratch, ScratchFile *ret, Error **reterr) {
        _cleanup_free_ unsigned char *input = xmalloc(BLOCK), *output = xmalloc(BLOCK);
        _cleanup_(end_inflating) z_stream z = {};
        bool between = false;
        int r;

        if (inflateInit2(&z, GZIP_ONLY) != Z_OK)
                out_of_memory();

        r = scratch_file_open(scratch, ret, reterr);
        if (r < 0)
                return r;

        for (off_t at = 0;;) {
                ssize_t n = pread(fd, input, BLOCK, at);

                if (n < 0)
                        return fail(reterr, -errno, "%s cannot be read: %s", path, strerror(errno));
                if (n == 0)
                        return between ? 1 : fail_damaged(path, "it is truncated", reterr);
                at += n;

                z.next_in = input;
                z.avail_in = (unsigned) n;
                r = inflate_input(&z, &between, output, ret, path, reterr);
                if (r < 0)
                        return r;
        }
}

/* ---- any compression ---- */

static void support_all_but_gzip(Archive *a) {
        static int (*const filters[])(Archive *) = {
                archive_read_support_filter_bzip2, archive_read_support_filter_compress,
                archive_read_support_filter_grzip, archive_read_support_filter_lrzip,
                archive_read_support_filter_lz4,   archive_read_support_filter_lzip,
                archive_read_support_filter_lzma,  archive_read_support_filter_lzop,
                archive_read_support_filter_rpm,   archive_read_support_filter_uu,
                archive_read_support_filter_xz,    archive_read_support_filter_zstd,
        };

        for (size_t i = 0; i < ELEMENTSOF(filters); i++)
                (void) filters[i](a);
        archive_clear_error(a);
}

/* Returns 1, or 0 if the file is not compressed. */
static int decompress(int fd, const char *path, const char *scratch, ScratchFile *ret, Error **reterr) {
        _cleanup_(archive_freep) Archive *a = check_alloc(archive_read_new());
        _cleanup_free_ char *block = xmalloc(BLOCK);
        struct archive_entry *entry;
        int r;

        if (is_gzip(fd))
                return gunzip(fd, path, scratch, ret, reterr);
        if (lseek(fd, 0, SEEK_SET) < 0)
                return -errno;

        support_all_but_gzip(a);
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

int backup_import(const char *path, const char *scratch, Backup **ret, Error **reterr) {
        _cleanup_close_ int fd = open(path, O_RDONLY | O_CLOEXEC | O_NONBLOCK | O_NOCTTY);
        _cleanup_(scratch_file_done) ScratchFile unpacked = {};
        struct stat st;
        int r;

        if (fd < 0 || fstat(fd, &st) < 0 || !S_ISREG(st.st_mode) || st.st_size == 0)
                return backup_open(path, ret, reterr);

        r = backup_check_start(fd, path, reterr);
        if (r < 0)
                return r;

        for (unsigned layer = 0; layer < LAYERS_MAX; layer++) {
                _cleanup_(scratch_file_done) ScratchFile next = {};

                r = decompress(unpacked.path ? unpacked.fd : fd, path, scratch, &next, reterr);
                if (r < 0)
                        return r;
                if (r == 0)
                        break;

                scratch_file_done(&unpacked);
                unpacked = next;
                next = (ScratchFile){};
        }
        if (!unpacked.path)
                return backup_open(path, ret, reterr);

        /* A backup without a manifest is as old as its file. */
        if (futimens(unpacked.fd, (struct timespec[]){ st.st_atim, st.st_mtim }) < 0)
                return -errno;
        return backup_open_fd(unpacked.fd, path, ret, reterr);
}

int backup_make_private(Backup *b, const char *scratch, Error **reterr) {
        _cleanup_free_ char *block = xmalloc(BLOCK);
        int r;

        if (b->file)
                return 0;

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
