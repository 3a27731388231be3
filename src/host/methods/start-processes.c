/* SPDX-License-Identifier: LGPL-2.1-or-later */

/* StartProcesses: starts what the vendor's installer has stopped: services of monit, or this host's member. A running
 * one is left alone, so the call may be repeated. */

#include "basic/error.h"
#include "host/member.h"
#include "host/monit.h"
#include "protocol/deephaven-facts.h"

/* The vendor does not document that "dh_monit up" starts the unit, without which nothing is supervised. */
static int start_all(const Call *c, const AdminUser *admin, Error **reterr) {
        int r;

        r = monit_start_unit(c, admin, reterr);
        if (r < 0)
                return r;

        return monit_tell(c, admin, "up", /* name= */ NULL, reterr);
}

static int check_names(char *const *names, Error **reterr) {
        if (strv_length(names) > PROCESSES_MAX)
                return fail(reterr, -E2BIG, "more than %u processes are named", PROCESSES_MAX);

        STRV_FOREACH (name, names)
                if (!process_name_is_valid(*name))
                        return fail(reterr, -EINVAL, "'%s' is not a valid name of a process", SHORT(*name));
        return 0;
}

/* `result` is that of the earlier calls. A failure keeps no other service from being told. */
static int tell_each(const Call *c, const AdminUser *admin, const char *verb, char *const *names, int result,
                     Error **reterr) {
        STRV_FOREACH (name, names) {
                _cleanup_free_ char *pattern = process_name_pattern(*name);
                _cleanup_free_ Error *why = NULL;
                int r;

                if (pattern && monit_tell(c, admin, verb, pattern, /* reterr= */ NULL) >= 0)
                        continue;

                r = monit_tell(c, admin, verb, *name, &why);
                result = fail_also(reterr, result, r, why);
        }
        return result;
}

int start_processes_run(const Call *c, json_t **ret, Error **reterr) {
        const StartProcessesRequest *request = &c->request.start_processes;
        _cleanup_(admin_user_done) AdminUser admin = {};
        int r;

        if (request->member)
                return member_start_unlocked(c, reterr);

        r = check_names(request->names, reterr);
        if (r < 0)
                return r;

        r = check_names(request->monitored, reterr);
        if (r < 0)
                return r;

        r = monit_find_admin(c, &admin, reterr);
        if (r < 0)
                return r;

        if (request->all)
                return start_all(c, &admin, reterr);

        r = tell_each(c, &admin, "start", request->names, 0, reterr);
        return tell_each(c, &admin, "monitor", request->monitored, r, reterr);
}
