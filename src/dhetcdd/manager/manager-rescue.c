/* SPDX-License-Identifier: LGPL-2.1-or-later */

/* Rescue: a job of the kind "rescue", of this host alone. Without yes-i-lose-quorum its transaction ends after the
 * preflight, which reports the plan. A stuck job may lock the host: then it must be named, and ends with the rescue. */

#include "basic/error.h"
#include "basic/names.h"
#include "basic/string-util.h"
#include "disk/lock-file.h"
#include "disk/own-address.h"
#include "manager-internal.h"

/* The job that has locked this host must be the named one, and stuck; one of another host is taken over first, so
 * that that host does not go on with it when it comes back. */
int manager_check_rescue(const Manager *m, const JobKind *kind, const json_t *options, char **reterr) {
        const char *named = json_get_string(options, "job");
        _cleanup_(host_lock_done) HostLock lock = {};
        const Job *j;
        int r;

        r = host_lock_read(&lock, reterr);
        if (r < 0)
                return r;
        if (r > 0 && !job_queue_find(&m->queue, lock.job))
                return fail(reterr, -EINVAL,
                            "This host is locked by job %s of %s. Take it over first: dhetcd recover --takeover %s",
                            lock.job, lock.coordinator, lock.job);
        if (r > 0 && !streq(lock.job, named) && streq(kind->name, "restore"))
                return fail(reterr, -EINVAL,
                            "This host is locked by job %s of %s. To end that job with the restore, run \"dhetcd "
                            "restore %s %s\"",
                            lock.job, lock.coordinator, SHORT(json_get_string(options, "from-snapshot")), lock.job);
        if (r > 0 && !streq(lock.job, named))
                return fail(reterr, -EINVAL,
                            "This host is locked by job %s of %s. To end that job with the rescue, run \"dhetcd rescue "
                            "%s\"",
                            lock.job, lock.coordinator, lock.job);
        if (!named)
                return 0;
        j = job_queue_find(&m->queue, named);
        if (j && j->state != JOB_STUCK)
                return fail(reterr, -EINVAL, "Job %s is %s, not stuck; omit it from the command", named,
                            job_state_to_string(j->state));
        return j ? 0 : fail(reterr, -EINVAL, "Job %s is unknown on this host; omit it from the command", named);
}

void manager_end_rescued(Manager *m, const Job *j) {
        const char *named = j->kind->leaves_out ? json_get_string(j->options, "job") : NULL;
        Job *stuck = named ? job_queue_find(&m->queue, named) : NULL;
        _cleanup_free_ char *text = NULL;

        /* It may have been asked to recover meanwhile, and waits for this one. */
        if (!stuck || (stuck->state != JOB_STUCK && stuck->state != JOB_RUNNING))
                return;
        if (streq(j->kind->name, "restore"))
                text = format("job %s restored a backup instead; there is nothing left to recover", j->id);
        else
                text = format("the quorum was lost, and job %s made this member a cluster of its own; there is nothing "
                              "left to recover",
                              j->id);
        manager_end_job(m, stuck, JOB_RESCUED, text ?: "ended by a rescue");
}

/* Root would read the file for the caller, and run etcd on it. */
int manager_check_backup_path(sd_bus_message *message, const JobKind *kind, const json_t *options, char **reterr) {
        const char *name = json_get_string(options, "from-snapshot");
        uid_t uid;
        int r;

        if (!name || *name != '/' || streq(kind->name, "rescue"))
                return 0;

        r = polkit_caller_uid(message, &uid);
        if (r < 0)
                return r;
        if (uid != 0)
                return fail(reterr, -EINVAL,
                            "Only root may name a backup by its file; name its job, or run the command as root");
        return 0;
}
