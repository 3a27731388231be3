/* SPDX-License-Identifier: LGPL-2.1-or-later */
#pragma once

/* Which findings are news, given those that were reported before. */

#include "disk/outbox.h"
#include "protocol/probe.h"

#define DOCTOR_FAILED "doctor-failed" /* the only finding of a run that could not examine anything */

typedef struct Reported {
        Pool *pool;
        FindingRecord *findings;
        size_t n_findings;
        bool put_off; /* the last run had news, but a job was running */
} Reported;
DECLARE_RECORD(Reported, reported);

bool doctor_ran_on_former_member(const DoctorAnswer *answer);

/* Returns 1 if there is news, else 0. Both results borrow from the arguments. */
int finding_news(const Reported *before, const DoctorAnswer *now, Reported *ret_after, Notification *ret) _must_check_;
