/* SPDX-License-Identifier: LGPL-2.1-or-later */

#include "facts-unit.h"

#include "basic/names.h"
#include "basic/string-util.h"
#include "etcd-account.h"
#include "etcd-binary.h"
#include "member-ready.h"
#include "plain-start.h"
#include "systemd/unit-state.h"

/* Readers subtract ready_usec from time_usec. That span must not change when the wall clock is set, as after a boot. */
static int64_t usec_since(uint64_t monotonic_usec) {
        struct timespec now;

        (void) clock_gettime(CLOCK_MONOTONIC, &now);
        return (int64_t) ((uint64_t) now.tv_sec * USEC_PER_SEC + (uint64_t) now.tv_nsec / 1000 - monotonic_usec);
}

/* etcd handles SIGTERM, and so does a wrapper that passes the signal on. */
static bool lacks_sigterm_handler(uint32_t pid) {
        _cleanup_free_ char *path = format("/proc/%u/status", (unsigned) pid);
        _cleanup_(fclosep) FILE *f = fopen(path, "re");
        unsigned long long caught;
        char line[256];

        while (f && fgets(line, sizeof(line), f))
                if (sscanf(line, "SigCgt: %llx", &caught) == 1)
                        return !(caught & 1ULL << (SIGTERM - 1));
        return false;
}

/* Returns the setting of dh-etcd.service that prevents a job from stopping and starting etcd, or NULL. */
static const char *restart_obstacle_find(const UnitState *unit) {
        if (unit->refuses_stop)
                return "RefuseManualStop=yes";
        if (unit->refuses_start)
                return "RefuseManualStart=yes";
        if (unit->has_stop_command)
                return NULL;
        if (streq(unit->kill_mode, "none"))
                return "KillMode=none";
        if (streq(unit->kill_mode, "process") && streq(unit->active_state, "active") &&
            lacks_sigterm_handler(unit->main_pid))
                return "KillMode=process, which stops only the wrapper around etcd";
        return NULL;
}

void unit_add_facts(HostFacts *facts, const UnitState *u) {
        facts->unit.load_state = pool_text(&facts->pool, u->load_state);
        facts->unit.active_state = pool_text(&facts->pool, u->active_state);
        facts->unit.sub_state = pool_text(&facts->pool, u->sub_state);
        facts->unit.unit_file_state = pool_text(&facts->pool, u->unit_file_state);
        facts->unit.invocation_id = pool_text(&facts->pool, u->invocation_id);
        facts->unit.program = pool_text(&facts->pool, u->program);
        if (u->program) {
                _cleanup_free_ char *etcd = etcd_binary_find(u, &facts->unit.etcd_guessed);

                facts->unit.etcd = pool_text(&facts->pool, etcd);
        }
        facts->unit.restart_obstacle = restart_obstacle_find(u);
        facts->unit.plain = unit_starts_etcd_plainly(u);
        facts->unit.job = u->job != 0;
        facts->unit.started_usec = (int64_t) u->started_usec;
        if (u->ready_usec > 0)
                facts->unit.ready_usec = facts->time_usec - usec_since(u->ready_usec);
        if (u->exec_main_code == CLD_EXITED && u->exec_main_status == 0 && u->left_usec > u->ready_usec)
                facts->unit.served_usec = u->left_usec - u->ready_usec;
}

/* Readers take "active" to mean that etcd has had a quorum, so every unit is described as if it had Type=notify. */
int unit_read_etcd(const Call *c, UnitState *ret, Error **reterr) {
        int r;

        r = unit_read_state(c->bus, DH_ETCD_UNIT, ret, reterr);
        if (r < 0)
                return r;
        if (!streq(ret->active_state, "active") || !member_is_starting(c, ret))
                return 0;

        free(ret->active_state);
        free(ret->sub_state);
        ret->active_state = xstrdup("activating");
        ret->sub_state = xstrdup("start");
        ret->ready_usec = ret->left_usec = 0;
        return 0;
}

void unit_add_account(HostFacts *facts, const UnitState *u) {
        _cleanup_strv_ char **groups = strv_copy(u->groups);
        ServiceAccount etcd;

        if (!unit_user(u) || etcd_account_of_unit(u, &etcd, NULL) < 0)
                return;

        facts->etcd_uid = etcd.uid;
        facts->unit.user = pool_text(&facts->pool, etcd.name);
        if (u->group && *u->group)
                strv_append(&groups, u->group);
        facts->unit.groups = pool_texts(&facts->pool, groups);
        facts->unit.user_changed = etcd_runs_as_other_account(u, &etcd);
}
