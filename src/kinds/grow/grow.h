/* SPDX-License-Identifier: LGPL-2.1-or-later */
#pragma once

#include "engine/work.h"

/* examine.c. The step leaves the member list from before the installer in Work.state, as EtcdMembers. */
extern const Step step_examine;

/* put-back.c; for Plan.may_start_processes. */
bool grow_may_start_processes(Work *w, TxnState state, char **ret_why);
