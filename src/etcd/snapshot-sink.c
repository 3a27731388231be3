/* SPDX-License-Identifier: LGPL-2.1-or-later */

#include "snapshot-sink.h"

#include <fcntl.h>
#include <string.h>
#include <sys/mman.h>

#include <openssl/evp.h>

#include "basic/fs.h"

/* Aligned for O_DIRECT, which has less work with huge pages. Caller frees. */
static uint8_t *new_block(void) {
        uint8_t *block = check_alloc(aligned_alloc(SNAPSHOT_BLOCK_SIZE, SNAPSHOT_BLOCK_SIZE));

        (void) madvise(block, SNAPSHOT_BLOCK_SIZE, MADV_HUGEPAGE);
        return block;
}

int snapshot_sink_init(SnapshotSink *s, int fd) {
        *s = (SnapshotSink){
                .fd = fd,
                .digest = check_alloc(EVP_MD_CTX_new()),
                .filling = new_block(),
                .full = new_block(),
        };
        return EVP_DigestInit_ex(s->digest, EVP_sha256(), NULL) == 1 ? 0 : -EIO;
}

/* Writes past the page cache, which saves a copy. Returns the bytes written or a negative errno; 0 if the file system
 * cannot do it, or not with this size. */
static ssize_t write_direct(int fd, const uint8_t *block, size_t size) {
        int flags = fcntl(fd, F_GETFL);
        ssize_t n;

        if (flags < 0 || fcntl(fd, F_SETFL, flags | O_DIRECT) < 0)
                return 0;
        n = write(fd, block, size);
        if (n < 0)
                n = errno == EINVAL || errno == EINTR ? 0 : -errno;
        return fcntl(fd, F_SETFL, flags) < 0 ? -errno : n;
}

static int write_block(int fd, const uint8_t *block, size_t size) {
        ssize_t n = write_direct(fd, block, size);
        int r = n < 0 ? (int) n : write_all(fd, block + n, size - (size_t) n);

        if (r < 0)
                return r;
        if (fsync(fd) < 0)
                return -errno;
        /* It must not push etcd's own database out of the page cache. */
        (void) posix_fadvise(fd, 0, 0, POSIX_FADV_DONTNEED);
        return 0;
}

static void *run_writer(void *userdata) {
        SnapshotSink *s = userdata;

        s->error = write_block(s->fd, s->full, SNAPSHOT_BLOCK_SIZE);
        return NULL;
}

static int wait_for_writer(SnapshotSink *s) {
        if (s->writing)
                (void) pthread_join(s->writer, NULL);
        s->writing = false;
        return s->error;
}

static int start_writer(SnapshotSink *s) {
        uint8_t *filled = s->filling;
        int r = wait_for_writer(s);

        if (r < 0)
                return r;
        s->filling = s->full;
        s->full = filled;
        s->writing = pthread_create(&s->writer, NULL, run_writer, s) == 0;
        if (!s->writing)
                (void) run_writer(s);
        return 0;
}

void snapshot_sink_done(SnapshotSink *s) {
        (void) wait_for_writer(s);
        EVP_MD_CTX_free(TAKE_PTR(s->digest));
        free(TAKE_PTR(s->filling));
        free(TAKE_PTR(s->full));
}

/* What can no longer be among the last 32 bytes is digested: first from the tail, then from the new data. */
static int digest_all_but_tail(SnapshotSink *s, const uint8_t *data, size_t size) {
        size_t all = s->tail_size + size, ripe = all > DIGEST_SIZE ? all - DIGEST_SIZE : 0;
        size_t from_tail = ripe < s->tail_size ? ripe : s->tail_size, from_data = ripe - from_tail;

        if (EVP_DigestUpdate(s->digest, s->tail, from_tail) != 1 || EVP_DigestUpdate(s->digest, data, from_data) != 1)
                return -EIO;
        s->tail_size -= from_tail;
        memmove(s->tail, s->tail + from_tail, s->tail_size);
        memcpy(s->tail + s->tail_size, data + from_data, size - from_data);
        s->tail_size += size - from_data;
        return 0;
}

int snapshot_sink_feed(SnapshotSink *s, const void *data, size_t size) {
        const uint8_t *rest = data;
        int r = size > 0 ? digest_all_but_tail(s, data, size) : 0;

        while (r >= 0 && size > 0) {
                size_t used = s->bytes % SNAPSHOT_BLOCK_SIZE, room = SNAPSHOT_BLOCK_SIZE - used;
                size_t n = size < room ? size : room;

                memcpy(s->filling + used, rest, n);
                s->bytes += n;
                rest += n;
                size -= n;
                if (n == room)
                        r = start_writer(s);
        }
        return r;
}

int snapshot_sink_sync(SnapshotSink *s) {
        int r = wait_for_writer(s);

        return r < 0 ? r : write_block(s->fd, s->filling, s->bytes % SNAPSHOT_BLOCK_SIZE);
}

int snapshot_sink_verify(SnapshotSink *s, char ret_hex[static DIGEST_HEX_SIZE]) {
        uint8_t digest[EVP_MAX_MD_SIZE];
        unsigned size;

        if (EVP_DigestFinal_ex(s->digest, digest, &size) != 1)
                return -EIO;
        if (s->bytes <= DIGEST_SIZE || size != DIGEST_SIZE || memcmp(digest, s->tail, DIGEST_SIZE) != 0)
                return -EBADMSG;
        hex_encode(digest, DIGEST_SIZE, ret_hex);
        return 0;
}
