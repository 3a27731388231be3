/* SPDX-License-Identifier: LGPL-2.1-or-later */

#include "may-run.h"

const char *installer_run_obstacle(const RunFacts *facts) {
        if (facts->interrupted)
                return "the job was interrupted";
        if (facts->awaited && !facts->canceled_outright)
                return NULL;
        if (facts->canceled)
                return "the job was canceled";
        if (facts->window_ended)
                return "the maintenance window has ended";
        return NULL;
}

bool deephaven_awaits_last_run(bool first_run_started, bool installation_unfinished, const DeephavenFacts *before,
                               size_t n_before) {
        if (first_run_started)
                return true;

        for (size_t i = 0; i < n_before; i++)
                if (processes_are_alive(before + i) || (before[i].error && !before[i].monit_down))
                        return false;
        return installation_unfinished;
}
