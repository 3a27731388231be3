/* SPDX-License-Identifier: LGPL-2.1-or-later */
#pragma once

#include "engine/work.h"

/* examine.c. The step leaves the member list from before the installer in Work.state, as EtcdMembers. */
extern const Step step_examine;

/* put-back.c; for Plan.gather_start_facts. */
void grow_gather_start_facts(Work *w, TxnState state, struct StartFacts *ret);
