/* SPDX-License-Identifier: LGPL-2.1-or-later */
#pragma once

/* What a host reports of itself, as Describe and Examine of org.dhetcd1.Host answer: no secrets, and nothing is changed
 * for it. The names on the bus are those of the members: dhetcd-host writes each with FACT(), and host_facts_read()
 * reads them. What could not be found out is NULL, false or 0; an ID is -1 then. */

#include <stdbool.h>
#include <stdint.h>

#include "basic/json-util.h"

typedef struct HostFacts {
        json_t *answer; /* owned; all that follows is borrowed from it. NULL: not asked, or no answer */

        const char *version, *hostname, *boot_id;
        int64_t time_usec;       /* its clock; CLOCK_REALTIME */
        const json_t *addresses; /* an array of strings, as are all of which nothing else is said */
        const json_t *listening; /* [int]: of etcd's two ports, those that something listens on */
        const json_t *obstacles; /* why a job could not change this host's files */
        int64_t state_free_bytes;
        struct { /* where [backup] Directory= is set; else NULL */
                const char *path;
                int64_t free_bytes;
                bool with_data;
        } backup_directory;
        struct { /* the newest rescue or restore of this host's member; disk/backup/backup-store.h */
                const char *job, *kind;
                int64_t usec;
                const json_t *left_out;
        } origin;
        bool state_with_data; /* dhetcd's state is on the file system of etcd's data */
        struct {
                const char *job, *coordinator; /* NULL: this host is not locked */
        } lock;

        const json_t *vendor_scripts;       /* { NAME: bool }: whether they are there */
        const char *vendor_scripts_refused; /* why root does not run them */
        const char *cluster_id;             /* to which the link "latest" leads */
        const char *package_digest;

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
        const char *authorities;    /* PEM of all CA certificates that it trusts, peer's and client's */
        const json_t *tls;          /* the member's own certificates: deephaven/tls/member-tls.h; NULL of dhetcd 1.0 */
        const json_t *certificates; /* [ { "file": s, "not_before_usec": int, "not_after_usec": int } ] */

        struct {
                const char *path;    /* NULL: config.yaml names none */
                const char *refused; /* why it cannot be used */
                const char *state;   /* "absent", "empty", "in-use" */
                const char *link;    /* a symbolic link in it, by its path below it; NULL: there is none */
                int64_t used_bytes, free_bytes;
        } data_directory;
        const json_t *data_directories; /* { NAME: {"state", "free_bytes"} } of all below /var/lib/etcd/dh */
        int64_t data_parent_free_bytes; /* of /var/lib/etcd/dh itself */

        struct { /* dh-etcd, in systemd's words */
                const char *load_state, *active_state, *sub_state, *unit_file_state, *invocation_id;
                const char *program;              /* that it starts */
                bool job;                         /* one is queued, or under way */
                int64_t started_usec, ready_usec; /* of its process, and when it became active; by the host's clock */
        } unit;
        struct {
                const char *exempt; /* HTTPS_PROXY is set for dh-etcd, and NO_PROXY is this; NULL: it is not set */
        } proxy;

        /* Of Examine alone. */
        const json_t *journal;   /* the newest lines of dh-etcd, of a day at most */
        const json_t *open_jobs; /* [ { "job", "state", "text" } ]: of this host, that have not ended everywhere */
        struct {                 /* the newest good one of this host */
                const char *job;
                int64_t usec;
                bool proved;
                bool nightly; /* dhetcd-backup.timer is enabled */
        } backup;
        int64_t etcd_uid;
        const json_t *data_owners; /* [ { "path": below the data directory, "uid", "gid" } ]: one entry of each owner */
        struct {
                int64_t uid, gid; /* of /var/lib/etcd/dh */
        } data_parent;
        const json_t *root_client_lacks; /* of endpoints, user, password */
        const json_t *authority_files;   /* as certificates */
} HostFacts;

/* Takes ownership of the answer and reads the facts from it. They are usable whatever it contains. */
void host_facts_read(json_t *answer, HostFacts *ret);
void host_facts_done(HostFacts *f);

/* Sets one fact of an answer; takes `value`, NULL is null. The compiler checks the name. */
#define FACT(answer, member, value)                                                                                    \
        ((void) sizeof(((const HostFacts *) NULL)->member), host_fact_set(answer, #member, value))
void host_fact_set(json_t *answer, const char *path, json_t *value);
