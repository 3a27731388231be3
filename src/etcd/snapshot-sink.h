/* SPDX-License-Identifier: LGPL-2.1-or-later */
#pragma once

/* Where the bytes of a snapshot go: into a file, and, but for the last 32, through a SHA-256, which the last 32 must
 * be. A thread writes and syncs one block while the next arrives: one sync of the whole file in the end would take
 * long, and hold up the syncs of an etcd on the same disk. */

#include <pthread.h>
#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

#include "basic/cleanup.h"
#include "basic/digest.h"

#define SNAPSHOT_BLOCK_SIZE (4U << 20)

typedef struct SnapshotSink {
        int fd; /* borrowed */
        void *digest;
        uint8_t tail[DIGEST_SIZE]; /* the last bytes so far, not digested yet */
        size_t tail_size;
        uint64_t bytes; /* fed so far */

        uint8_t *filling, *full; /* two blocks; the full one, and `error`, are the writer's while it runs */
        pthread_t writer;
        bool writing;
        int error;
} SnapshotSink;

/* Call snapshot_sink_done() afterwards, also after an error, and before `fd` is closed. */
int snapshot_sink_init(SnapshotSink *s, int fd) _must_check_;
void snapshot_sink_done(SnapshotSink *s);

/* Returns 0 or a negative errno, which may be that of writing earlier bytes. */
int snapshot_sink_feed(SnapshotSink *s, const void *data, size_t size) _must_check_;

/* Ends the stream: returns 0 once all of it is on the disk, else the negative errno of writing it. */
int snapshot_sink_sync(SnapshotSink *s) _must_check_;

/* Returns -EBADMSG if the hash at the end of the stream is missing or wrong. */
int snapshot_sink_verify(SnapshotSink *s, char ret_hex[static DIGEST_HEX_SIZE]) _must_check_;
