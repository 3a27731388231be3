/* SPDX-License-Identifier: LGPL-2.1-or-later */

#include "retry.h"

#include <assert.h>
#include <inttypes.h>

#include "basic/error.h"

static bool is_worth_retrying(const Retry *retry, int error) {
        if (error == -ECANCELED || error == -ESHUTDOWN)
                return false;
        return !retry->is_transient || retry->is_transient(error);
}

int work_retry(Work *w, const Retry *retry, Attempt attempt, void *userdata, Error **reterr) {
        uint64_t deadline = 0;

        assert(retry);
        assert(attempt);

        for (;;) {
                _cleanup_free_ Error *why = NULL;
                int r;

                r = attempt(w, userdata, &why);
                if (r >= 0)
                        return r;
                if (!is_worth_retrying(retry, r) || (deadline > 0 && now_boot() >= deadline))
                        return fail_with(reterr, r, why);

                if (deadline == 0) {
                        deadline = now_boot() + retry->timeout;
                        if (retry->announce)
                                work_progress(w, "retrying for %" PRIu64 " s: %s", retry->timeout / USEC_PER_SEC,
                                              error_first_cause(why, r));
                }

                r = work_sleep(w, retry->interval ?: POLL_INTERVAL);
                if (r < 0)
                        return r;
        }
}
