/* SPDX-License-Identifier: LGPL-2.1-or-later */

#include "call-times.h"

#include "protocol/survey.h"

int64_t call_clock_skew(CallTimes call, int64_t remote_usec) {
        uint64_t remote = remote_usec > 0 ? (uint64_t) remote_usec : 0;

        if (remote > call.answered)
                return (int64_t) (remote - call.answered);
        if (remote < call.sent)
                return -(int64_t) (call.sent - remote);
        return 0;
}

bool surveys_overlap(CallTimes listener, CallTimes caller) {
        const uint64_t both = SURVEY_LISTEN_USEC + SURVEY_TRY_USEC;

        /* The listener exited early, because it counted the connections of some other program. */
        if (listener.answered < listener.sent + SURVEY_LISTEN_USEC)
                return false;

        /* The latest possible start of each must precede the earliest possible end of the other. */
        return listener.answered < caller.sent + both && caller.answered < listener.sent + both;
}
