/* SPDX-License-Identifier: LGPL-2.1-or-later */
#pragma once

#include "work.h"

/* At the end of a job: notes for its account whether Deephaven's installation is unfinished. It cannot fail the job. */
void installation_note(Work *w, TxnState state);
