/* SPDX-License-Identifier: LGPL-2.1-or-later */

/* Reads one value from etcd's database, which no request and no tool of etcd reports.
 *
 * The database is a bbolt file: a B+ tree of pages, in the byte order of the machine. The values of the root tree are
 * further trees, called buckets. The etcd user can write the file, so any offset in it may be wrong. */

#include "database-index.h"

#include <endian.h>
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
        uint64_t page_size;
} Database;

static bool read_at(const Database *db, uint64_t offset, void *ret, size_t size) {
        return offset <= INT64_MAX && pread(db->fd, ret, size, (off_t) offset) == (ssize_t) size;
}

/* A power cut may have torn one of the two meta pages. Their checksum is FNV-1a. */
static bool read_meta(const Database *db, uint64_t offset, MetaPage *ret) {
        uint64_t sum = 0xcbf29ce484222325U;

        if (!read_at(db, offset, ret, sizeof(*ret)))
                return false;

        for (size_t i = offsetof(MetaPage, magic); i < offsetof(MetaPage, checksum); i++)
                sum = (sum ^ ((const uint8_t *) ret)[i]) * 0x100000001b3U;
        return ret->magic == MAGIC && ret->checksum == sum;
}

/* Sets *ret_order as strcmp() would for the stored key and the wanted one. */
static bool compare_key(const Database *db, uint64_t offset, uint32_t size, const char *wanted, int *ret_order) {
        char key[KEY_SIZE_MAX + 1] = "";

        if (!read_at(db, offset, key, size < KEY_SIZE_MAX ? size : KEY_SIZE_MAX))
                return false;

        *ret_order = strcmp(key, wanted);
        return true;
}

/* Searches the tree whose root page is at the offset `page`. Returns the offset of the key's value, or 0. */
static uint64_t find_value(const Database *db, uint64_t page, const char *key, unsigned depth) {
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

uint64_t database_read_index(int fd) {
        Database db = { .fd = fd };
        MetaPage first = {}, second = {};
        const MetaPage *meta = &first;
        uint64_t at, index;
        BucketHeader bucket;
        bool has_first, has_second;

        has_first = read_meta(&db, 0, &first);
        db.page_size = first.page_size;
        has_second = read_meta(&db, db.page_size, &second);
        if (!has_first && !has_second)
                return 0;
        if (!has_first || (has_second && second.transaction > first.transaction))
                meta = &second;

        at = find_value(&db, meta->root * db.page_size, "meta", /* depth= */ 0);
        if (at == 0 || !read_at(&db, at, &bucket, sizeof(bucket)))
                return 0;

        at = bucket.root > 0 ? bucket.root * db.page_size : at + sizeof(bucket);
        at = find_value(&db, at, "consistent_index", /* depth= */ 0);
        if (at == 0 || !read_at(&db, at, &index, sizeof(index)))
                return 0;

        return be64toh(index);
}
