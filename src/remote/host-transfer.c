/* SPDX-License-Identifier: LGPL-2.1-or-later */

#include "host-transfer.h"

#include <inttypes.h>

#include "basic/error.h"
#include "basic/fs.h"
#include "basic/json-util.h"
#include "basic/string-util.h"
#include "host-call.h"

typedef struct Position {
        uint64_t done, total;
        uint64_t begun, reported; /* CLOCK_BOOTTIME */
} Position;

static void advance(const FileTransfer *t, Position *p, size_t size) {
        uint64_t now = now_boot();

        p->done += size;
        if (!t->progress || (p->done < p->total && now - p->reported < USEC_PER_SEC))
                return;

        p->reported = now;
        t->progress(t->userdata, p->done, p->total, p->done * USEC_PER_SEC / (now - p->begun + 1));
}

static int exchange_part(HostClient *h, const FileTransfer *t, const Position *p, HostBytes *bytes, json_t **ret,
                         Error **reterr) {
        _cleanup_json_ json_t *request = t->request ? json_deep_copy(t->request) : json_object();

        host_call_add(request, &(HostCall){ .job = t->job, .part = { p->done, p->total } });

        return host_client_call_bytes(h, t->method, TAKE_PTR(request), bytes, t->timeout, ret, reterr);
}

int host_send_file(HostClient *h, const FileTransfer *t, Error **reterr) {
        Position p = { .total = t->size, .begun = now_boot(), .reported = now_boot() };
        _cleanup_free_ void *buffer = xmalloc(FILE_PART_SIZE);

        do {
                size_t size = p.total - p.done < FILE_PART_SIZE ? (size_t) (p.total - p.done) : FILE_PART_SIZE;
                ssize_t n;
                int r;

                n = pread(t->fd, buffer, size, (off_t) (t->offset + p.done));
                if (n < 0)
                        return fail(reterr, -errno, "the file to send cannot be read: %s", strerror(errno));
                if (n == 0 && size > 0)
                        return fail(reterr, -EBADMSG, "the file was truncated while it was being sent");

                r = exchange_part(h, t, &p, &(HostBytes){ .buffer = buffer, .n_sent = (size_t) n }, NULL, reterr);
                if (r < 0)
                        return r;

                advance(t, &p, (size_t) n);
        } while (p.done < p.total);

        return 0;
}

int host_fetch_file(HostClient *h, const FileTransfer *t, Error **reterr) {
        Position p = { .begun = now_boot(), .reported = now_boot() };
        _cleanup_free_ void *buffer = xmalloc(FILE_PART_SIZE);

        do {
                _cleanup_(part_answer_done) PartAnswer part = {};
                _cleanup_json_ json_t *answer = NULL;
                HostBytes bytes = { .buffer = buffer };
                uint64_t left;
                int r;

                r = exchange_part(h, t, &p, &bytes, &answer, reterr);
                if (r < 0)
                        return r;

                if (part_answer_read(answer, &part, NULL) < 0)
                        return host_client_bad_answer(h, t->method, reterr);
                if (part.total > t->size)
                        return fail(reterr, -EFBIG, "the file to fetch has more than %" PRIu64 " bytes", t->size);
                if (p.done > 0 && part.total != p.total)
                        return fail(reterr, -EBADMSG, "the file changed while it was being fetched");

                p.total = part.total;
                left = p.total - p.done;
                if (bytes.n_received != (left < FILE_PART_SIZE ? left : FILE_PART_SIZE))
                        return host_client_bad_answer(h, t->method, reterr);

                r = write_all(t->fd, buffer, bytes.n_received);
                if (r < 0)
                        return fail(reterr, r, "the fetched file cannot be written: %s", strerror(-r));

                advance(t, &p, bytes.n_received);
        } while (p.done < p.total);

        return 0;
}
