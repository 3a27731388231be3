/* SPDX-License-Identifier: LGPL-2.1-or-later */

/* gzip and tar are taken apart in two passes: zlib unpacks all of it under a limit and verifies its checksum, and
 * libarchive reads the tar from memory. libarchive itself neither checks gzip's checksum nor reads on to its end. */

#include "package-archive.h"

#include <archive.h>
#include <stdint.h>
#include <zlib.h>

#include "basic/fs.h"
#include "basic/string-util.h"
#include "package-check.h"
#include "package.h"

#define UNPACKED_MAX (64U * 1024U * 1024U)
#define ENTRIES_MAX 4096U
#define GZIP_FORMAT (16 + MAX_WBITS)
#define CHUNK_SIZE (256U * 1024U)

DEFINE_CLEANUP(struct archive *, archive_read_free)
DEFINE_CLEANUP(struct archive *, archive_write_free)

/* Bytes that grow, are limited, and are wiped when freed. */
typedef struct Secret {
        char *data;
        size_t size, room;
} Secret;

static void secret_done(Secret *s) {
        if (s->data)
                explicit_bzero(s->data, s->room);
        free(s->data);
}

/* Room for `more` bytes and a NUL. realloc() would leave a copy behind. */
static void secret_reserve(Secret *s, size_t more) {
        size_t room = s->room > 0 ? s->room : CHUNK_SIZE;
        char *grown;

        if (s->size + more < s->room)
                return;
        while (room <= s->size + more)
                room *= 2;
        grown = xmalloc(room);
        if (s->data) {
                memcpy(grown, s->data, s->size);
                explicit_bzero(s->data, s->room);
                free(s->data);
        }
        s->data = grown;
        s->room = room;
}

static void package_entry_done(PackageEntry *e) {
        archive_entry_free(e->metadata);
        free(e->path);
        if (e->data)
                explicit_bzero(e->data, e->size);
        free(e->data);
}

void package_archive_remove(PackageArchive *p, const char *path) {
        size_t kept = 0;

        for (size_t i = 0; i < p->n; i++) {
                if (path_is_below(p->entries[i].path, path))
                        package_entry_done(p->entries + i);
                else
                        p->entries[kept++] = p->entries[i];
        }
        p->n = kept;
}

PackageArchive *package_archive_free(PackageArchive *p) {
        if (!p)
                return NULL;
        for (size_t i = 0; i < p->n; i++)
                package_entry_done(p->entries + i);
        free(p->entries);
        free(p);
        return NULL;
}

static int fail_damaged_archive(struct archive *a, const char *what, Error **reterr) {
        return fail(reterr, -EBADMSG, "%s: %s", what, archive_error_string(a) ?: "damaged");
}

/* libarchive warns of a name that is not ASCII, since our locale is "C". It keeps the name's bytes all the same. */
static bool header_is_whole(struct archive *a, int result) {
        const char *text = archive_error_string(a) ?: "";

        return result == ARCHIVE_OK ||
               (result == ARCHIVE_WARN && (strstr(text, "can't be converted from") || strstr(text, "Can't translate")));
}

static int gunzip(const void *packed, size_t size, Secret *ret, Error **reterr) {
        _cleanup_(inflateEnd) z_stream z = { .next_in = (Bytef *) packed, .avail_in = (uInt) size };
        int result;

        if (size < 2 || memcmp(packed, "\x1f\x8b", 2) != 0)
                return fail(reterr, -EBADMSG, "it is not a gzip file");
        if (inflateInit2(&z, GZIP_FORMAT) != Z_OK)
                out_of_memory();

        do {
                secret_reserve(ret, CHUNK_SIZE);
                z.next_out = (Bytef *) ret->data + ret->size;
                z.avail_out = CHUNK_SIZE;
                result = inflate(&z, Z_NO_FLUSH);
                ret->size = z.total_out;
                if (ret->size > UNPACKED_MAX)
                        return fail(reterr, -EBADMSG, "it is larger than %u bytes when unpacked", UNPACKED_MAX);
        } while (result == Z_OK);

        if (result != Z_STREAM_END)
                return fail(reterr, -EBADMSG, "it is damaged: %s", z.msg ?: "it is truncated");

        /* Zeros may follow the gzip stream, as tar writes them to fill a block. */
        for (size_t i = 0; i < z.avail_in; i++)
                if (z.next_in[i] != 0)
                        return fail(reterr, -EBADMSG, "it is damaged: other data follows its end");
        return 0;
}

static int read_data(struct archive *a, PackageEntry *e, Error **reterr) {
        size_t size = (size_t) archive_entry_size(e->metadata), done = 0;

        if (size > UNPACKED_MAX)
                return fail(reterr, -EBADMSG, "entry '%s' is too large", e->path);
        e->data = xmalloc(size + 1);
        e->size = size;
        e->data[size] = '\0';

        while (done < size) {
                ssize_t n = archive_read_data(a, e->data + done, size - done);

                if (n < 0)
                        return fail_damaged_archive(a, e->path, reterr);
                if (n == 0)
                        return fail(reterr, -EBADMSG, "entry '%s' is truncated", e->path);
                done += (size_t) n;
        }

        return 0;
}

/* tar stores the second name of a file as a hard link. Returns the earlier entry that has the content, or NULL. */
static const PackageEntry *find_original(const PackageArchive *p, struct archive_entry *metadata) {
        const char *target = archive_entry_hardlink(metadata);

        for (size_t i = 0; target && i < p->n; i++)
                if (package_entry_is_file(p->entries + i) &&
                    streq(archive_entry_pathname(p->entries[i].metadata), target))
                        return p->entries + i;
        return NULL;
}

static bool has_xattr(struct archive_entry *e, const char *wanted) {
        const char *name;
        const void *value;
        size_t size;

        (void) archive_entry_xattr_reset(e);
        while (archive_entry_xattr_next(e, &name, &value, &size) == ARCHIVE_OK)
                if (streq(name, wanted))
                        return true;
        return false;
}

/* libarchive 3.3 writes each xattr in two spellings and reads both, so every rewrite would double them. */
static void copy_each_xattr_once(struct archive_entry *from, struct archive_entry *to) {
        const char *name;
        const void *value;
        size_t size;

        archive_entry_xattr_clear(to);
        (void) archive_entry_xattr_reset(from);
        while (archive_entry_xattr_next(from, &name, &value, &size) == ARCHIVE_OK)
                if (!has_xattr(to, name))
                        archive_entry_xattr_add_entry(to, name, value, size);
}

static int read_entry(struct archive *a, struct archive_entry *metadata, PackageArchive *p, size_t *total,
                      Error **reterr) {
        const PackageEntry *original;
        PackageEntry *e;
        int r;

        if (p->n >= ENTRIES_MAX)
                return fail(reterr, -EBADMSG, "it has more than %u entries", ENTRIES_MAX);
        p->entries = xreallocarray(p->entries, p->n + 1, sizeof(PackageEntry));
        e = &p->entries[p->n++];
        *e = (PackageEntry){ .metadata = check_alloc(archive_entry_clone(metadata)) };

        copy_each_xattr_once(metadata, e->metadata);
        original = find_original(p, metadata);
        if (original) {
                archive_entry_set_hardlink(e->metadata, NULL);
                archive_entry_set_filetype(e->metadata, AE_IFREG);
                archive_entry_set_size(e->metadata, (int64_t) original->size);
        }

        r = package_check_entry(e->metadata, &e->path, reterr);
        if (r < 0 || archive_entry_filetype(e->metadata) != AE_IFREG)
                return r;

        /* A sparse file is small in the tar and large here. */
        *total += (size_t) archive_entry_size(e->metadata);
        if (*total > UNPACKED_MAX)
                return fail(reterr, -EBADMSG, "it is larger than %u bytes when unpacked", UNPACKED_MAX);
        if (!original)
                return read_data(a, e, reterr);

        package_entry_set_data(e, original->data, original->size);
        return 0;
}

int package_archive_read(const void *packed, size_t size, PackageArchive **ret, Error **reterr) {
        _cleanup_(package_archive_freep) PackageArchive *p = xcalloc(1, sizeof(PackageArchive));
        _cleanup_(secret_done) Secret tar = { .size = 0 };
        _cleanup_(archive_read_freep) struct archive *a = check_alloc(archive_read_new());
        struct archive_entry *metadata;
        size_t total = 0;
        int r;

        if (archive_read_support_format_tar(a) != ARCHIVE_OK)
                return -EIO;
        r = gunzip(packed, size, &tar, reterr);
        if (r < 0)
                return r;
        if (archive_read_open_memory(a, tar.data, tar.size) != ARCHIVE_OK)
                return fail_damaged_archive(a, "it is not a tar archive", reterr);

        while ((r = archive_read_next_header(a, &metadata)) != ARCHIVE_EOF) {
                /* Any other warning means that something of the entry was not understood, and would be lost. */
                if (!header_is_whole(a, r))
                        return fail_damaged_archive(a, "its tar format is not supported", reterr);
                if (package_entry_is_beside_top(metadata)) {
                        p->n_dropped++;
                        continue;
                }
                r = read_entry(a, metadata, p, &total, reterr);
                if (r < 0)
                        return r;
        }
        if (p->n == 0)
                return fail(reterr, -EBADMSG, "it has nothing inside " PACKAGE_TOP "/");

        r = package_check_tree(p, reterr);
        if (r < 0)
                return r;
        *ret = TAKE_PTR(p);
        return 0;
}

int package_archive_read_file(const char *path, PackageArchive **ret, Error **reterr) {
        _cleanup_free_ char *packed = NULL;
        size_t size;
        int r;

        r = read_file(path, PACKAGE_SIZE_MAX, /* follow= */ false, &packed, &size);
        if (r < 0)
                return fail_to_read(reterr, r, path, PACKAGE_SIZE_MAX);
        r = package_archive_read(packed, size, ret, reterr);
        explicit_bzero(packed, size);
        return r < 0 ? fail_prefix(reterr, r, "%s", path) : 0;
}

/* Plain ustar headers do for most packages; fractions of a second, xattrs and ACLs need pax' extended ones. */
static bool needs_pax(const PackageArchive *p) {
        for (size_t i = 0; i < p->n; i++) {
                struct archive_entry *e = p->entries[i].metadata;

                if (archive_entry_mtime_nsec(e) != 0 || archive_entry_atime_is_set(e) ||
                    archive_entry_ctime_is_set(e) || archive_entry_xattr_count(e) > 0 ||
                    archive_entry_acl_types(e) != 0)
                        return true;
        }

        return false;
}

static int write_entry(struct archive *a, const PackageEntry *e, Error **reterr) {
        size_t done = 0;

        if (!header_is_whole(a, archive_write_header(a, e->metadata)))
                return fail(reterr, -EBADMSG, "entry '%s' cannot be written: %s", e->path,
                            archive_error_string(a) ?: "unknown reason");

        while (done < e->size) {
                ssize_t n = archive_write_data(a, e->data + done, e->size - done);

                if (n <= 0)
                        return fail(reterr, -EIO, "entry '%s' cannot be written: %s", e->path,
                                    archive_error_string(a) ?: "unknown reason");
                done += (size_t) n;
        }

        return 0;
}

static ssize_t on_write(struct archive *a, void *userdata, const void *data, size_t size) {
        Secret *packed = userdata;

        if (packed->size + size > PACKAGE_SIZE_MAX) {
                archive_set_error(a, EFBIG, "larger than %u bytes", PACKAGE_SIZE_MAX);
                return -1;
        }
        secret_reserve(packed, size);
        memcpy(packed->data + packed->size, data, size);
        packed->size += size;
        return (ssize_t) size;
}

static int open_writer(struct archive *a, bool pax, Secret *packed) {
        int r = pax ? archive_write_set_format_pax(a) : archive_write_set_format_pax_restricted(a);

        /* The names that GNU tar knows; releases that do not know the option write both kinds. */
        (void) archive_write_set_format_option(a, "pax", "xattrheader", "SCHILY");
        if (r != ARCHIVE_OK || archive_write_add_filter_gzip(a) != ARCHIVE_OK ||
            archive_write_set_filter_option(a, "gzip", "timestamp", NULL) != ARCHIVE_OK ||
            archive_write_set_bytes_in_last_block(a, 1) != ARCHIVE_OK) /* no zeroes behind the gzip data */
                return -EIO;
        return archive_write_open(a, packed, NULL, on_write, NULL) == ARCHIVE_OK ? 0 : -EIO;
}

int package_archive_write(const PackageArchive *p, char **ret, size_t *ret_size, Error **reterr) {
        _cleanup_(secret_done) Secret packed = { .size = 0 };
        _cleanup_(archive_write_freep) struct archive *a = check_alloc(archive_write_new());
        int r;

        r = open_writer(a, needs_pax(p), &packed);
        for (size_t i = 0; r >= 0 && i < p->n; i++)
                r = write_entry(a, &p->entries[i], reterr);
        if (r < 0) {
                (void) archive_write_close(a); /* after a fatal error, freeing it would leak the compressor */
                return r;
        }
        if (archive_write_close(a) != ARCHIVE_OK)
                return fail(reterr, archive_errno(a) == EFBIG ? -EFBIG : -EIO, "it cannot be packed: %s",
                            archive_error_string(a) ?: "unknown reason");

        *ret = TAKE_PTR(packed.data);
        *ret_size = packed.size;
        return 0;
}

/* Every xattr of `a` is in `b` with the same value. */
static bool xattrs_included(struct archive_entry *a, struct archive_entry *b) {
        const char *name_a, *name_b;
        const void *value_a, *value_b;
        size_t size_a, size_b;

        (void) archive_entry_xattr_reset(a);
        while (archive_entry_xattr_next(a, &name_a, &value_a, &size_a) == ARCHIVE_OK) {
                bool found = false;

                (void) archive_entry_xattr_reset(b);
                while (!found && archive_entry_xattr_next(b, &name_b, &value_b, &size_b) == ARCHIVE_OK)
                        found = streq(name_a, name_b) && size_a == size_b && memcmp(value_a, value_b, size_a) == 0;
                if (!found)
                        return false;
        }

        return true;
}

static bool metadata_equal(struct archive_entry *a, struct archive_entry *b) {
        _cleanup_free_ char *acl_a = archive_entry_acl_to_text(a, NULL, 0);
        _cleanup_free_ char *acl_b = archive_entry_acl_to_text(b, NULL, 0);

        return archive_entry_filetype(a) == archive_entry_filetype(b) &&
               archive_entry_perm(a) == archive_entry_perm(b) && archive_entry_uid(a) == archive_entry_uid(b) &&
               archive_entry_gid(a) == archive_entry_gid(b) && streq(archive_entry_uname(a), archive_entry_uname(b)) &&
               streq(archive_entry_gname(a), archive_entry_gname(b)) &&
               archive_entry_mtime(a) == archive_entry_mtime(b) &&
               archive_entry_mtime_nsec(a) == archive_entry_mtime_nsec(b) &&
               streq(archive_entry_symlink(a), archive_entry_symlink(b)) &&
               archive_entry_xattr_count(a) == archive_entry_xattr_count(b) && xattrs_included(a, b) &&
               streq(acl_a, acl_b);
}

bool package_archive_equal(const PackageArchive *a, const PackageArchive *b) {
        if (a->n != b->n)
                return false;

        for (size_t i = 0; i < a->n; i++) {
                const PackageEntry *x = &a->entries[i], *y = &b->entries[i];

                if (!streq(x->path, y->path) || !x->data != !y->data || x->size != y->size ||
                    (x->data && memcmp(x->data, y->data, x->size) != 0) || !metadata_equal(x->metadata, y->metadata))
                        return false;
        }

        return true;
}

void package_entry_set_data(PackageEntry *e, const void *data, size_t size) {
        char *copy = xmalloc(size + 1);

        memcpy(copy, data, size);
        copy[size] = '\0';

        if (e->data)
                explicit_bzero(e->data, e->size);
        free(e->data);
        e->data = copy;
        e->size = size;
        archive_entry_set_size(e->metadata, (int64_t) size);
        archive_entry_sparse_clear(e->metadata);
}

void package_entry_make_file(PackageEntry *link, const PackageEntry *model) {
        struct archive_entry *metadata = check_alloc(archive_entry_clone(model->metadata));

        archive_entry_copy_pathname(metadata, archive_entry_pathname(link->metadata));
        archive_entry_free(link->metadata);
        link->metadata = metadata;
        package_entry_set_data(link, "", 0);
}
