/* SPDX-License-Identifier: LGPL-2.1-or-later */

#include "decide.h"

Course choose_course(const TxnRecords *records, bool retry) {
        TxnState state = txn_state_of(records);

        if (txn_state_is_final(state) || (state == TXN_STUCK && !retry))
                return COURSE_NOTHING;
        if (txn_is_checking_revert(records))
                return COURSE_REVERT_CHECK;
        return COURSE_TRANSACTION;
}

JobEnd choose_end(const TxnRecords *records) {
        if (txn_went_back(records))
                return END_BACK;

        return txn_state_of(records) == TXN_ROLLED_BACK || !txn_was_committed(records) ? END_BACK : END_FORWARD;
}

void evidence_add(Evidence *evidence, const TakeLockAnswer *answer) {
        bool succeeded = streq(answer->outcome, "succeeded");

        evidence->succeeded |= succeeded;
        evidence->released |= succeeded && !answer->locked;
        evidence->reverting |= answer->revert;
        evidence->back |= streq(answer->outcome, "rolled-back");
        evidence->decided |= answer->decided;
}

Verdict choose_verdict(const Evidence *evidence, bool decides_without_etcd, size_t unread, size_t members) {
        /* A rollback goes on only once it has locked every host. If one is released, the rollback was refused. */
        if (evidence->reverting && !evidence->released)
                return VERDICT_REVERT;
        if (evidence->succeeded)
                return VERDICT_SUCCEEDED;

        /* Such a job starts members once a majority has its decision, so a minority that lacks it proves nothing. */
        if (decides_without_etcd && !evidence->decided && !evidence->back && unread > members / 2)
                return VERDICT_UNKNOWN;
        return VERDICT_RECOVER;
}
