/* SPDX-License-Identifier: LGPL-2.1-or-later */

#include "verdicts.h"

Fact member_is_in_use(const OrderFacts *f) {
        if (!f->has_config || f->switched_off)
                return FACT_NO;
        if (!f->abandoned && (f->reported || f->served_unwatched))
                return FACT_YES;
        return f->just_returned ? FACT_NO : f->quorum;
}

static OrderVerdict verdict_without_order(const OrderFacts *f) {
        if (f->switched_off || f->has_data == FACT_NO)
                return ORDER_VOID;
        if (f->has_data == FACT_UNKNOWN)
                return ORDER_WAITS;
        if (f->listed == FACT_UNKNOWN)
                return f->reported ? ORDER_HELD : ORDER_WAITS;
        return f->could_serve ? ORDER_HELD : ORDER_UNPROVEN;
}

OrderVerdict verdict_on_stop(const OrderFacts *f) {
        bool confirmed = f->listed == FACT_NO && f->confirms == FACT_YES;

        /* A former member that a job has tried to add again has only that job to roll back. */
        if (f->job_to_undo && f->named != FACT_YES)
                return f->named == FACT_NO ? ORDER_VOID : ORDER_WAITS;
        if (f->stranger != FACT_NO)
                return f->stranger == FACT_YES ? ORDER_STRANGER : ORDER_WAITS;
        if (f->listed == FACT_YES)
                return ORDER_VOID;
        if (f->being_abandoned)
                return f->listed == FACT_NO ? ORDER_DUE : ORDER_WAITS;
        if (!f->awaited || f->named == FACT_NO || f->confirms == FACT_NO)
                return verdict_without_order(f);
        if (f->named == FACT_UNKNOWN)
                return ORDER_WAITS;
        if (f->abandoned && confirmed)
                return ORDER_DUE;
        if (member_is_in_use(f) == FACT_YES)
                return ORDER_HELD;

        /* A reported split lasts until a person ends it. So a member that does not answer is asked again, and not
         * reported. */
        return confirmed && member_is_in_use(f) == FACT_NO ? ORDER_DUE : ORDER_WAITS;
}

OrderVerdict verdict_on_update(const OrderFacts *f) {
        if (!f->awaited || f->named == FACT_NO || f->confirms == FACT_NO)
                return ORDER_VOID;
        return f->named == FACT_YES && f->confirms == FACT_YES ? ORDER_DUE : ORDER_WAITS;
}

/* A member that has just been rebooted may be what the quorum of a side in use depends on. A rescue without a backup
 * keeps etcd's cluster ID, so the members of a side in use exit as soon as a partition heals. */
OrderVerdict verdict_on_side(const SideFacts *f, OrderVerdict alone) {
        if (f->in_use == FACT_YES || (f->exited && f->ran_long > f->voters / 2))
                return ORDER_HELD;
        return alone == ORDER_DUE && f->in_use == FACT_UNKNOWN ? ORDER_WAITS : alone;
}

static LockVerdict verdict_by_end(const LockFacts *f) {
        /* A job without an entry has ended on the other hosts without any change. One of this host is fenced from now
         * on, and cannot undo its own changes. */
        if (f->end == JOB_END_NONE && f->own_job != FACT_YES)
                return f->own_job == FACT_NO ? LOCK_DROP : LOCK_WAITS;
        if (f->end != JOB_END_FORWARD)
                return LOCK_UNDO;
        if (f->missed && !f->recorded && f->has_plan != FACT_NO)
                return f->has_plan == FACT_YES ? LOCK_FINISH : LOCK_WAITS;

        /* A machine that was reverted to the middle of a restore may have the old data, so its start stays blocked. */
        return f->recorded || !f->blocked ? LOCK_RELEASE : LOCK_DROP;
}

LockVerdict verdict_on_lock(const LockFacts *f) {
        if (f->end == JOB_END_AT_WORK)
                return LOCK_IN_USE;

        /* An undo might start a former member's etcd. One without an order keeps everything as it is, since a person
         * may have set it up again. */
        if (f->former && f->end != JOB_END_BACK)
                return f->to_stop ? LOCK_FOR_ORDER : LOCK_DROP;
        if (f->joined == FACT_YES || verdict_by_end(f) == LOCK_DROP)
                return LOCK_DROP;
        return f->joined == FACT_NO ? verdict_by_end(f) : LOCK_WAITS;
}
