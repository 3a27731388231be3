/* SPDX-License-Identifier: LGPL-2.1-or-later */

/* StartProcesses: has dh_monit start some of Deephaven's processes. It leaves a running one alone, so the call may be
 * repeated. */

#include "basic/error.h"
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

int start_processes_run(const Call *c, json_t **ret, Error **reterr) {
        const StartProcessesRequest *request = &c->request.start_processes;
        _cleanup_(admin_user_done) AdminUser admin = {};
        int r, result = 0;

        if (strv_length(request->names) > PROCESSES_MAX)
                return fail(reterr, -E2BIG, "more than %u processes are named", PROCESSES_MAX);

        STRV_FOREACH (name, request->names)
                if (!process_name_is_valid(*name))
                        return fail(reterr, -EINVAL, "'%s' is not a valid name of a process", SHORT(*name));

        r = monit_find_admin(c, &admin, reterr);
        if (r < 0)
                return r;

        if (request->all)
                return start_all(c, &admin, reterr);

        STRV_FOREACH (name, request->names) {
                _cleanup_free_ Error *why = NULL;

                r = monit_tell(c, &admin, "start", *name, &why);
                result = fail_also(reterr, result, r, why);
        }
        return result;
}
