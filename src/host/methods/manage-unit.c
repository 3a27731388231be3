/* SPDX-License-Identifier: LGPL-2.1-or-later */

/* ManageUnit: dh-etcd.service through systemd's own interface; the caller names no unit. With the option
 * "alone": { "cluster": ID, "member": ID }, the only member of a cluster is told to elect itself once it runs. */

#include "basic/error.h"
#include "basic/names.h"
#include "basic/string-util.h"
#include "systemd/stopped-member.h"
#include "systemd/unit-failure.h"
#include "systemd/transient-unit.h"
#include "systemd/unit-state.h"
#include "host/member.h"
#include "host/mount-drop-in.h"
#include "host/removed-drop-in.h"

#define ELECTION_UNIT "dhetcd-etcd-election.service"
#define ELECTION_START_TIMEOUT (10 * USEC_PER_SEC)

/* Starts "dhetcd-worker elect" without waiting for it. systemd stops it however the unit of this call ends. */
static int start_election_unit(const Call *c, Error **reterr) {
        static const char program[] = DHETCD_LIBEXEC_DIR "/dhetcd-worker";
        const char *const argv[] = { program, "elect", c->request.manage_unit.alone.cluster,
                                     c->request.manage_unit.alone.member, NULL };
        _cleanup_free_ char *own = format(METHOD_UNIT, c->job, c->step, c->method);
        _cleanup_(unit_state_done) UnitState etcd = {};
        int r;

        r = unit_read_state(c->bus, DH_ETCD_UNIT, &etcd, reterr);
        if (r < 0)
                return r;

        const TransientUnit u = {
                .name = ELECTION_UNIT,
                .description = "Early election of the only etcd member",
                .argv = argv,
                .runtime_max = call_timeout(c),
                .user = unit_user(&etcd),
                .group = etcd.group,
                .groups = (const char *const *) etcd.groups,
                .binds_to = own,
                .log = { .job = c->job, .step = c->step, .host = c->address },
        };
        return transient_unit_start(c->bus, &u, ELECTION_START_TIMEOUT, reterr);
}

/* The unit reports its own failures, unless its program never ran. */
static void report_election_failure(const Call *c) {
        _cleanup_(unit_state_done) UnitState state = {};
        _cleanup_free_ char *failure = NULL;

        if (unit_read_state(c->bus, ELECTION_UNIT, &state, NULL) < 0 || !unit_failed_in_setup(&state))
                return;

        failure = unit_failure_text(ELECTION_UNIT, &state);
        call_event(c, EVENT_ETCD_SLOW, LOG_NOTICE, "etcd had to wait for its election timeout: %s", failure);
}

/* The member has left the cluster already, so a drop-in that cannot be written does not hold up the job. */
static int disable_removed_member(const Call *c, Error **reterr) {
        _cleanup_free_ Error *why = NULL;
        int r;

        r = removed_drop_in_write(c, &why);
        if (r < 0)
                call_event(c, EVENT_WARNING, LOG_WARNING,
                           "A supervisor could still start the removed member's etcd: %s", error_text(why, r));

        return member_enable(c, false, reterr);
}

static int run_verb(const Call *c, const char *verb, Error **reterr) {
        if (streq(verb, "start"))
                return member_start(c, reterr);
        if (streq(verb, "stop"))
                return member_stop(c, BLOCK_ACROSS_BOOTS, reterr);
        if (streq(verb, "restart"))
                return member_restart(c, reterr);
        if (streq(verb, "disable") && streq(c->step, MEMBER_RETIRE_STEP))
                return disable_removed_member(c, reterr);
        if (streq(verb, "enable") || streq(verb, "disable"))
                return member_enable(c, streq(verb, "enable"), reterr);
        if (streq(verb, "wait-for-mounts"))
                return mount_drop_in_update(c, reterr);
        return fail(reterr, -EINVAL, "'%s' is not one of start, stop, restart, enable, disable, wait-for-mounts",
                    SHORT(verb ?: ""));
}

int manage_unit_run(const Call *c, json_t **ret, Error **reterr) {
        bool alone = c->request.manage_unit.alone.cluster;
        _cleanup_free_ Error *why = NULL;
        int r = alone ? start_election_unit(c, &why) : 0;

        if (r < 0)
                call_event(c, EVENT_ETCD_SLOW, LOG_NOTICE, "etcd will wait for its election timeout: %s",
                           r == -EEXIST ? ELECTION_UNIT " is masked or in use" : error_text(why, r));

        r = run_verb(c, c->request.manage_unit.verb, reterr);
        if (alone)
                report_election_failure(c);
        return r;
}
