/* SPDX-License-Identifier: LGPL-2.1-or-later */

/* Reads the values from etcd's database that etcd does not report, or does not report on a learner.
 *
 * The database is a bbolt file: a B+ tree of pages, in the byte order of the machine. The values of the root tree are
 * further trees, called buckets. The etcd user can write the file, so any offset in it may be wrong. */

#include "database-index.h"

#include <endian.h>
#include <errno.h>
#include <fcntl.h>
#include <stdbool.h>
#include <stddef.h>
#include <string.h>
#include <unistd.h>

#include "basic/string-util.h"
#include "basic/untrusted-path.h"

#define REMOVED_MAX 4096U
#define MAGIC 0xed0cdaedU
#define PAGE_BRANCH 0x01U
#define PAGE_LEAF 0x02U
#define DEPTH_MAX 8U
#define KEY_SIZE_MAX 64U /* Only so much of a key is compared. The wanted keys are shorter. */

typedef struct PageHeader {
        uint64_t id;
        uint16_t flags, count;
        uint32_t overflow;
} PageHeader;

typedef struct MetaPage {
        PageHeader header;
        uint32_t magic, version, page_size, flags;
        uint64_t root, sequence, freelist, pages, transaction, checksum;
} MetaPage;

/* The elements follow the page header. `position` is the distance from the element to its key. */
typedef union Element {
        struct {
                uint32_t position, key_size;
                uint64_t child;
        } branch;
        struct {
                uint32_t flags, position, key_size, value_size; /* The value follows the key. */
        } leaf;
} Element;

typedef struct BucketHeader {
        uint64_t root, sequence; /* If the root is 0, the bucket's only page follows this header. */
} BucketHeader;

typedef struct Database {
        int fd;
        uint64_t page_size, root, transaction;

        /* The last block that was read. Without it, listing many leases would take longer than etcd's commit
         * interval. */
        uint8_t block[4096];
        uint64_t block_offset;
        size_t block_size;
} Database;

static bool read_at(Database *db, uint64_t offset, void *ret, size_t size) {
        if (offset > INT64_MAX)
                return false;

        if (offset < db->block_offset || offset + size > db->block_offset + db->block_size) {
                ssize_t n = pread(db->fd, db->block, sizeof(db->block), (off_t) offset);

                db->block_offset = offset;
                db->block_size = n > 0 ? (size_t) n : 0;
                if (db->block_size < size)
                        return false;
        }

        memcpy(ret, db->block + (offset - db->block_offset), size);
        return true;
}

/* A power cut may have torn one of the two meta pages. Their checksum is FNV-1a. */
static bool read_meta(Database *db, uint64_t offset, MetaPage *ret) {
        uint64_t sum = 0xcbf29ce484222325U;

        if (!read_at(db, offset, ret, sizeof(*ret)))
                return false;

        for (size_t i = offsetof(MetaPage, magic); i < offsetof(MetaPage, checksum); i++)
                sum = (sum ^ ((const uint8_t *) ret)[i]) * 0x100000001b3U;
        return ret->magic == MAGIC && ret->checksum == sum;
}

/* Sets *ret_order as strcmp() would for the stored key and the wanted one. */
static bool compare_key(Database *db, uint64_t offset, uint32_t size, const char *wanted, int *ret_order) {
        char key[KEY_SIZE_MAX + 1] = "";

        if (!read_at(db, offset, key, size < KEY_SIZE_MAX ? size : KEY_SIZE_MAX))
                return false;

        *ret_order = strcmp(key, wanted);
        return true;
}

/* Searches the tree whose root page is at the offset `page`. Returns the offset of the key's value, or 0. */
static uint64_t find_value(Database *db, uint64_t page, const char *key, unsigned depth) {
        uint64_t child = 0;
        PageHeader header;

        if (depth == DEPTH_MAX || !read_at(db, page, &header, sizeof(header)))
                return 0;
        if (header.flags != PAGE_LEAF && header.flags != PAGE_BRANCH)
                return 0;

        for (unsigned i = 0; i < header.count; i++) {
                uint64_t at = page + sizeof(header) + i * sizeof(Element);
                bool is_leaf = header.flags == PAGE_LEAF;
                uint32_t key_size;
                Element e;
                int order;

                if (!read_at(db, at, &e, sizeof(e)))
                        return 0;

                at += is_leaf ? e.leaf.position : e.branch.position;
                key_size = is_leaf ? e.leaf.key_size : e.branch.key_size;
                if (!compare_key(db, at, key_size, key, &order))
                        return 0;
                if (order > 0)
                        break;
                if (!is_leaf)
                        child = e.branch.child;
                else if (order == 0)
                        return at + key_size;
        }
        return child > 0 ? find_value(db, child * db->page_size, key, depth + 1) : 0;
}

/* Finds the newest transaction. */
static bool open_database(int fd, Database *ret) {
        MetaPage first = {}, second = {};
        const MetaPage *meta = &first;
        bool has_first, has_second;

        *ret = (Database){ .fd = fd };
        has_first = read_meta(ret, 0, &first);
        has_second = read_meta(ret, first.page_size, &second);
        if (!has_first || (has_second && second.transaction > first.transaction))
                meta = &second;

        ret->page_size = first.page_size;
        ret->root = meta->root * ret->page_size;
        ret->transaction = meta->transaction;
        return has_first || has_second;
}

/* Returns the offset of the bucket's root page, or 0. */
static uint64_t find_bucket(Database *db, const char *name) {
        uint64_t at = find_value(db, db->root, name, /* depth= */ 0);
        BucketHeader bucket;

        if (at == 0 || !read_at(db, at, &bucket, sizeof(bucket)))
                return 0;

        return bucket.root > 0 ? bucket.root * db->page_size : at + sizeof(bucket);
}

static bool read_value(Database *db, const char *bucket, const char *key, void *ret, size_t size) {
        uint64_t at = find_bucket(db, bucket);

        if (at == 0)
                return false;

        at = find_value(db, at, key, /* depth= */ 0);
        return at > 0 && read_at(db, at, ret, size);
}

/* Returns 0 if the key is missing. */
static uint64_t read_number(Database *db, const char *bucket, const char *key) {
        uint64_t number;

        return read_value(db, bucket, key, &number, sizeof(number)) ? be64toh(number) : 0;
}

uint64_t database_read_index(int fd) {
        Database db;

        return open_database(fd, &db) ? read_number(&db, "meta", "consistent_index") : 0;
}

/* Called for each key of a bucket. Returns 1 to continue, 0 to stop, or a negative errno. */
typedef int (*KeyVisitor)(Database *db, uint64_t offset, uint32_t size, void *userdata);

/* Returns like the visitor. `budget` limits the number of pages, which may form a cycle. */
static int visit_keys(Database *db, uint64_t page, unsigned depth, size_t *budget, KeyVisitor visit, void *userdata) {
        PageHeader header;

        if (page == 0 || depth == DEPTH_MAX || (*budget)-- == 0 || !read_at(db, page, &header, sizeof(header)))
                return -EBADMSG;
        if (header.flags != PAGE_LEAF && header.flags != PAGE_BRANCH)
                return -EBADMSG;

        for (unsigned i = 0; i < header.count; i++) {
                uint64_t at = page + sizeof(header) + i * sizeof(Element);
                Element e;
                int r;

                if (!read_at(db, at, &e, sizeof(e)))
                        return -EBADMSG;

                if (header.flags == PAGE_BRANCH)
                        r = visit_keys(db, e.branch.child * db->page_size, depth + 1, budget, visit, userdata);
                else
                        r = visit(db, at + e.leaf.position, e.leaf.key_size, userdata);
                if (r <= 0)
                        return r;
        }
        return 1;
}

/* bbolt reuses the pages of a transaction only after it has committed the next one. */
static bool is_outdated(const Database *db) {
        Database now;

        return !open_database(db->fd, &now) || now.transaction != db->transaction;
}

static int add_lease(Database *db, uint64_t offset, uint32_t size, void *userdata) {
        DatabaseState *state = userdata;
        uint64_t id;

        if (size != sizeof(id) || !read_at(db, offset, &id, sizeof(id)))
                return -EBADMSG;

        state->leases[state->n_leases++] = be64toh(id);
        return state->n_leases < DATABASE_LEASES_MAX;
}

int database_read_state(int fd, DatabaseState *ret) {
        size_t budget = DATABASE_LEASES_MAX;
        uint8_t enabled;
        Database db;
        int r;

        if (!open_database(fd, &db))
                return -EBADMSG;

        ret->index = read_number(&db, "meta", "consistent_index");
        ret->auth_revision = read_number(&db, "auth", "authRevision");
        ret->auth_enabled = read_value(&db, "auth", "authEnabled", &enabled, sizeof(enabled)) && enabled == 1;
        ret->n_leases = 0;
        r = visit_keys(&db, find_bucket(&db, "lease"), /* depth= */ 0, &budget, add_lease, ret);
        if (is_outdated(&db))
                return -EAGAIN;

        return r >= 0 && ret->auth_revision > 0 ? 0 : -EBADMSG;
}

static int add_removed(Database *db, uint64_t offset, uint32_t size, void *userdata) {
        char id[sizeof("0123456789abcdef")] = "", ***ids = userdata;

        if (size >= sizeof(id) || !read_at(db, offset, id, size) || strspn(id, "0123456789abcdef") != size)
                return -EBADMSG;
        if (strv_length(*ids) == REMOVED_MAX)
                return -E2BIG;

        strv_append(ids, id);
        return 1;
}

int database_read_removed(int fd, char ***ret) {
        for (unsigned i = 0; i < DATABASE_ATTEMPTS; i++) {
                _cleanup_strv_ char **ids = NULL;
                size_t budget = REMOVED_MAX;
                Database db;
                int r;

                if (!open_database(fd, &db))
                        return -EBADMSG;

                r = visit_keys(&db, find_bucket(&db, "members_removed"), /* depth= */ 0, &budget, add_removed, &ids);
                if (is_outdated(&db))
                        continue;
                if (r < 0)
                        return r;

                *ret = TAKE_PTR(ids);
                return 0;
        }
        return -EAGAIN;
}

int database_open(const char *data_dir, Error **reterr) {
        _cleanup_free_ char *path = format("%s/member/snap", data_dir), *directory = NULL;
        _cleanup_close_ int directory_fd = -EBADF;
        int fd, r;

        r = untrusted_path_resolve(path, &directory, reterr);
        if (r < 0)
                return r;

        directory_fd = untrusted_path_open(directory);
        if (directory_fd < 0)
                return fail(reterr, directory_fd, "%s cannot be opened: %s", path, strerror(-directory_fd));

        fd = openat(directory_fd, "db", O_RDONLY | O_NOFOLLOW | O_NONBLOCK | O_CLOEXEC);
        if (fd < 0)
                return fail(reterr, -errno, "%s/db cannot be opened: %s", path, strerror(errno));
        return fd;
}
