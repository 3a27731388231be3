/* SPDX-License-Identifier: LGPL-2.1-or-later */
#pragma once

/* The functions of the table of checks, by file. */

#include "basic/names.h"
#include "check.h"

#define MIB ((uint64_t) 1 << 20)

static inline uint64_t bytes_of(int64_t fact) {
        return fact > 0 ? (uint64_t) fact : 0;
}

static inline bool is_new_node(const ViewHost *h) {
        return h->role == ROLE_JOINING || h->role == ROLE_JOINED;
}

typedef void ClusterCheck(Examiner *e);
typedef void HostCheck(Examiner *e, const ViewHost *h);
typedef void MemberCheck(Examiner *e, const ViewMember *m, const HostFacts *facts);

/* certificates.c */
HostCheck check_certificate_expires, check_certificate_invalid;

/* clients.c */
HostCheck check_clients_broken, check_logins_unknown, check_endpoints_unknown, check_clients_left_over,
        check_clients_incomplete;

/* Returns whether a client folder works, and the running member on that host does not refuse it. */
bool client_is_served_by(const View *v, const ClientResult *client, const ViewHost *h);
bool client_was_dead(const Examiner *e, const ViewHost *h, const ClientResult *client);

/* config.c */
HostCheck check_settings_ignored;
HostCheck check_config_strict, check_config_force, check_member_settings, check_new_node_settings;
MemberCheck check_config_unusable, check_peer_url, check_config_list, check_config_state, check_config_own,
        check_settings_unknown;

/* disks.c */
HostCheck check_disk_too_slow, check_disk_slow, check_disk_unwritable, check_disk_unknown;

/* hosts.c */
ClusterCheck check_host_silent, check_etcd_missing;
HostCheck check_dhetcd_version, check_host_unfit, check_clock, check_admin_unset, check_admin_differs, check_lock_left,
        check_lock_unknown, check_job_stuck, check_job_open, check_survey_failed;
/* Returns whether another job has not ended, or a host is locked by one that nobody here knows. */
bool a_job_may_be_at_work(const View *v);
bool host_is_outside_cluster(const View *v, const ViewHost *h); /* as an installation host is */
/* Adds a finding of a row "not-checked". */
void add_unchecked(Examiner *e, const char *host, const char *what, const Error *why);

/* Like add_unchecked(), but the finding's subject is given separately from the text. Jobs and the monitor store the
 * subject, so it must stay the same when the text is reworded. */
void add_unchecked_as(Examiner *e, const char *host, const char *subject, const char *what, const Error *why);

/* members.c */
ClusterCheck check_quorum_lost, check_login_refused, check_cluster_silent, check_split, check_split_undecided,
        check_alarm, check_auth, check_removal_quorum, check_data, check_data_unknown;
MemberCheck check_data_damaged, check_data_directory_unknown, check_dead_learner, check_learner_left, check_new_learner,
        check_phantom_voter, check_voter_silent, check_voter_behind, check_member_unverified;

/* mounts.c */
HostCheck check_new_node_covered, check_data_covered, check_mount_not_awaited, check_mount_without_unit,
        check_mounts_unknown;

/* peers.c */
HostCheck check_new_node_paths, check_new_node_paths_unknown, check_peers;

/* access.c */
void check_keys_of_former_members(Examiner *e, const ViewHost *h);
void check_keys_of_new_nodes(Examiner *e, const ViewHost *h);

/* nights.c */
ClusterCheck check_backup_verified, check_backup_complete, check_backup_copies, check_keys_fell, check_second_job_host,
        check_timers_leave;
HostCheck check_notification_set, check_notification_delivered, check_doctor_timer_idle;
HostCheck check_schedule_missed, check_timer_settings, check_schedule_stopped, check_schedule_refused,
        check_schedule_unknown, check_schedule_leaves, check_timer_of_leaving, check_journal_persistent;

/* room.c */
HostCheck check_backup_room, check_new_node_room, check_room_afterwards, check_set_aside, check_new_node_run_room,
        check_member_run_room;
MemberCheck check_member_room, check_quota, check_fragmentation;
/* Adds a finding if a host could not tell its free space. */
bool room_is_known(Examiner *e, const ViewHost *h, int64_t free_bytes);
/* Returns the end of a message about room: what the host has set aside, and how to delete it; or NULL. */
Advice *room_hint(const HostFacts *facts);
char *aside_to_text(const AsideFacts *folder); /* its path, size, job and date; caller frees */

/* startup.c */
HostCheck check_count_unequal, check_id_mismatch, check_data_owner, check_data_denied, check_data_unreachable,
        check_unit_masked, check_start_blocked, check_proxy, check_node_in_use, check_other_etcd, check_next_boot,
        check_port_in_use;
MemberCheck check_learner_state, check_learner_data;

/* survivor.c */
ClusterCheck check_quorum_is_lost;
HostCheck check_survivor, check_survivor_votes, check_room_beside_data, check_backup_age;

/* trust.c */
HostCheck check_peer_trust, check_client_trust, check_undo_unknown;

/* vendor-files.c */
HostCheck check_package, check_cnf, check_vendor_files_unknown;

/* versions.c */
ClusterCheck check_minor_versions, check_patch_levels, check_version_hazards, check_untested_minor_version,
        check_untested_patch_level;
HostCheck check_version_unknown;
ClusterCheck check_version_unfit, check_version_inconsistent, check_version_drops_writes;
MemberCheck check_version_too_old;

/* deephaven.c */
ClusterCheck check_processes, check_processes_unknown;
HostCheck check_installation, check_installer_dir, check_installer_dir_unknown, check_installer_cnf;
HostCheck check_installer_temporary;

/* root-client.c */
HostCheck check_root_client, check_root_client_elsewhere;
ClusterCheck check_root_client_single;

/* running-clients.c */
ClusterCheck check_clients_behind, check_clients_cut_off, check_clients_at_risk;
ClusterCheck check_ca_missing, check_ca_missing_before_renewal, check_restart_needed, check_restart_before_renewal;
bool renewal_awaits_restarts(const View *v);

/* history.c */
void check_history_damaged(Examiner *e, const ViewHost *h);
void check_sides(Examiner *e);
void check_rivals_unseen(Examiner *e, const ViewHost *h);
void check_host_behind(Examiner *e, const ViewHost *h);
void check_awaited_runs(Examiner *e);
void check_removed_enabled(Examiner *e, const ViewHost *h);
void check_former_member(Examiner *e, const ViewHost *h);
void check_unfinished(Examiner *e, const ViewHost *h);
void check_node_apart(Examiner *e, const ViewHost *h);
/* Returns whether a new node serves or holds this installation's data, and may have writes that the cluster lacks. */
bool node_is_of_other_side(const View *v, const ViewHost *h);
HostCheck check_data_newer;
/* Returns whether a host has the data of a member that the cluster has forgotten. No advice may move such data. */
bool host_may_have_newer_data(const View *v, const ViewHost *h);
