/* SPDX-License-Identifier: LGPL-2.1-or-later */

#include "whether-to-recover.h"

Course choose_course(const TxnRecords *records, bool retry) {
        TxnState state = txn_state_of(records);

        if (txn_state_is_final(state) || (state == TXN_STUCK && !retry))
                return COURSE_NOTHING;
        if (txn_is_checking_revert(records))
                return COURSE_REVERT_CHECK;
        return COURSE_TRANSACTION;
}

Fate choose_fate(const char *job, const char *address, const char *base, const HistoryEntry *found,
                 const HistoryEntry *last) {
        const EntryHost *self = entry_find_host(found, address);

        if (found->id && !streq(found->job, job))
                return FATE_DISPLACED;
        if (strv_contains(found->ends, job) && !found->open && found->host && self && self->missed > 0)
                return FATE_TAKEN_OVER;
        if (!last->id || streq(last->job, job) || streq(last->id, base))
                return FATE_CURRENT;

        /* A job of an earlier release has no base. */
        if (base ? last->number >= entry_number(base) : found->id && !found->imported)
                return FATE_PASSED;
        return FATE_CURRENT;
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
