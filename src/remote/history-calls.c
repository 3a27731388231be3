/* SPDX-License-Identifier: LGPL-2.1-or-later */

#include "history-calls.h"

#include "basic/json-util.h"
#include "host-call.h"
#include "protocol/deadlines.h"
#include "protocol/host-methods.h"

#define PAGES_MAX 64U

static int read_page(HostClient *h, unsigned from, HistoryStatus *ret, Error **reterr) {
        _cleanup_json_ json_t *answer = NULL;
        int r;

        r = host_client_call(h, HOST_METHOD(ReadHistory),
                             read_history_request_write(&(ReadHistoryRequest){ .from = from }), CALL_TIMEOUT, &answer,
                             reterr);
        if (r < 0)
                return r;

        if (history_status_read(answer, ret, NULL) < 0 || !ret->last)
                return host_client_bad_answer(h, "ReadHistory", reterr);

        /* Such a host would take any entries that it is given for an order to stop its etcd. */
        if (!ret->heeds_verdicts)
                return host_client_other_version(h, reterr);
        return 0;
}

static int read_entries(HostClient *h, const char *last, History *ret, Error **reterr) {
        for (unsigned i = 0; i < PAGES_MAX; i++) {
                _cleanup_(history_status_done) HistoryStatus page = {};
                int r;

                r = read_page(h, ret->n + 1, &page, reterr);
                if (r < 0)
                        return r;

                if (history_splice(ret, ret->n, page.lines ?: "", NULL) < 0)
                        break;
                if (history_has(ret, last)) /* it may have grown since the first answer */
                        return history_splice(ret, entry_number(last), "", reterr);
                if (!page.lines)
                        break;
        }
        return host_client_bad_answer(h, "ReadHistory", reterr);
}

int host_read_history(HostClient *h, const History *known, HistoryStatus *ret_status, History *ret, Error **reterr) {
        int r;

        r = read_page(h, 0, ret_status, reterr);
        if (r < 0 || !ret)
                return r;

        if (history_has(known, ret_status->last))
                return history_copy(known, entry_number(ret_status->last), ret);
        return read_entries(h, ret_status->last, ret, reterr);
}

int host_write_history(HostClient *h, const char *job, const History *present, const History *next,
                       OrderVerdict verdict, bool quiet, Error **reterr) {
        unsigned keep = history_common(present, next);
        _cleanup_json_ json_t *request = NULL;

        if (keep == present->n && keep == next->n)
                return 0;

        request = write_history_request_write(&(WriteHistoryRequest){
                .expect = history_last_id(present),
                .result = history_last_id(next),
                .keep = keep,
                .lines = history_lines(next, keep),
                .quiet = quiet,
                .judged = true,
                .verdict = verdict_to_string(verdict),
        });
        host_call_add(request, &(HostCall){ .job = job });
        return host_client_call(h, HOST_METHOD(WriteHistory), TAKE_PTR(request), CALL_TIMEOUT, NULL, reterr);
}

int host_note_history(HostClient *h, const NoteHistoryRequest *request, Error **reterr) {
        return host_client_call(h, HOST_METHOD(NoteHistory), note_history_request_write(request), CALL_TIMEOUT, NULL,
                                reterr);
}
