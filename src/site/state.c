/* SPDX-License-Identifier: LGPL-2.1-or-later */

#include "state.h"

DEFINE_RECORD(HandledService, handled_service,
        FIELD(host, .required = true),
        FIELD(name, .required = true),
        FIELD(started, .empty = EMPTY_OMIT));

DEFINE_RECORD(RunningMember, running_member,
        FIELD(host, .required = true),
        FIELD(digest, .required = true),
        FIELD(version),
        FIELD(invocation));

DEFINE_RECORD(InstallNotes, install_notes,
        FIELD(complete, .key = "installer-complete"),
        FIELD(cnf_original, .key = "cnf-original"),
        FIELD(cnf_edited, .key = "cnf-edited"),
        FIELD(cluster_unknown, .key = "cluster-unknown"),
        FIELD(exit_unconfirmed, .key = "installer-exit-unconfirmed"),
        FIELD(reinstalls_for, .key = "reinstalls-for"),
        FIELD(old_node, .key = "old-node"),
        FIELD(old_name, .key = "old-name"),
        FIELD(old_is_alive, .key = "old-is-alive"),
        FIELD(runs, .key = "installer-runs"),
        FIELD_LIST(deephaven_before, deephaven_facts, .key = "deephaven-before"),
        FIELD_LIST(handled_services, handled_service, .key = "handled-services"),
        FIELD_LIST(running_members, running_member, .key = "running-members"),
        FIELD(start_forbidden, .key = "start-forbidden"),
        FIELD(installs),
        FIELD(lost_roles, .key = "lost-roles", .empty = EMPTY_NULL),
        FIELD_LIST(restart_tasks, task, .key = "restart-tasks"),
        FIELD(first_run_left_out, .key = "first-run-left-out"));

void *installer_state_new(void) {
        return xcalloc(1, sizeof(InstallerState));
}

void installer_state_free(void *p) {
        InstallerState *state = p;

        etcd_members_free(state->members_before);
        strv_free(state->installer_output);
        pool_free(state->cnf_pool);
        json_decref(state->host_addresses);
        cnf_changes_done(&state->pending_changes);
        strv_free(state->logged_changes);
        free(state);
}
