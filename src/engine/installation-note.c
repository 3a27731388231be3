/* SPDX-License-Identifier: LGPL-2.1-or-later */

#include "installation-note.h"

#include "cnf-status.h"
#include "gather.h"
#include "inspect/installation.h"
#include "left-to-do.h"
#include "notes.h"

/* The record of the installer's run is on the host from which the job was taken over. */
static bool is_unfinished_elsewhere(Work *w, InstallerRun *ret) {
        Aftermath aftermath = {};

        if (!w->taken_over_from || !w->plan->describe_aftermath || txn_is_reverted(w->transaction))
                return false;

        w->plan->describe_aftermath(w, &aftermath);
        *ret = (InstallerRun){ .job = w->job,
                               .dir = aftermath.installer_dir,
                               .nodes = w->request->named,
                               .options = w->request->options };
        return aftermath.installer_dir && aftermath.installer_began && !aftermath.installer_ran;
}

static int describe_unfinished(Work *w, bool ask_etcd, Pool **pool, UnfinishedInstallation *ret) {
        _cleanup_(installer_run_done) InstallerRun run = {};
        bool elsewhere = is_unfinished_elsewhere(w, &run);
        _cleanup_strv_ char **members = NULL;
        InspectedHosts hosts;
        int r;

        if (!elsewhere && !installation_is_unfinished(&run))
                return 0;

        if (ask_etcd)
                (void) (member_addresses(w, &members) < 0);

        r = work_inspected_hosts(w, HOSTS_ALL, pool, &hosts);
        if (r < 0)
                return r;

        r = installation_describe(&run, elsewhere ? NULL : &hosts, members, pool, ret);
        if (r < 0)
                return r;

        if (elsewhere && !ret->host)
                ret->host = w->taken_over_from;
        return 0;
}

void installation_note(Work *w, TxnState state) {
        const UnfinishedInstallation *before = NOTES(w, job_notes).unfinished_installation;
        _cleanup_(pool_freep) Pool *pool = NULL;
        UnfinishedInstallation now = {};

        if (describe_unfinished(w, state != TXN_STUCK, &pool, &now) < 0 || (!before && !now.text))
                return;
        if (before && streq(before->finish, now.finish) && streq(before->give_up, now.give_up))
                return; /* a stuck job ends again with each retry */

        if (now.text)
                work_event(w, EVENT_INSTALLATION_UNFINISHED, state == TXN_SUCCEEDED ? LOG_NOTICE : LOG_WARNING, NULL,
                           "Deephaven's installation is unfinished: %s", now.text);
        (void) (NOTE(w, job_notes, unfinished_installation, now.text ? &now : NULL, NULL) < 0);
}
