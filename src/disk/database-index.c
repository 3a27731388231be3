/* SPDX-License-Identifier: LGPL-2.1-or-later */

/* Reads the values from etcd's database that etcd does not report, or does not report on a learner.
 *
 * The database is a bbolt file: a B+ tree of pages, in the byte order of the machine. The values of the root tree are
 * further trees, called buckets. The etcd user can write the file, so any offset in it may be wrong. */

#include "database-index.h"

#include <endian.h>
#include <errno.h>
#include <stdbool.h>
#include <stddef.h>
#include <string.h>
#include <unistd.h>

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

        /* The last block that was read. Without it, listing many leases would take longer than etcd's commit interval. */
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

/* The keys of the bucket are the lease IDs. `budget` limits the number of pages, which may form a cycle. */
static bool list_leases(Database *db, uint64_t page, unsigned depth, size_t *budget, DatabaseState *state) {
        PageHeader header;

        if (page == 0 || depth == DEPTH_MAX || (*budget)-- == 0 || !read_at(db, page, &header, sizeof(header)))
                return false;
        if (header.flags != PAGE_LEAF && header.flags != PAGE_BRANCH)
                return false;

        for (unsigned i = 0; i < header.count && state->n_leases < DATABASE_LEASES_MAX; i++) {
                uint64_t at = page + sizeof(header) + i * sizeof(Element), id;
                Element e;

                if (!read_at(db, at, &e, sizeof(e)))
                        return false;

                if (header.flags == PAGE_BRANCH) {
                        if (!list_leases(db, e.branch.child * db->page_size, depth + 1, budget, state))
                                return false;
                        continue;
                }

                if (e.leaf.key_size != sizeof(id) || !read_at(db, at + e.leaf.position, &id, sizeof(id)))
                        return false;
                state->leases[state->n_leases++] = be64toh(id);
        }
        return true;
}

int database_read_state(int fd, DatabaseState *ret) {
        size_t budget = DATABASE_LEASES_MAX;
        uint64_t transaction;
        uint8_t enabled;
        bool has_leases;
        Database db;

        if (!open_database(fd, &db))
                return -EBADMSG;

        ret->index = read_number(&db, "meta", "consistent_index");
        ret->auth_revision = read_number(&db, "auth", "authRevision");
        ret->auth_enabled = read_value(&db, "auth", "authEnabled", &enabled, sizeof(enabled)) && enabled == 1;
        ret->n_leases = 0;
        has_leases = list_leases(&db, find_bucket(&db, "lease"), /* depth= */ 0, &budget, ret);

        /* bbolt reuses the pages of a transaction only after it has committed the next one. */
        transaction = db.transaction;
        if (!open_database(fd, &db) || db.transaction != transaction)
                return -EAGAIN;

        return has_leases && ret->auth_revision > 0 ? 0 : -EBADMSG;
}
