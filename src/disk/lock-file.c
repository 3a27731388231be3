/* SPDX-License-Identifier: LGPL-2.1-or-later */

#include "lock-file.h"

#include <string.h>

#include "basic/advice.h"
#include "basic/json-file.h"
#include "basic/string-util.h"

DEFINE_RECORD(HostLock, lock_file,
        FIELD(job),
        FIELD(coordinator),
        FIELD(since_usec),
        FIELD(holder));

DEFINE_RECORD(HostOutcome, outcome_file,
        FIELD(outcome, .required = true),
        FIELD(by),
        FIELD(time_usec));

void host_lock_done(HostLock *lock) {
        lock_file_done(lock);
}

int host_lock_read(HostLock *ret, Error **reterr) {
        _cleanup_(lock_file_done) HostLock lock = {};
        int r;

        r = lock_file_load(HOST_LOCK_PATH, &lock, reterr);
        if (r == -ENOENT)
                return 0;
        if (r < 0 && r != -EBADMSG)
                return r;
        if (lock.job && !lock.coordinator && lock.holder)
                return fail(reterr, -EBADMSG, "this host is locked by job %s of %s, which only dhetcd 0.1.0 can end",
                            lock.job, lock.holder,
                            advise_on(lock.holder, "For details, run", "dhetcd show %s", lock.job));
        if (!lock.job || !lock.coordinator)
                return fail(
                        reterr, -EBADMSG, "%s is damaged", HOST_LOCK_PATH,
                        advise("Remove the file if no host is running a job. To list the jobs, run", "dhetcd list"));

        *ret = lock;
        lock.pool = NULL;
        return 1;
}

char *host_plan_path(const char *job) {
        return format("%s/%s/plan.json", DHETCD_HOST_DIR, job);
}

bool host_plan_find(const char *job, PortablePlan *ret) {
        _cleanup_free_ char *path = host_plan_path(job);

        return portable_plan_load(path, ret, NULL) >= 0;
}

char *host_outcome_path(const char *job) {
        return format("%s/%s/outcome.json", DHETCD_HOST_DIR, job);
}

bool host_outcome_find(const char *job, HostOutcome *ret) {
        _cleanup_free_ char *path = host_outcome_path(job);

        *ret = (HostOutcome){};
        return outcome_file_load(path, ret, NULL) != -ENOENT;
}

int host_records_check(const char *job, Error **reterr) {
        static const char *const names[] = { "plan.json", "outcome.json" };

        for (size_t i = 0; i < ELEMENTSOF(names); i++) {
                _cleanup_free_ char *path = format("%s/%s/%s", DHETCD_HOST_DIR, job, names[i]);
                _cleanup_json_ json_t *v = NULL;
                int r = json_file_read(path, &v, reterr);

                if (r < 0 && r != -ENOENT)
                        return r;
        }
        return 0;
}
