/* SPDX-License-Identifier: LGPL-2.1-or-later */
#pragma once

/* What a host does outside a job, as pure functions of facts. With an unknown fact each function waits, or returns what
 * every value of that fact gives. So a caller need not ask for a fact unless the verdict waits without it. */

#include "protocol/history-entry.h"

typedef enum Fact {
        FACT_UNKNOWN,
        FACT_NO,
        FACT_YES,
} Fact;

static inline Fact fact_of(bool value) {
        return value ? FACT_YES : FACT_NO;
}

/* ---- orders; see tests/model/orders.pml ---- */

typedef struct OrderFacts {
        /* From the histories. */
        bool awaited;          /* the order is not spent */
        bool abandoned;        /* a person has given up the member's side */
        bool being_abandoned;  /* the job that does so runs this exchange */
        bool job_to_undo;      /* the host has the lock of a job that was rolled back */
        bool reported;         /* a split with the giver was reported; it lasts until a person ends it */
        bool served_unwatched; /* the member has had a quorum while the giver could not tell it of the order */
        bool could_serve;      /* etcd has not removed the member, so it could serve beside the giver */

        /* From the host. */
        bool has_config, switched_off;
        bool just_returned; /* the member was left out, and has served for less than RETURN_GRACE */
        Fact stranger;      /* the host belongs to another installation */
        Fact has_data;
        Fact named;  /* the data is that of the member that the order names */
        Fact quorum; /* the member is a voter that knows a leader */

        /* From the member list of a cluster with a quorum. */
        Fact listed;   /* the host is a member again */
        Fact confirms; /* the list is that of the giver, the cluster that gave the order */
} OrderFacts;

/* Returns whether anything shows that clients may have used a former member since the giver went on without it. */
Fact member_is_in_use(const OrderFacts *f);

/* The order to a former member is to stop. */
OrderVerdict verdict_on_stop(const OrderFacts *f);

/* The order to a member that stays is to take the present members into its files. Only `awaited`, `named` and
 * `confirms` matter. */
OrderVerdict verdict_on_update(const OrderFacts *f);

/* ---- sides; see tests/model/history.pml ---- */

/* The members that one job has left out, and whose orders are open. */
typedef struct SideFacts {
        Fact in_use;     /* of any of them */
        bool exited;     /* etcd has made one exit that had served for RETURN_GRACE */
        size_t ran_long; /* how many have served for so long */
        size_t voters;   /* of the old cluster */
} SideFacts;

/* Returns the verdict on a member of the side, given the verdict on that member alone. */
OrderVerdict verdict_on_side(const SideFacts *f, OrderVerdict alone);

/* ---- the job whose lock a host holds; see tests/model/catch-up.pml ---- */

typedef enum JobEnd {
        JOB_END_NONE,    /* no entry names the job */
        JOB_END_AT_WORK, /* the job has not ended, or releases the host itself */
        JOB_END_BY_OTHER,
        JOB_END_BACK,
        JOB_END_FORWARD,
} JobEnd;

typedef struct LockFacts {
        JobEnd end;
        bool missed;   /* the job has not finished its work on this host */
        bool former;   /* the host's member has left the cluster */
        bool to_stop;  /* its order to stop is due */
        bool recorded; /* the host has recorded an outcome of the job */
        bool blocked;  /* the start of etcd is blocked */
        Fact own_job;  /* the job ran on this host */
        Fact has_plan; /* the host has a copy of the job's plan */
        Fact joined;   /* a person has made the host a member in spite of the job's end */
} LockFacts;

typedef enum LockVerdict {
        LOCK_WAITS,     /* for a fact */
        LOCK_IN_USE,    /* the job releases it */
        LOCK_FOR_ORDER, /* the order takes it over */
        LOCK_DROP,      /* nothing is changed, and no outcome is recorded */
        LOCK_RELEASE,   /* nothing is changed, and the job has succeeded */
        LOCK_UNDO,
        LOCK_FINISH,
} LockVerdict;

LockVerdict verdict_on_lock(const LockFacts *f);
