/* SPDX-License-Identifier: LGPL-2.1-or-later */
#pragma once

/* A job without the installer cannot query the Deephaven servers that have no dhetcd. While an installation is
 * unfinished, its summary still has to mention them, because the installer may have stopped their services. */

#include "engine/work.h"
#include "protocol/job-notes.h"

/* Adds the servers that the job of the unfinished installation has queried, and this job has not. The note gets the
 * services that were stopped there when that job ended, or else an entry that says that the server was not checked. */
void processes_add_unasked_servers(const Work *w, Pool **pool, DeephavenNote *note);
