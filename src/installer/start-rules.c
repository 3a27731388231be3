/* SPDX-License-Identifier: LGPL-2.1-or-later */

#include "start-rules.h"

#include "basic/string-util.h"

#define LONGEST_JOB_USEC (7200 * USEC_PER_SEC)
#define OVERDUE_USEC (300 * USEC_PER_SEC) /* A shutdown that is later than this has evidently not taken place. */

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

const char *installer_outage_evidence(const OutageFacts *facts) {
        if (facts->ssh_message)
                return "its output reports a failed ssh connection";
        if (facts->node_missing)
                return "a node was unreachable directly afterwards";
        if (facts->etcd_missing)
                return "an etcd member was not serving directly afterwards";
        if (facts->ssh_status)
                return "it exited with status 255, as ssh does when a connection fails";
        return NULL;
}

const char *installer_repeat_obstacle(const RepeatFacts *facts) {
        RunFacts run = facts->run;

        if (facts->turned_off)
                return "RepeatAfterOutage=no is set";

        /* A run that Deephaven is waiting for may start after a cancellation or the end of the window. A repetition may
         * not, because the job can start the stopped services itself. */
        run.awaited = false;
        if (installer_run_obstacle(&run))
                return installer_run_obstacle(&run);
        if (facts->leftover)
                return facts->leftover;
        if (facts->time_left < facts->duration)
                return "the rest of the maintenance window is shorter than the failed run";
        if (!facts->site_is_back)
                return "the outage did not end in time";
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

Fact deephaven_is_running(const DeephavenFacts *hosts, size_t n) {
        bool server_stopped = false, others_alive = false, answered = false;

        for (size_t i = 0; i < n; i++) {
                const DeephavenFacts *host = hosts + i;

                answered = answered || host->answered || host->monit_down;
                FOREACH_ITEM (process, host, processes) {
                        bool is_server = process_rank(process->name) == RANK_CONFIGURATION;

                        if (is_server && process_is_alive(process))
                                return FACT_YES;
                        if (is_server)
                                server_stopped = true;
                        if (process_is_client(process) && process_name_is_deephavens(process->name))
                                others_alive = true;
                }
        }
        return answered ? fact_of(others_alive && !server_stopped) : FACT_UNKNOWN;
}

bool shutdown_is_within_job(uint64_t shutdown, uint64_t now, uint64_t deadline) {
        if (deadline > 0 && shutdown > deadline)
                return false;
        return shutdown + OVERDUE_USEC >= now && shutdown <= now + LONGEST_JOB_USEC;
}
