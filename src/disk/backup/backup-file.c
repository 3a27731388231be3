/* SPDX-License-Identifier: LGPL-2.1-or-later */

#include "backup-file.h"

#include <archive.h>
#include <archive_entry.h>
#include <assert.h>
#include <fcntl.h>
#include <inttypes.h>
#include <sys/stat.h>

#include "basic/advice.h"
#include "basic/error.h"
#include "basic/fs.h"
#include "basic/json-file.h"
#include "deephaven/package.h"

#define TOP_NAME "dhetcd-backup"
#define TOP TOP_NAME "/"
#define MANIFEST TOP "backup.json"
#define PACKAGE TOP "dh_etcd_config.tgz"
#define FILES TOP "files"
#define SUMS TOP "SHA256SUMS"
#define SNAPSHOT TOP BACKUP_SNAPSHOT

#define MANIFEST_SIZE_MAX (2U * 1024U * 1024U)
#define SUMS_SIZE_MAX (16U * 1024U * 1024U)
#define ENTRIES_MAX 50000U
#define BLOCK (64U * 1024U)
#define SECTOR 512U
#define BOLT_MAGIC 0xed0cdaedU

typedef struct archive Archive;
typedef struct archive_entry Entry;

DEFINE_CLEANUP(Archive *, archive_free)
DEFINE_CLEANUP(Entry *, archive_entry_free)

/* The beginning of the first page of etcd's database, in the byte order of the machine that wrote it. */
typedef struct BoltMeta {
        uint8_t page_header[16];
        uint32_t magic, version, page_size, flags;
        uint64_t root, sequence, freelist, pages;
} BoltMeta;

DEFINE_RECORD(BackupMember, backup_member,
        FIELD(address),
        FIELD(name),
        FIELD(peer_url),
        FIELD(client_url));

DEFINE_RECORD(BackupManifest, backup_manifest,
        FIELD(dhetcd),
        FIELD(usec),
        FIELD(sha256),
        FIELD(cluster_id),
        FIELD(etcd_cluster_id),
        FIELD_LIST(members, backup_member),
        FIELD(clients),
        FIELD(settings),
        FIELD(sums));

Backup *backup_free(Backup *b) {
        if (!b)
                return NULL;

        closep(&b->fd);
        scratch_file_done(&b->scratch);
        if (b->package)
                explicit_bzero(b->package, b->package_size);
        free(b->package);
        backup_manifest_done(&b->manifest);
        json_decref(b->passwords);
        strv_free(b->locked_out);
        free(b->path);
        free(b);
        return NULL;
}

static int fail_archive(Archive *a, const char *what, Error **reterr) {
        int error = archive_errno(a);

        if (error != ENOSPC && error != EIO && error != EPIPE && error != ENOMEM)
                error = EBADMSG;
        return fail(reterr, -error, "%s: %s", what,
                    error == EBADMSG ? SHORT(archive_error_string(a) ?: "invalid archive") : strerror(error));
}

/* ARCHIVE_RETRY, which a damaged header causes, lies between these two. */
static bool is_success(int result) {
        return result == ARCHIVE_OK || result == ARCHIVE_WARN;
}

/* Adds a line of SHA256SUMS, for the file whose data is at that place in the archive. */
static int add_sum(char ***sums, int fd, const char *name, uint64_t at, uint64_t size) {
        off_t position = lseek(fd, 0, SEEK_CUR);
        _cleanup_free_ char *line = NULL;
        char digest[DIGEST_HEX_SIZE];
        ssize_t n;

        if (position < 0 || lseek(fd, (off_t) at, SEEK_SET) < 0)
                return -errno;
        n = digest_next(fd, (size_t) size, digest);
        if (n < 0)
                return (int) n;
        if (lseek(fd, position, SEEK_SET) < 0)
                return -errno;

        line = format("%s  %s", digest, name);
        for (char *p = line; (p = strchr(p, '\n'));)
                *p = '?';
        strv_append(sums, line);
        return 0;
}

/* ---- reading ---- */

static int fail_no_backup(const char *name, Error **reterr) {
        return fail(reterr, -EBADMSG,
                    "%s is neither a snapshot of etcd nor an archive of \"dhetcd backup --export=FILE\"", name,
                    advise_text("If it was encrypted, decrypt it first"));
}

int backup_check_start(int fd, const char *name, Error **reterr) {
        _cleanup_(archive_freep) Archive *a = check_alloc(archive_read_new());
        char path[FD_PATH_SIZE], start[SECTOR];
        BoltMeta meta;
        Entry *e;
        int r;

        (void) archive_read_support_filter_all(a);
        (void) archive_read_support_format_tar(a);
        (void) archive_read_support_format_raw(a);

        fd_path(fd, path); /* The file is opened again, so that the caller keeps its offset. */
        if (archive_read_open_filename(a, path, BLOCK) != ARCHIVE_OK)
                return 0;

        r = archive_read_next_header(a, &e);
        if (r == ARCHIVE_EOF) /* Zeros are an empty tar archive. */
                return fail_no_backup(name, reterr);
        if (!is_success(r))
                return 0;
        if (archive_format(a) != ARCHIVE_FORMAT_RAW)
                return strstr(archive_entry_pathname(e) ?: "", TOP_NAME) ? 1 : fail_no_backup(name, reterr);

        if (archive_read_data(a, start, sizeof(start)) != sizeof(start))
                return 0;
        memcpy(&meta, start, sizeof(meta));
        return meta.magic == BOLT_MAGIC ? 1 : fail_no_backup(name, reterr);
}

static int open_reader(int fd, const char *name, Archive **ret, Error **reterr) {
        _cleanup_(archive_freep) Archive *a = check_alloc(archive_read_new());

        if (lseek(fd, 0, SEEK_SET) < 0)
                return fail(reterr, -errno, "%s cannot be read: %s", name, strerror(errno));
        if (archive_read_support_format_tar(a) != ARCHIVE_OK || archive_read_open_fd(a, fd, BLOCK) != ARCHIVE_OK)
                return fail_no_backup(name, reterr);

        *ret = TAKE_PTR(a);
        return 0;
}

static int read_entry(Archive *a, Entry *e, size_t max, char **ret, size_t *ret_size) {
        int64_t size = archive_entry_size(e);
        _cleanup_free_ char *data = NULL;

        if (size <= 0 || (uint64_t) size > max)
                return -EBADMSG;
        data = xcalloc(1, (size_t) size + 1);
        if (archive_read_data(a, data, (size_t) size) != size)
                return -EBADMSG;

        *ret = TAKE_PTR(data);
        *ret_size = (size_t) size;
        return 0;
}

static int read_manifest(Archive *a, Entry *e, Backup *b, Error **reterr) {
        _cleanup_json_ json_t *json = NULL;
        _cleanup_free_ char *text = NULL;
        size_t size;
        int r;

        r = read_entry(a, e, MANIFEST_SIZE_MAX, &text, &size);
        if (r >= 0) {
                json = json_loadb(text, size, JSON_REJECT_DUPLICATES, NULL);
                explicit_bzero(text, size);
        }
        if (!json_is_object(json))
                return fail(reterr, -EBADMSG, "%s is damaged: its backup.json is invalid", b->path);
        r = record_take_format(json, b->path, reterr);
        if (r < 0)
                return r;

        r = backup_manifest_read(json, &b->manifest, reterr);
        if (r == -EBADMSG)
                return fail_prefix(reterr, r, "%s is damaged: its backup.json is invalid", b->path);
        if (r < 0)
                return r;

        b->has_manifest = true;
        return 0;
}

typedef struct ArchiveContents {
        char **sums;    /* of the files that were read */
        char *recorded; /* the text of SHA256SUMS */
        uint64_t end;   /* of the last entry's data */
} ArchiveContents;

static void archive_contents_done(ArchiveContents *c) {
        strv_free(c->sums);
        free(c->recorded);
}

static uint64_t whole_sectors(uint64_t bytes) {
        return (bytes + SECTOR - 1) / SECTOR * SECTOR;
}

static int check_padding(int fd, const Backup *b, uint64_t from, uint64_t until, Error **reterr) {
        static const char zeros[SECTOR];

        while (from < until) {
                char data[SECTOR];
                ssize_t n = pread(fd, data, until - from < SECTOR ? (size_t) (until - from) : SECTOR, (off_t) from);

                if (n <= 0)
                        return fail(reterr, -EBADMSG, "%s is damaged: it is truncated", b->path);
                if (memcmp(data, zeros, (size_t) n) != 0)
                        return fail(reterr, -EBADMSG, "%s is damaged: it has stray data after byte %" PRIu64, b->path,
                                    from);
                from += (uint64_t) n;
        }
        return 0;
}

static int check_sums(const Backup *b, ArchiveContents *c, Error **reterr) {
        char *rest = NULL;

        if (!c->recorded && b->manifest.sums)
                return fail(reterr, -EBADMSG, "%s is damaged: it lacks " SUMS, b->path);
        if (!c->recorded)
                return 0;

        for (char *line = strtok_r(c->recorded, "\n", &rest); line; line = strtok_r(NULL, "\n", &rest))
                if (!strv_contains(c->sums, line))
                        return fail(reterr, -EBADMSG, "%s is damaged: %s is missing, or does not match its checksum",
                                    b->path, SHORT(strstr(line, TOP) ?: SUMS));
        return 0;
}

static int read_archived_file(Archive *a, Entry *e, int fd, Backup *b, bool with_data, ArchiveContents *c,
                              Error **reterr) {
        uint64_t at = (uint64_t) archive_filter_bytes(a, 0), size = (uint64_t) archive_entry_size(e);
        const char *path = archive_entry_pathname(e) ?: "";
        size_t length;
        int r;

        if (streq(path, SNAPSHOT) && with_data && size > 0) {
                b->offset = at;
                b->bytes = size;
                return 0;
        }
        if (streq(path, SUMS) && !c->recorded) {
                if (read_entry(a, e, SUMS_SIZE_MAX, &c->recorded, &length) < 0 || strlen(c->recorded) != length)
                        return fail(reterr, -EBADMSG, "%s is damaged: its checksums cannot be read", b->path);
                return 0;
        }

        r = add_sum(&c->sums, fd, path, at, size);
        if (r < 0)
                return fail(reterr, r, "%s cannot be read: %s", b->path, strerror(-r));

        if (streq(path, MANIFEST) && !b->has_manifest)
                return read_manifest(a, e, b, reterr);
        if (streq(path, PACKAGE) && !b->package) {
                r = read_entry(a, e, PACKAGE_SIZE_MAX, &b->package, &b->package_size);
                if (r < 0)
                        return fail(reterr, r, "%s is damaged: its package cannot be read", b->path);
        }
        return 0;
}

/* Reads the manifest and the package, and checks all but etcd's data. With `with_data`, that is located too. */
static int read_archive(int fd, Backup *b, bool with_data, Error **reterr) {
        _cleanup_(archive_contents_done) ArchiveContents c = {};
        _cleanup_(archive_freep) Archive *a = NULL;
        struct stat st;
        int r;

        if (fstat(fd, &st) < 0)
                return fail(reterr, -errno, "%s cannot be read: %s", b->path, strerror(errno));
        r = open_reader(fd, b->path, &a, reterr);
        if (r < 0)
                return r;

        for (unsigned n = 0;; n++) {
                Entry *e;

                r = archive_read_next_header(a, &e);
                if (r == ARCHIVE_EOF)
                        break;
                if (!is_success(r) || n == ENTRIES_MAX || (uint64_t) archive_entry_size(e) > (uint64_t) st.st_size)
                        return fail(reterr, -EBADMSG, "%s is damaged: it is truncated, or not a valid archive",
                                    b->path);

                c.end = (uint64_t) archive_filter_bytes(a, 0) + (uint64_t) archive_entry_size(e);
                r = check_padding(fd, b, c.end, whole_sectors(c.end), reterr);
                if (r < 0)
                        return r;

                if (archive_entry_filetype(e) != AE_IFREG)
                        continue;
                r = read_archived_file(a, e, fd, b, with_data, &c, reterr);
                if (r < 0)
                        return r;
        }

        if (!b->has_manifest || (with_data && b->offset == 0))
                return fail(reterr, -EBADMSG, "%s is not a complete backup: it lacks %s", b->path,
                            b->has_manifest ? SNAPSHOT : MANIFEST);
        if ((uint64_t) st.st_size < c.end + 2 * SECTOR)
                return fail(reterr, -EBADMSG, "%s is damaged: it is truncated", b->path);
        r = check_padding(fd, b, c.end, whole_sectors((uint64_t) st.st_size), reterr);
        if (r < 0)
                return r;

        b->usec = b->manifest.usec ?: b->usec;
        return check_sums(b, &c, reterr);
}

int backup_read_configuration(Backup *b, int fd, Error **reterr) {
        int r;

        r = read_archive(fd, b, /* with_data= */ false, reterr);
        if (r < 0)
                return fail_prefix(reterr, r, "the " BACKUP_CONFIGURATION " beside it cannot be used");
        return 0;
}

static bool read_meta(const Backup *b, BoltMeta *ret) {
        return pread(b->fd, ret, sizeof(*ret), (off_t) b->offset) == sizeof(*ret) && ret->magic == BOLT_MAGIC &&
               ret->page_size > 0;
}

int backup_open_fd(int fd, const char *name, Backup **ret, Error **reterr) {
        _cleanup_(backup_freep) Backup *b = xcalloc(1, sizeof(Backup));
        struct stat st;
        BoltMeta meta;
        int r;

        b->fd = fcntl(fd, F_DUPFD_CLOEXEC, 3);
        if (b->fd < 0 || fstat(b->fd, &st) < 0)
                return fail(reterr, -errno, "%s cannot be opened: %s", name, strerror(errno));
        if (!S_ISREG(st.st_mode) || st.st_size <= 0)
                return fail(reterr, -EBADMSG, "%s is not a backup: it is empty, or not a regular file", name);

        b->path = xstrdup(name);
        b->bytes = (uint64_t) st.st_size;
        b->keys = -1;
        b->usec = (uint64_t) st.st_mtim.tv_sec * USEC_PER_SEC;

        if (!read_meta(b, &meta)) {
                r = read_archive(b->fd, b, /* with_data= */ true, reterr);
                if (r < 0)
                        return r;
                if (!read_meta(b, &meta))
                        return fail(reterr, -EBADMSG, "%s is damaged: its " BACKUP_SNAPSHOT " is not a database", name);
        }

        /* A database has whole pages; etcd's own tools tell by the rest whether a checksum follows. */
        b->has_checksum = b->bytes % SECTOR == DIGEST_SIZE;
        if (b->bytes > (uint64_t) st.st_size - b->offset || (!b->has_checksum && b->bytes % SECTOR != 0) ||
            meta.pages > b->bytes / meta.page_size)
                return fail(reterr, -EBADMSG, "%s is damaged: it is truncated", name);

        *ret = TAKE_PTR(b);
        return 0;
}

/* Returns the configuration.tar beside an etcd.snapshot, or -ENOENT. One of another owner does not belong to it. */
static int open_configuration(const Backup *b) {
        _cleanup_free_ char *real = realpath(b->path, NULL), *path = NULL;
        _cleanup_close_ int fd = -EBADF;
        struct stat st, data;
        char *slash = real ? strrchr(real, '/') : NULL;

        if (b->offset > 0 || !slash || !streq(slash + 1, BACKUP_SNAPSHOT))
                return -ENOENT;
        path = format("%.*s/" BACKUP_CONFIGURATION, (int) (slash - real), real);

        fd = open(path, O_RDONLY | O_CLOEXEC | O_NONBLOCK | O_NOFOLLOW);
        if (fd < 0 || fstat(fd, &st) < 0 || fstat(b->fd, &data) < 0)
                return -errno;
        if (!S_ISREG(st.st_mode) || st.st_uid != data.st_uid)
                return -ENOENT;
        return TAKE_FD(fd);
}

int backup_open(const char *path, Backup **ret, Error **reterr) {
        _cleanup_close_ int fd = open(path, O_RDONLY | O_CLOEXEC | O_NONBLOCK | O_NOCTTY), configuration = -EBADF;
        _cleanup_(backup_freep) Backup *b = NULL;
        int r;

        if (fd < 0)
                return fail(reterr, -errno, "%s cannot be opened: %s", path, strerror(errno));
        r = backup_open_fd(fd, path, &b, reterr);
        if (r < 0)
                return r;

        configuration = open_configuration(b);
        if (configuration < 0 && configuration != -ENOENT)
                return fail(reterr, configuration, "the " BACKUP_CONFIGURATION " of %s cannot be opened: %s", path,
                            strerror(-configuration));
        if (configuration >= 0) {
                r = backup_read_configuration(b, configuration, reterr);
                if (r < 0)
                        return r;
        }

        *ret = TAKE_PTR(b);
        return 0;
}

int backup_read(const Backup *b, uint64_t at, void *buffer, size_t size, Error **reterr) {
        assert(at + size <= b->bytes);

        for (size_t done = 0; done < size;) {
                ssize_t n = pread(b->fd, (char *) buffer + done, size - done, (off_t) (b->offset + at + done));

                if (n < 0)
                        return fail(reterr, -errno, "%s cannot be read: %s", b->path, strerror(errno));
                if (n == 0)
                        return fail(reterr, -EBADMSG, "%s was truncated while it was being read", b->path);
                done += (size_t) n;
        }
        return 0;
}

int backup_check(Backup *b, const char *expected, Error **reterr) {
        uint64_t size = b->bytes - (b->has_checksum ? DIGEST_SIZE : 0);
        const char *recorded = b->manifest.sha256;
        char at_end[DIGEST_HEX_SIZE];
        uint8_t end[DIGEST_SIZE];
        ssize_t n;
        int r;

        if (lseek(b->fd, (off_t) b->offset, SEEK_SET) < 0)
                return fail(reterr, -errno, "%s cannot be read: %s", b->path, strerror(errno));
        n = digest_next(b->fd, (size_t) size, b->sha256);
        if (n < 0)
                return fail(reterr, (int) n, "%s cannot be read: %s", b->path, strerror((int) -n));

        if (b->has_checksum) {
                r = backup_read(b, size, end, sizeof(end), reterr);
                if (r < 0)
                        return r;
                hex_encode(end, sizeof(end), at_end);
                if (!streq(b->sha256, at_end))
                        return fail(reterr, -EBADMSG,
                                    "%s is damaged: its SHA-256 does not match the checksum that etcd appended",
                                    b->path);
        }
        if ((recorded && !streq(b->sha256, recorded)) || (expected && !streq(b->sha256, expected)))
                return fail(reterr, -EBADMSG, "%s is damaged: its SHA-256 does not match the recorded one", b->path);
        return 0;
}

/* ---- writing ---- */

static int open_writer(int fd, Archive **ret, Error **reterr) {
        _cleanup_(archive_freep) Archive *a = check_alloc(archive_write_new());

        (void) archive_write_set_bytes_per_block(a, 0); /* write_sums() needs an unbuffered writer */
        if (archive_write_set_format_gnutar(a) != ARCHIVE_OK || archive_write_open_fd(a, fd) != ARCHIVE_OK)
                return fail_archive(a, "the archive cannot be written", reterr);

        *ret = TAKE_PTR(a);
        return 0;
}

static int write_header(Archive *to, const char *path, uint64_t size, uint64_t usec, Error **reterr) {
        _cleanup_(archive_entry_freep) Entry *e = check_alloc(archive_entry_new());

        archive_entry_set_pathname(e, path);
        archive_entry_set_mode(e, AE_IFREG | 0600);
        archive_entry_set_size(e, (int64_t) size);
        archive_entry_set_mtime(e, (time_t) (usec / USEC_PER_SEC), 0);
        if (!is_success(archive_write_header(to, e)))
                return fail_archive(to, "the archive cannot be written", reterr);
        return 0;
}

static int write_data(Archive *to, const void *data, size_t size, Error **reterr) {
        if (archive_write_data(to, data, size) != (ssize_t) size)
                return fail_archive(to, "the archive cannot be written", reterr);
        return 0;
}

static int write_entry(Archive *to, const char *path, const char *data, size_t size, Error **reterr) {
        int r;

        r = write_header(to, path, size, now_real(), reterr);
        if (r < 0)
                return r;
        return write_data(to, data, size, reterr);
}

static int copy_archive_entry(Archive *from, Entry *e, Archive *to, Error **reterr) {
        char block[BLOCK];

        if (!is_success(archive_write_header(to, e)))
                return fail_archive(to, "the archive cannot be written", reterr);

        while (archive_entry_size(e) > 0) {
                ssize_t n = archive_read_data(from, block, sizeof(block));
                int r;

                if (n < 0)
                        return fail_archive(from, "the configuration cannot be read", reterr);
                if (n == 0)
                        break;
                r = write_data(to, block, (size_t) n, reterr);
                if (r < 0)
                        return r;
        }
        return 0;
}

static int write_files(Archive *to, const char *files, Error **reterr) {
        _cleanup_(archive_freep) Archive *disk = check_alloc(archive_read_disk_new());

        if (archive_read_disk_set_standard_lookup(disk) != ARCHIVE_OK ||
            archive_read_disk_open(disk, files) != ARCHIVE_OK)
                return fail_archive(disk, "the configuration cannot be read", reterr);

        for (;;) {
                _cleanup_free_ char *path = NULL;
                Entry *e;
                int r;

                r = archive_read_next_header(disk, &e);
                if (r == ARCHIVE_EOF)
                        return 0;
                if (!is_success(r) || archive_read_disk_descend(disk) < ARCHIVE_WARN)
                        return fail_archive(disk, "the configuration cannot be read", reterr);

                path = format(FILES "%s", archive_entry_pathname(e) + strlen(files));
                archive_entry_copy_pathname(e, path);
                if (archive_entry_filetype(e) != AE_IFREG)
                        archive_entry_set_size(e, 0);
                r = copy_archive_entry(disk, e, to, reterr);
                if (r < 0)
                        return r;
        }
}

/* Reads back the files that have been written to `fd`, and adds their checksums. */
static int write_sums(Archive *to, int fd, Error **reterr) {
        _cleanup_(archive_freep) Archive *written = NULL;
        _cleanup_strv_ char **sums = NULL;
        _cleanup_free_ char *text = NULL;
        Entry *e;
        int r;

        if (archive_write_finish_entry(to) != ARCHIVE_OK)
                return fail_archive(to, "the archive cannot be written", reterr);
        r = open_reader(fd, BACKUP_CONFIGURATION, &written, reterr);
        if (r < 0)
                return r;

        while ((r = archive_read_next_header(written, &e)) != ARCHIVE_EOF) {
                if (!is_success(r))
                        return fail_archive(written, "the archive cannot be read back", reterr);
                if (archive_entry_filetype(e) != AE_IFREG)
                        continue;
                r = add_sum(&sums, fd, archive_entry_pathname(e) ?: "", (uint64_t) archive_filter_bytes(written, 0),
                            (uint64_t) archive_entry_size(e));
                if (r < 0)
                        return r;
        }

        strv_append(&sums, "");
        text = strv_join(sums, "\n");
        if (lseek(fd, 0, SEEK_END) < 0)
                return -errno;
        return write_entry(to, SUMS, text, strlen(text), reterr);
}

static int write_configuration(int fd, const BackupManifest *manifest, const char *package, size_t package_size,
                               const char *files, Error **reterr) {
        _cleanup_json_ json_t *json = backup_manifest_write(manifest), *record = record_with_format(json);
        _cleanup_free_ char *text = NULL;
        _cleanup_(archive_freep) Archive *to = NULL;
        int r;

        r = json_encode(record, JSON_INDENT(2), &text, reterr);
        if (r < 0)
                return r;
        r = open_writer(fd, &to, reterr);
        if (r < 0)
                return r;

        r = write_entry(to, MANIFEST, text, strlen(text), reterr);
        explicit_bzero(text, strlen(text));
        if (r < 0)
                return r;
        if (package) {
                r = write_entry(to, PACKAGE, package, package_size, reterr);
                if (r < 0)
                        return r;
        }
        r = write_files(to, files, reterr);
        if (r < 0)
                return r;
        r = write_sums(to, fd, reterr);
        if (r < 0)
                return r;

        if (archive_write_close(to) != ARCHIVE_OK)
                return fail_archive(to, "the archive cannot be written", reterr);
        if (fsync(fd) < 0)
                return fail(reterr, -errno, "the archive cannot be synced: %s", strerror(errno));
        return 0;
}

int backup_write_configuration(const char *path, const BackupManifest *manifest, const char *package,
                               size_t package_size, const char *files, Error **reterr) {
        _cleanup_free_ char *temporary = format("%s.dhetcd-XXXXXX", path);
        _cleanup_close_ int fd = -EBADF;
        int r;

        fd = mkostemp(temporary, O_CLOEXEC);
        if (fd < 0)
                return fail(reterr, -errno, "%s cannot be written: %s", path, strerror(errno));

        r = write_configuration(fd, manifest, package, package_size, files, reterr);
        if (r < 0) {
                (void) unlink(temporary);
                return fail_prefix(reterr, r, "%s", path);
        }

        r = rename_durable(temporary, path);
        if (r < 0) {
                (void) unlink(temporary);
                return fail(reterr, r, "%s cannot be written: %s", path, strerror(-r));
        }
        return 0;
}

static int export_configuration(const Backup *b, Archive *to, Error **reterr) {
        _cleanup_close_ int fd = open_configuration(b);
        _cleanup_(archive_freep) Archive *from = NULL;
        int r;

        if (fd < 0)
                return fail(reterr, fd, "%s has no " BACKUP_CONFIGURATION " beside it", b->path);
        r = open_reader(fd, BACKUP_CONFIGURATION, &from, reterr);
        if (r < 0)
                return r;

        for (;;) {
                Entry *e;

                r = archive_read_next_header(from, &e);
                if (r == ARCHIVE_EOF)
                        return 0;
                if (!is_success(r))
                        return fail_archive(from, BACKUP_CONFIGURATION " cannot be read", reterr);
                r = copy_archive_entry(from, e, to, reterr);
                if (r < 0)
                        return r;
        }
}

int backup_export(const Backup *b, int fd, Error **reterr) {
        _cleanup_(archive_freep) Archive *to = NULL;
        char block[BLOCK];
        int r;

        r = open_writer(fd, &to, reterr);
        if (r < 0)
                return r;
        r = export_configuration(b, to, reterr);
        if (r < 0)
                return r;

        r = write_header(to, SNAPSHOT, b->bytes, b->usec, reterr);
        if (r < 0)
                return r;
        for (uint64_t at = 0; at < b->bytes; at += BLOCK) {
                size_t size = b->bytes - at < BLOCK ? (size_t) (b->bytes - at) : BLOCK;

                r = backup_read(b, at, block, size, reterr);
                if (r < 0)
                        return r;
                r = write_data(to, block, size, reterr);
                if (r < 0)
                        return r;
        }

        if (archive_write_close(to) != ARCHIVE_OK)
                return fail_archive(to, "the archive cannot be written", reterr);
        return 0;
}
