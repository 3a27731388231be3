/* SPDX-License-Identifier: LGPL-2.1-or-later */

/* Every check, and what its findings mean at each moment. The rows are in the order in which one would act: an earlier
 * finding may be the cause of a later one.
 *
 * R refuses: the job does not begin, or is rolled back at the gate. After the point of no return the job tries again,
 *   and is stuck if the finding lasts.
 * N does the same with a finding that the preflight did not have. After the point of no return the job ends as failed
 *   if it lasts, and unlocks its hosts.
 * W warns. */

#include <errno.h>

#include "subjects.h"

#define _ EFFECT_IGNORE
#define W EFFECT_WARN
#define N EFFECT_IF_NEW
#define R EFFECT_REFUSE

/* clang-format off */
const Check checks[] = {
        /*                                     preflight
         *                                     |  gate
         *                                     |  |  verify
         *                                     |  |  |  removal
         *                                     |  |  |  |  shrunk
         *                                     |  |  |  |  |  backup
         *                                     |  |  |  |  |  |  maintenance
         *                                     |  |  |  |  |  |  |  maintained
         *                                     |  |  |  |  |  |  |  |  doctor
         *                                     |  |  |  |  |  |  |  |  |  rescue
         *                                     |  |  |  |  |  |  |  |  |  |  restore
         *                                     |  |  |  |  |  |  |  |  |  |  |  rollback */
        { "cluster-split",        "error",   { _, _, _, _, _, _, _, _, W, _, _, _ }, -EUCLEAN,
          "A member that was left out is running again, and may form a second cluster", .host = check_left_out_runs },
        { "cluster-split",        "error",   { R, N, N, W, W, W, R, N, W, _, W, W }, -EUCLEAN,
          "Two clusters answer at the endpoints that clients use", .once = check_split },
        { "cluster-split",        "error",   { R, R, R, R, W, R, R, R, W, _, _, W }, -EUCLEAN,
          "Two clusters answer, and this host has no running member to tell which is the current one",
          .once = check_split_undecided },
        { "host-silent",          "error",   { R, R, R, _, W, _, _, R, W, _, R, R }, -EHOSTUNREACH,
          "A host cannot be examined", .once = check_host_silent },
        { "member-unfit",         "error",   { _, _, _, _, _, _, _, _, _, R, R, _ }, -EUCLEAN,
          "A host cannot continue as a member", .host = check_survivor },
        { "member-unfit",         "error",   { _, _, _, _, _, _, _, _, _, R, _, _ }, -EINVAL,
          "This host has no voting member", .host = check_survivor_votes },
        { "quorum-not-lost",      "error",   { _, _, _, _, _, _, _, _, _, R, _, _ }, -EINVAL,
          "The cluster needs no rescue", .once = check_quorum_is_lost },
        { "root-client-missing",  "error",   { _, _, _, _, _, _, _, _, W, _, _, _ }, -ENOENT,
          "The root client, which dhetcd needs to query etcd, is missing", .host = check_root_client },
        { "cluster-silent",       "error",   { _, _, _, _, _, _, _, _, W, _, _, _ }, -EHOSTDOWN,
          "The cluster has no quorum, or is unreachable", .once = check_cluster_silent },
        { "alarm",                "error",   { R, R, R, W, W, W, W, W, W, _, _, W }, -EUCLEAN,
          "etcd has raised an alarm", .once = check_alarm },
        { "data-differs",         "error",   { R, _, N, W, W, W, W, N, W, _, _, W }, -EUCLEAN,
          "The voters do not have the same data", .once = check_data },
        { "lock-left",            "error",   { _, _, _, _, _, _, _, _, W, _, _, _ }, -EBUSY,
          "A host is locked by a job that is no longer running", .host = check_lock_left },
        { "job-stuck",            "error",   { _, _, _, _, _, _, _, _, W, _, _, _ }, -EBUSY,
          "A job is stuck", .host = check_job_stuck },
        { "job-open",             "note",    { _, _, _, _, _, _, _, _, W, _, _, _ }, -EBUSY,
          "A job is running, which may be the cause of other findings", .host = check_job_open },
        { "dead-learner",         "error",   { _, _, _, _, _, _, _, _, W, _, _, _ }, -EBUSY,
          "A learner was left behind, and no other can be added until it is removed", .member = check_dead_learner },
        { "dead-learner",         "error",   { _, R, _, _, _, _, _, _, _, _, _, _ }, -EHOSTDOWN,
          "The new node does not work", .member = check_new_learner },
        { "learner-left",         "warning", { _, _, _, _, _, _, _, _, W, _, _, _ }, -EBUSY,
          "A learner was not promoted", .member = check_learner_left },
        { "phantom-voter",        "error",   { R, R, W, _, _, _, W, N, W, _, _, _ }, -EHOSTDOWN,
          "A member counts towards the quorum, but does not exist", .member = check_phantom_voter },
        { "voter-silent",         "error",   { R, R, W, _, _, _, W, N, W, _, _, _ }, -EHOSTDOWN,
          "A member does not answer", .member = check_voter_silent },
        { "voter-behind",         "error",   { R, R, W, _, _, _, W, N, W, _, _, _ }, -EHOSTDOWN,
          "A member does not keep up with the leader", .member = check_voter_behind },
        { "removal-quorum",       "error",   { _, _, _, R, R, _, _, _, _, _, _, _ }, -EHOSTDOWN,
          "Too few healthy members would remain", .once = check_removal_quorum },
        { "peer-unreachable",     "error",   { W, N, N, W, W, _, W, N, W, _, _, W }, -EHOSTUNREACH,
          "Two members cannot talk to each other, so the cluster may not survive the failure of a third",
          .host = check_peers },
        { "trust-missing",        "error",   { W, N, N, W, N, _, W, N, W, _, _, N }, -EKEYREJECTED,
          "After its next restart, a member refuses another member", .host = check_peer_trust },
        { "trust-missing",        "error",   { W, N, N, W, N, _, W, N, W, _, _, N }, -EKEYREJECTED,
          "After its next restart, a member refuses Deephaven's clients", .host = check_client_trust },
        { "node-unreachable",     "error",   { R, _, _, _, _, _, _, _, _, _, _, _ }, -EHOSTUNREACH,
          "A firewall blocks the connection between a new node and another host", .host = check_new_node_paths },
        { "client-broken",        "error",   { W, N, N, W, N, _, W, N, W, _, _, N }, -EUCLEAN,
          "Deephaven's clients cannot use the cluster with these files", .host = check_clients_broken },
        { "client-incomplete",    "warning", { W, N, N, W, W, _, _, _, W, _, _, W }, -EUCLEAN,
          "Clients do not know every member, so they may not survive the failure of another",
          .host = check_clients_incomplete },
        { "client-left-over",     "warning", { W, _, W, W, W, _, _, _, W, _, _, W }, -EUCLEAN,
          "Clients list an endpoint that no longer exists", .host = check_clients_left_over },
        { "version-mixed",        "warning", { R, R, W, _, _, _, _, _, W, _, _, _ }, -EUCLEAN,
          "Members run different minor versions of etcd", .once = check_minor_versions },
        { "version-mixed",        "warning", { W, _, W, _, _, _, _, _, W, _, _, _ }, -EUCLEAN,
          "Members run different versions of etcd", .once = check_patch_levels },
        { "version-too-old",      "error",   { R, _, _, _, _, _, _, _, _, _, _, _ }, -EOPNOTSUPP,
          "This version of etcd cannot add a node safely", .member = check_version_too_old },
        { "version-untested",     "warning", { W, _, _, _, _, _, _, _, W, _, _, _ }, -EUCLEAN,
          "This minor version of etcd has not been tested", .once = check_untested_minor_version },
        { "version-untested",     "note",    { W, _, _, _, _, _, _, _, W, _, _, _ }, -EUCLEAN,
          "This patch level of etcd has not been tested", .once = check_untested_patch_level },
        { "version-hazard",       "note",    { _, _, _, _, _, _, _, _, W, _, _, _ }, -EUCLEAN,
          "This version of etcd has known defects", .once = check_version_hazards },
        { "dhetcd-version",       "warning", { R, _, _, R, _, _, R, _, W, _, R, _ }, -EUCLEAN,
          "Hosts have different versions of dhetcd", .host = check_dhetcd_version },
        { "host-unfit",           "error",   { R, _, _, R, _, _, R, _, _, _, _, _ }, -EPERM,
          "A job cannot work on this host", .host = check_host_unfit },
        { "clock",                "error",   { R, _, _, _, _, _, _, _, _, _, _, _ }, -ETIME,
          "A host's clock is wrong", .host = check_clock },
        { "admin-user-unset",     "error",   { R, _, _, _, _, _, _, _, W, _, R, _ }, -ENODATA,
          "DH_ADMIN_USER is unknown", .host = check_admin_unset },
        { "admin-user-differs",   "error",   { W, _, _, _, _, _, _, _, W, _, _, _ }, -EUCLEAN,
          "DH_ADMIN_USER is not the same on every host", .host = check_admin_differs },
        { "unit-masked",          "error",   { R, _, _, _, _, _, R, _, _, _, R, _ }, -EPERM,
          "etcd cannot be started", .host = check_unit_masked },
        { "proxy",                "error",   { R, _, _, _, _, _, _, _, _, _, _, _ }, -EHOSTUNREACH,
          "etcd would talk to other members through a proxy", .host = check_proxy },
        { "node-in-use",          "error",   { R, _, _, _, _, _, _, _, _, _, _, _ }, -ENOTEMPTY,
          "A new node already has etcd running or etcd data", .host = check_node_in_use },
        { "port-in-use",          "error",   { R, _, _, _, _, _, _, _, _, _, _, _ }, -EADDRINUSE,
          "A port of etcd is in use on a new node", .host = check_port_in_use },
        { "learner-state-new",    "error",   { _, _, _, _, _, _, _, _, W, _, _, _ }, -EUCLEAN,
          "A learner with the state \"new\" starts its own cluster instead of joining, and etcd hangs",
          .member = check_learner_state },
        { "learner-data-left",    "error",   { _, _, _, _, _, _, _, _, W, _, _, _ }, -EUCLEAN,
          "A learner cannot join, because it has old data", .member = check_learner_data },
        { "member-count-unequal", "error",   { _, _, _, _, _, _, _, _, W, _, _, _ }, -EUCLEAN,
          "initial-cluster has entries that are not members", .host = check_count_unequal },
        { "cluster-id-mismatch",  "error",   { _, _, _, _, _, _, _, _, W, _, _, _ }, -EUCLEAN,
          "This host's etcd has created, or belonged to, another cluster", .host = check_id_mismatch },
        { "data-owner",           "error",   { _, _, _, _, _, _, _, _, W, _, _, _ }, -EACCES,
          "etcd cannot use its data directory", .host = check_data_owner },
        { "config-unusable",      "error",   { R, R, W, _, _, _, R, _, W, _, _, _ }, -EUCLEAN,
          "A member has no usable config.yaml", .member = check_config_unusable },
        { "config-list",          "warning", { _, _, _, _, _, _, _, _, W, _, _, _ }, -EUCLEAN,
          "initial-cluster does not match the member list", .member = check_config_list },
        { "config-state",         "warning", { _, _, _, _, _, _, _, _, W, _, _, _ }, -EUCLEAN,
          "initial-cluster-state is left over from the addition", .member = check_config_state },
        { "config-own",           "error",   { R, R, W, _, _, _, R, _, W, _, _, _ }, -EUCLEAN,
          "config.yaml does not belong to this member", .member = check_config_own },
        { "config-strict",        "warning", { W, _, _, _, _, _, _, _, W, _, _, _ }, -EUCLEAN,
          "etcd would accept membership changes that lose the quorum", .host = check_config_strict },
        { "config-force",         "error",   { R, _, _, _, _, _, R, _, W, _, _, _ }, -EUCLEAN,
          "At its next start, etcd would drop all other members", .host = check_config_force },
        { "settings-differ",      "warning", { W, _, W, _, _, _, _, _, W, _, _, _ }, -EUCLEAN,
          "Members have different settings", .host = check_member_settings },
        { "settings-differ",      "warning", { _, R, N, _, _, _, _, _, _, _, _, _ }, -EUCLEAN,
          "A new node does not have the members' settings", .host = check_new_node_settings },
        { "certificate-ends",     "warning", { W, _, _, _, _, _, _, _, W, _, _, _ }, -EKEYEXPIRED,
          "A certificate expires soon", .host = check_certificate_expires },
        { "certificate-ended",    "error",   { R, _, _, _, _, _, _, _, W, W, R, _ }, -EKEYEXPIRED,
          "A certificate is not valid", .host = check_certificate_invalid },
        { "package-stale",        "warning", { _, _, _, _, _, _, _, _, W, _, _, _ }, -EUCLEAN,
          "The configuration package does not name the current members", .host = check_package },
        { "cnf-stale",            "warning", { _, _, _, _, _, _, _, _, W, _, _, _ }, -EUCLEAN,
          "The installer has not run with the current members in cluster.cnf", .host = check_cnf },
        { "backup-old",           "warning", { _, _, _, _, _, _, _, _, W, _, _, _ }, -ESTALE,
          "The nightly backups have stopped", .host = check_backup_age },
        { "room-low",             "warning", { W, _, W, _, _, _, _, _, W, _, _, _ }, -ENOSPC,
          "etcd stops when its file system is full", .member = check_member_room },
        { "room-for-backup",      "error",   { R, _, _, R, _, R, R, _, _, _, R, _ }, -ENOSPC,
          "There is not enough disk space for a backup", .host = check_backup_room },
        { "room-for-data",        "error",   { R, _, _, _, _, _, _, _, _, _, _, _ }, -ENOSPC,
          "A new node has too little disk space for etcd's data", .host = check_new_node_room },
        { "room-for-data",        "error",   { _, _, _, _, _, _, _, _, _, R, R, _ }, -ENOSPC,
          "There is not enough disk space for a second copy of the data", .host = check_room_beside_data },
        { "database-full",        "warning", { R, _, W, _, _, _, _, _, W, _, _, _ }, -ENOSPC,
          "The database is close to its quota", .member = check_quota },
        { "database-fragmented",  "note",    { _, _, _, _, _, _, _, _, W, _, _, _ }, -ENOSPC,
          "Most of the database is unused, and counts against its quota", .member = check_fragmentation },
        { "not-checked",          "warning", { R, R, N, W, W, _, W, N, W, _, _, W }, -ENODATA,
          "Something could not be checked", .host = check_survey_failed },
        { "not-checked",          "warning", { W, _, W, W, W, W, W, W, W, _, _, W }, -ENODATA,
          "Something could not be checked", .once = check_data_unknown },
        { "not-checked",          "warning", { W, _, _, _, _, _, _, _, _, _, _, _ }, -ENODATA,
          "Something could not be checked", .host = check_version_unknown },
        { "not-checked",          "warning", { W, _, W, _, _, _, _, _, W, _, _, _ }, -ENODATA,
          "Something could not be checked", .member = check_settings_unknown },
        { "not-checked",          "warning", { _, _, _, _, _, _, _, _, W, _, _, _ }, -ENODATA,
          "Something could not be checked", .host = check_vendor_files_unknown },
        { "not-checked",          "warning", { _, _, _, _, _, _, _, _, _, _, _, R }, -ENODATA,
          "Something could not be checked", .host = check_undo_unknown },
};
/* clang-format on */

const size_t n_checks = ELEMENTSOF(checks);
