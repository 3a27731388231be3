/* SPDX-License-Identifier: LGPL-2.1-or-later */
#pragma once

/* The roster on disk, jobs/JOB/plan.json: written before anything is changed, and read when the job is recovered. */

#include "protocol/roster.h"
#include "roster.h"

/* Loading returns -ENOENT if the job never saved its roster. */
int work_save_plan(Work *w, Error **reterr) _must_check_;
int work_load_plan(Work *w, Error **reterr) _must_check_;

/* The plan as every host keeps it (host_lock()), so that another one can take the job over. Caller frees. */
int work_portable_plan(Work *w, json_t **ret, Error **reterr) _must_check_;

/* Fills an empty roster. `source` names the record in errors. */
int work_take_roster(Work *w, const RosterRecord *record, const char *source, Error **reterr) _must_check_;

RosterHost host_to_record(const Host *h); /* borrows from the host */
