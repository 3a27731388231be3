/* SPDX-License-Identifier: LGPL-2.1-or-later */

#include "deferred-refusal.h"

#include <assert.h>

struct Deferred {
        int result;
        Error *error;
};

int work_collect_refusals(Work *w, int (*examine)(Work *w, Error **reterr), Error **reterr) {
        _cleanup_free_ Error *why = NULL;
        struct Deferred deferred = {};
        int r;

        assert(!w->transaction);
        assert(!w->deferred);

        w->deferred = &deferred;
        r = examine(w, &why);
        w->deferred = NULL;

        if (r != -ECANCELED)
                r = fail_also(&deferred.error, deferred.result, r, why);
        if (r < 0)
                (void) fail_with(reterr, r, r == -ECANCELED ? why : deferred.error);

        free(deferred.error);
        return r;
}

int work_defer_refusal(Work *w, int r, Error **reterr) {
        _cleanup_free_ Error *why = NULL;

        if (r >= 0 || r == -ECANCELED || !w->deferred || !reterr)
                return r;

        why = TAKE_PTR(*reterr);
        w->deferred->result = fail_also(&w->deferred->error, w->deferred->result, r, why);
        return 0;
}

bool work_is_refused(const Work *w) {
        return w->deferred && w->deferred->result < 0;
}
