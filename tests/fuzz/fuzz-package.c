/* SPDX-License-Identifier: LGPL-2.1-or-later */

/* The configuration package, which another account can write and root unpacks. An input is a package, or a tar archive,
 * whose headers get their right checksums and which is packed here: else nearly all inputs would end there. */

#include "fuzz.h"

#include <archive.h>

#include "basic/string-util.h"
#include "deephaven/clients/package-update.h"
#include "deephaven/package-archive.h"
#include "deephaven/package.h"

#define BLOCK_SIZE 512U
#define TAR_SIZE_MAX (1024U * 1024U)

/* Tar's header: the size is at 124, the checksum, which counts itself as eight spaces, at 148. */
static void fix_checksums(uint8_t *tar, size_t size) {
        for (size_t at = 0; at + BLOCK_SIZE <= size;) {
                uint8_t *header = tar + at;
                char digits[13] = {};
                unsigned sum = 0;

                memcpy(digits, header + 124, 12);
                memset(header + 148, ' ', 8);
                for (size_t i = 0; i < BLOCK_SIZE; i++)
                        sum += header[i];
                if (sum > 8U * ' ') /* not all zeroes: the end */
                        (void) snprintf((char *) header + 148, 8, "%06o", sum);
                else
                        memset(header + 148, 0, 8);
                at += BLOCK_SIZE + (strtoul(digits, NULL, 8) % TAR_SIZE_MAX + BLOCK_SIZE - 1) / BLOCK_SIZE * BLOCK_SIZE;
        }
}

static size_t pack(const uint8_t *data, size_t size, char *ret, size_t room) {
        _cleanup_free_ uint8_t *tar = malloc(size + 1);
        struct archive_entry *entry = archive_entry_new();
        struct archive *a = archive_write_new();
        size_t packed = 0;

        memcpy(tar, data, size);
        fix_checksums(tar, size);
        archive_entry_set_filetype(entry, AE_IFREG);
        archive_entry_set_pathname(entry, "tar");
        archive_entry_set_size(entry, (int64_t) size);
        MUST(archive_write_set_format_raw(a) == ARCHIVE_OK && archive_write_add_filter_gzip(a) == ARCHIVE_OK);
        MUST(archive_write_set_filter_option(a, NULL, "compression-level", "0") == ARCHIVE_OK);
        MUST(archive_write_open_memory(a, ret, room, &packed) == ARCHIVE_OK);
        MUST(archive_write_header(a, entry) == ARCHIVE_OK);
        MUST(archive_write_data(a, tar, size) == (ssize_t) size && archive_write_close(a) == ARCHIVE_OK);
        archive_entry_free(entry);
        (void) archive_write_free(a);
        return packed;
}

/* Where the path of a link leads from its own directory: never above the top, dh-etcd. */
static void check_link(const char *path, const char *target) {
        int depth = -1;

        for (const char *p = path; *p; p++)
                depth += *p == '/';
        if (*target == '/') {
                MUST(!strstr(target, "/.."));
                MUST(!path_is_below(path, "dh-etcd/client") || path_is_below(target, "/etc/sysconfig"));
                return;
        }
        for (const char *p = target; *p; p += strcspn(p, "/"), p += *p == '/') {
                size_t n = strcspn(p, "/");

                if (n == 2 && memcmp(p, "..", 2) == 0)
                        depth--;
                else
                        depth += n > 0 && !(n == 1 && *p == '.');
                MUST(depth >= 0);
        }
}

/* What any tar may unpack as root. */
static void check_entry(const PackageEntry *e) {
        mode_t type = archive_entry_filetype(e->metadata), mode = archive_entry_perm(e->metadata);

        MUST(fuzz_is_printable(e->path) &&
             (*e->path == '\0' || streq(e->path, "dh-etcd") || strncmp(e->path, "dh-etcd/", strlen("dh-etcd/")) == 0));
        for (const char *p = e->path; *p; p += strcspn(p, "/"), p += *p == '/')
                MUST(*p != '/' && !(strcspn(p, "/") == 2 && memcmp(p, "..", 2) == 0));
        MUST(type == AE_IFREG || type == AE_IFDIR || type == AE_IFLNK);
        MUST(!(mode & 04000) && (type != AE_IFREG || !(mode & 02000)) && !archive_entry_hardlink(e->metadata));
        MUST((type == AE_IFREG) == package_entry_is_file(e));
        if (type == AE_IFLNK)
                check_link(e->path, archive_entry_symlink(e->metadata));
}

/* Packed and read again; NULL where it cannot be packed. */
static PackageArchive *repack(const PackageArchive *p, char **ret, size_t *ret_size) {
        _cleanup_free_ Error *why = NULL;
        PackageArchive *again = NULL;
        int r = package_archive_write(p, ret, ret_size, &why);

        MUST_EXPLAIN(r, why);
        if (r < 0)
                return NULL;
        MUST(package_archive_read(*ret, *ret_size, &again, NULL) >= 0 && again->n == p->n);
        return again;
}

/* What a format lacks, as the names of owners in the oldest, is made up at the first rewriting; from then on all stays
 * as it is. */
static void check_archive(const PackageArchive *p) {
        _cleanup_(package_archive_freep) PackageArchive *first = NULL, *second = NULL;
        _cleanup_free_ char *packed = NULL, *repacked = NULL;
        size_t size = 0, again = 0;

        for (size_t i = 0; i < p->n; i++) {
                check_entry(p->entries + i);
                for (size_t k = 0; k < i; k++)
                        MUST(!streq(p->entries[k].path, p->entries[i].path));
        }
        first = repack(p, &packed, &size);
        if (!first)
                return;
        for (size_t i = 0; i < p->n; i++)
                MUST(streq(p->entries[i].path, first->entries[i].path) &&
                     p->entries[i].size == first->entries[i].size &&
                     memcmp(p->entries[i].data ?: "", first->entries[i].data ?: "", p->entries[i].size) == 0);
        second = repack(first, &repacked, &again);
        MUST(second && package_archive_equal(first, second) && size == again && memcmp(packed, repacked, size) == 0);
}

static void check_info(const PackageInfo *info) {
        MUST(strv_length(info->nodes) == strv_length(info->names));
        STRV_FOREACH (node, info->nodes)
                MUST(address_check(*node) >= 0);
}

/* The package that a host keeps may be another account's. Without nodes there is nothing to change. */
static void check_update(PackageArchive *p) {
        _cleanup_free_ Error *why = NULL;
        size_t n = p->n;
        int r;

        r = package_update(p, &(Membership){}, &why);
        MUST_EXPLAIN(r, why);
        MUST(r <= 0 && p->n == n);
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size) {
        static char buffer[TAR_SIZE_MAX + TAR_SIZE_MAX / 8];
        bool is_package = size > 2 && data[0] == 0x1f && data[1] == 0x8b;
        _cleanup_(package_archive_freep) PackageArchive *p = NULL;
        _cleanup_(package_info_freep) PackageInfo *info = NULL;
        _cleanup_free_ Error *why = NULL, *why_not = NULL;
        const void *package = is_package ? (const void *) data : buffer;
        int r;

        if (size > TAR_SIZE_MAX)
                return 0;
        if (!is_package)
                size = pack(data, size, buffer, sizeof(buffer));

        r = package_archive_read(package, size, &p, &why);
        MUST_EXPLAIN(r, why);
        if (r >= 0)
                check_archive(p);
        r = package_inspect(fuzz_file("dh_etcd_config.tgz", package, size), &info, &why_not);
        MUST_EXPLAIN(r, why_not);
        MUST(r < 0 || p);
        if (r >= 0)
                check_info(info);
        if (p)
                check_update(p);
        return 0;
}
