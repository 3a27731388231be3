/* SPDX-License-Identifier: LGPL-2.1-or-later */

#include "may-act.h"

#include "basic/string-util.h"
#include "deephaven/cnf/cluster-cnf.h"

#define UNATTENDED_MAX (3 * 3600 * USEC_PER_SEC)
#define WINDOW_IS_USED "too little of the maintenance window is left"

const char *act_find_person(const ActFacts *facts) {
        if (facts->may_be_taken_over)
                return "another host or job has taken the job over, or may have";
        if (facts->worker_stopped)
                return "somebody has stopped the job's worker";
        if (facts->was_stuck)
                return "the job was reported as stuck earlier, and a person may have taken charge";
        if (facts->unattended_usec > UNATTENDED_MAX)
                return "the job was interrupted more than three hours earlier, and a person may have taken charge";
        return NULL;
}

/* ---- starting services ---- */

const char *act_find_start_veto(const ActFacts *facts) {
        const char *person = act_find_person(facts);

        if (person)
                return person;
        if (facts->forbidden)
                return facts->forbidden;
        if (facts->exiting)
                return "the job was interrupted";
        if (facts->undecided)
                return "the job is stuck, and may still be either completed or rolled back";
        if (facts->keeps_version == FACT_YES)
                return NULL;

        if (facts->is_recovery)
                return "the job was interrupted, and may have been an upgrade";
        if (!facts->rolled_back)
                return "the job may have been an upgrade, and was not rolled back";
        return NULL;
}

const char *act_find_start_obstacle(const ActFacts *facts) {
        const char *veto = act_find_start_veto(facts);

        if (veto)
                return veto;
        if (!facts->installer_ended)
                return INSTALLER_MAY_STILL_RUN;
        if (facts->quorum != FACT_YES)
                return "the original etcd cluster is not known to have a quorum";
        if (facts->keeps_version == FACT_YES)
                return NULL;

        if (facts->all_serve != FACT_YES)
                return "the job may have been an upgrade, and not every etcd member is serving";
        if (facts->same_members != FACT_YES)
                return "the job may have been an upgrade, and the etcd member list differs from before the job";
        return NULL;
}

/* ---- repeating a job ---- */

const char *act_find_repeat_obstacle(const ActFacts *facts) {
        const char *person = act_find_person(facts);

        if (facts->stopped)
                return "somebody has stopped or canceled it";
        if (facts->unit_masked)
                return UNIT_IS_MASKED;
        if (facts->is_repetition)
                return "it is itself a repetition";
        if (facts->other_job)
                return OTHER_JOB_REQUESTED;
        if (facts->turned_off)
                return "RepeatAfterOutage=no is set";
        if (facts->lost_agent)
                return "it needs an ssh agent from before the boot";
        if (person)
                return person;
        if (facts->recovery_unknown)
                return "its recovery has not recorded the state of the site";
        if (facts->removed_member)
                return "it has already removed the old member";
        if (facts->left_out)
                return "its recovery has left out an unreachable host";
        if (facts->keeps_version != FACT_YES)
                return "it may have been an upgrade of Deephaven";
        if (facts->may_not_start)
                return "it was not allowed to start Deephaven's services";
        if (facts->window_used)
                return WINDOW_IS_USED;
        return NULL;
}

const char *act_find_reason_to_give_up(const ActFacts *facts) {
        const char *person = act_find_person(facts);

        if (facts->recovery_unknown)
                return "the log of the interrupted job cannot be read";
        if (person)
                return person;
        if (facts->history_changed)
                return "another job has changed the cluster since the recovery";
        if (facts->installed_cnf_changed)
                return CNF_INSTALLED " has changed since the recovery";
        if (facts->edited_cnf_changed)
                return "the installer's " CNF_FILE " has changed since the recovery";
        if (facts->foreign_installer)
                return "somebody else is running the installer";
        if (facts->server_stopped)
                return "somebody has stopped the configuration server";
        if (facts->keeps_version != FACT_YES)
                return "the installer may install another version of Deephaven";
        if (facts->window_used && !facts->run_is_awaited)
                return WINDOW_IS_USED;
        return NULL;
}
