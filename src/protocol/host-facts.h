/* SPDX-License-Identifier: LGPL-2.1-or-later */
#pragma once

/* What a host reports of itself, as Describe and Examine of org.dhetcd1.Host answer: no secrets, and nothing is changed
 * for it. What could not be found out is NULL, false or 0; an ID or free space is -1 then. */

#include <stdbool.h>
#include <stdint.h>

#include "backup-catalog.h"
#include "basic/record.h"
#include "history-entry.h"

typedef struct CertificateFacts {
        const char *file;
        int64_t not_before_usec, not_after_usec;
} CertificateFacts;
DECLARE_RECORD_PART(CertificateFacts, certificate_facts);

typedef struct DirectoryFacts {
        const char *state;  /* "absent", "empty", "in-use" */
        int64_t free_bytes; /* -1: unknown */
        MemberIdentity identity;
} DirectoryFacts;
DECLARE_RECORD_PART(DirectoryFacts, directory_facts);

/* A folder with data that a job has set aside. */
typedef struct AsideFacts {
        const char *path, *job;
        uint64_t bytes, usec;
        bool elsewhere; /* it is on another file system than etcd's data */
} AsideFacts;
DECLARE_RECORD_PART(AsideFacts, aside_facts);

typedef struct JobFacts {
        const char *job, *state, *text;
        bool installer_overdue; /* as in JobNotes */
} JobFacts;
DECLARE_RECORD_PART(JobFacts, job_facts);

/* A schedule that has not run. */
typedef struct ScheduleFacts {
        char *const *nodes;
        const char *old; /* the member that a replacement removes, or NULL */
        /* "pending"; "missed"; "overdue": its date has come, and has no job; "stopped": its timer is */
        const char *state;
        const char *date;          /* as the host's clock shows it; of a pending or stopped one, its calendar event */
        const char *job;           /* of a missed one */
        const char *timer, *fault; /* as in ScheduleEntry, like the next two */
        char *const *waits_for;
        bool persistent;
} ScheduleFacts;
DECLARE_RECORD_PART(ScheduleFacts, schedule_facts);

/* How well the host does without a person. */
typedef struct NightFacts {
        bool doctor_timer;              /* dhetcd-doctor.timer is enabled */
        uint64_t backup_timer_age_usec; /* since dhetcd-backup.timer was enabled; 0: it is not, or that is unknown */
        bool notifies;
        unsigned undelivered; /* notifications whose delivery has failed */
        unsigned copies_wanted;
        uint64_t verified_usec;              /* of its newest verified backup; 0: it has none */
        const BackupDescription *last_night; /* its newest verified nightly backup, or NULL */
        bool data_only;                      /* that backup lacks the configuration */
        const char *lost_configuration;      /* the newest nightly backup, if it is damaged and lacks that file */
        const ScheduleFacts *schedules;
        size_t n_schedules;
        const char *journal_lost; /* why the journal does not survive a reboot: "runtime" or "tmpfs"; else NULL */
        bool journal_drops_steps;
} NightFacts;
DECLARE_RECORD_PART(NightFacts, night_facts);

/* A key with which another host may log in. */
typedef struct LoginFacts {
        const char *address;
        bool waits;          /* that host was set up as a new node, and has not been a member since */
        const char *comment; /* of a key that was added by hand; NULL: the key is of "dhetcd setup" */
} LoginFacts;
DECLARE_RECORD_PART(LoginFacts, login_facts);

typedef struct OwnerFacts {
        const char *path; /* below the data directory */
        int64_t uid, gid;
} OwnerFacts;
DECLARE_RECORD_PART(OwnerFacts, owner_facts);

/* A file system that is not mounted now, and will hide the contents of a directory after the next boot. */
typedef struct CoverFacts {
        const char *directory; /* a data-dir or wal-dir; or their usual parent, for those that do not exist yet */
        const char *mount_point;
        const char *unit; /* the enabled unit file; NULL for a line of fstab */
} CoverFacts;
DECLARE_RECORD_PART(CoverFacts, cover_facts);

/* A directory whose owner and mode keep etcd's user from its data. */
typedef struct BarrierFacts {
        const char *path;
        const char *directory; /* what it blocks: a data-dir or wal-dir, or their usual parent */
        const char *user;      /* the User= of dh-etcd.service, or "etcd" on a host without that unit */
        const char *owner;
        const char *group; /* on a host without the unit, a group that has access; otherwise NULL */
        bool written;      /* it is the wal-dir itself, which etcd has to write to */
} BarrierFacts;
DECLARE_RECORD_PART(BarrierFacts, barrier_facts);

typedef struct HostFacts {
        Pool *pool;

        const char *version, *hostname, *boot_id;
        const char *system; /* see system_versions() */
        int64_t time_usec;  /* its clock; CLOCK_REALTIME */
        char *const *addresses;
        const json_t *listening;     /* [int]: of etcd's two ports, those that something listens on */
        char *const *listeners;      /* every TCP listener, as "https://ADDRESS:PORT" */
        char *const *obstacles;      /* why a job could not change this host's files */
        char *const *without_inodes; /* one directory that jobs write on each file system that has run out of them */
        int64_t state_free_bytes;
        int64_t run_free_bytes; /* of /run/systemd; -1 if it is unknown */
        struct {                /* where [backup] Directory= is set; else NULL */
                const char *path;
                int64_t free_bytes;
                bool with_data;
        } backup_directory;
        struct { /* the last rescue or restore of its history */
                const char *job;
                char *const *left_out;
        } origin;
        HistoryStatus history;
        const char *left_by;     /* the job with which it has left the cluster, by its history */
        char *const *awaited;    /* the former members that have an order, and have not been heard of */
        MemberIdentity identity; /* of the data in its data directory */
        struct {                 /* the members that etcd has removed, according to the database in that directory */
                bool known;
                char *const *ids; /* hexadecimal */
        } removed;
        const Unfinished *unfinished;
        bool state_with_data; /* dhetcd's state is on the file system of etcd's data */
        struct {
                const char *job, *coordinator; /* NULL: this host is not locked */
        } lock;

        const json_t *vendor_scripts;       /* { NAME: bool }: whether they are there */
        const char *vendor_scripts_refused; /* why root does not run them */
        const Error *problems;              /* the causes and hints of those texts in this record that give advice */
        size_t n_problems;
        bool scripts_need_permission;  /* the scripts run only because of WritableByOthers=yes */
        bool scripts_lack_permission;  /* that setting is off */
        bool scripts_write_elsewhere;  /* WritePaths= is set */
        const char *deephaven_version; /* the name of the folder to which /usr/illumon/latest leads */
        const char *cluster_id;        /* to which the link "latest" leads */
        bool has_package;

        bool has_config;          /* config.yaml can be read */
        const char *config_error; /* else why not; NULL: it is not there */
        struct {
                const char *name, *wal_dir, *initial_cluster, *initial_cluster_state, *initial_cluster_token;
                const char *initial_advertise_peer_urls, *advertise_client_urls;
                bool strict_reconfig_check, force_new_cluster;
                const json_t
                        *settings; /* { KEY: s }: what has to be equal on all members, as far as it is in the file */
                /* { KEY: s }: every setting that is not the member's own, nor etcd's default, with the digest of a
                 * file in place of its path. Equal on hosts that agree. */
                const json_t *all_settings;
                const char *settings_error; /* why that is missing, or why a file that it names cannot be read */
        } config;
        /* What hosts may have in common beside the shared settings: { KEY: s } for the directories and URLs of
         * config.yaml, with "${address}" for the member's own, and { PATH: "" } for each of the drop-ins of
         * dh-etcd.service. */
        const json_t *outline;

        const char *authorities; /* PEM of all CA certificates that it trusts, peer's and client's */
        const TlsFacts *tls;     /* NULL without config.yaml */
        const CertificateFacts *certificates;
        size_t n_certificates;
        CertificateFacts *client_certificates; /* of Examine alone: those that the client folders depend on */
        size_t n_client_certificates;

        struct {
                const char *path;    /* NULL: config.yaml names none */
                const char *refused; /* why it cannot be used */
                const char *state;   /* "absent", "empty", "in-use", "unknown" */
                const char *link;    /* a symbolic link in it, by its path below it; NULL: there is none */
                const char *denied;  /* likewise, an entry that etcd needs and unit.user cannot use */
                int64_t used_bytes, free_bytes;
                bool has_raft_snapshot;
        } data_directory;
        const json_t *data_directories; /* { NAME: DirectoryFacts } of all below /var/lib/etcd/dh */
        int64_t data_parent_free_bytes; /* of /var/lib/etcd/dh itself */
        BarrierFacts *barriers;
        size_t n_barriers;
        AsideFacts *set_aside;
        size_t n_set_aside;

        struct { /* dh-etcd, in systemd's words; with any Type=, it is "activating" while etcd waits for a quorum */
                const char *load_state, *active_state, *sub_state, *unit_file_state, *invocation_id;
                const char *program;              /* that it starts */
                const char *etcd;                 /* see host_facts_etcd() */
                bool etcd_guessed;                /* ExecStart= does not name that binary */
                const char *user;                 /* the name of its User=; NULL: unknown */
                char *const *groups;              /* its Group= and SupplementaryGroups= */
                bool user_changed;                /* it was started as another user, and still runs */
                bool job;                         /* one is queued, or under way */
                int64_t started_usec, ready_usec; /* of its process, and when it became active; by the host's clock */
                uint64_t served_usec;             /* how long it was active before it exited by itself with status 0 */
                char *const *dependents;          /* the active units that systemd stops with it */
                const char *restart_obstacle;     /* a setting with which no job can restart etcd, or NULL */
                bool plain;                       /* it does nothing but run etcd with config.yaml */
                bool blocked;                     /* START_BLOCK_PATH exists */
        } unit;
        struct {
                const char *exempt; /* HTTPS_PROXY is set for dh-etcd, and NO_PROXY is this; NULL: it is not set */
        } proxy;
        struct {
                const char *unit; /* of another etcd that is enabled; NULL: there is none */
                bool running;
        } other_etcd;
        struct {
                const char *data_in_memory;   /* the mount point of etcd's data, if that is a tmpfs; else NULL */
                const char *data_not_mounted; /* a mount of that data without a line of fstab or a unit file */
                const char *data_not_awaited; /* one that has either, but dh-etcd.service would not wait for it */
                bool no_recovery;             /* dhetcd-recover.service is disabled or masked */
                const char *mounts_error;     /* why the mounts of the next boot are unknown */
        } next_boot;
        CoverFacts *covers;
        size_t n_covers;
        const char *firewall; /* FIREWALL_FIREWALLD or FIREWALL_UFW, if that one is active; else NULL */

        struct
        { /* of Describe with "after_undo" alone: what the undo would do to the client folders other than root's */
                char *const *lost; /* the names of those from which it would delete a file that clients need */
                bool some_stay;
        } undo_clients;

        /* Of Examine alone. */
        char *const *journal;      /* the newest lines of dh-etcd, of a day at most */
        const JobFacts *open_jobs; /* of this host, that have not ended */
        size_t n_open_jobs;
        struct { /* the newest good one of this host */
                const char *job;
                int64_t usec;
                bool proved;
                bool nightly; /* dhetcd-backup.timer is enabled */
        } backup;
        char *const *ignored_settings; /* "PATH…: CAUSE" for config.yaml, dhetcd.conf and notify.conf */
        const NightFacts *nights;      /* NULL without Examine */
        int64_t etcd_uid;              /* of unit.user */
        OwnerFacts *data_owners;       /* one entry of each owner */
        size_t n_data_owners;
        struct {
                int64_t uid, gid; /* of /var/lib/etcd/dh */
        } data_parent;
        LoginFacts *logins;
        size_t n_logins;
        char *const *root_client_lacks; /* of endpoints, user, password */
        const char *root_client_backup; /* if it lacks any: the newest configuration.tar here that has them, or NULL */
        const CertificateFacts *authority_files;
        size_t n_authority_files;
} HostFacts;
DECLARE_RECORD(HostFacts, host_facts);

/* Returns false if the host was not asked, or gave no answer. */
static inline bool host_facts_known(const HostFacts *f) {
        return f->pool;
}

/* Returns false if config.yaml or the data directory cannot be read, so that the host may or may not have data. */
bool host_facts_data_is_known(const HostFacts *f);

/* Replaces `to` with a copy. */
void host_facts_copy(const HostFacts *from, HostFacts *to);

/* Returns the path of the etcd binary, or NULL without a unit. The unit's program may be a wrapper. */
static inline const char *host_facts_etcd(const HostFacts *f) {
        return f->unit.etcd;
}

bool host_facts_listens(const HostFacts *f, uint16_t port);

/* Returns an entry of data_directories. Its state is NULL if there is none. */
DirectoryFacts host_facts_directory(const HostFacts *f, const char *name);

/* Returns the size at which the member raises NOSPACE, by its config.yaml. */
uint64_t host_facts_quota(const HostFacts *f);

/* Keeps the parts of an error in the record, and returns its text for one of the fields. Accepts NULL. */
const char *host_facts_add_problem(HostFacts *facts, const Error *error);

/* Returns the error that has this text, as an argument for a message. `host` has sent the record. */
Phrase *host_facts_problem(const HostFacts *facts, const char *host, const char *text) _must_check_;
