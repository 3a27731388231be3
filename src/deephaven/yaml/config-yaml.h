/* SPDX-License-Identifier: LGPL-2.1-or-later */
#pragma once

/* etcd's config.yaml: read by libyaml, edited by byte range, so that an edit leaves every other byte alone. */

#include <stdbool.h>
#include <stddef.h>

#include "basic/error.h"
#include "basic/digest.h"
#include "basic/json-util.h"

#define CONFIG_YAML_SIZE_MAX (1024U * 1024U)

typedef struct ConfigTls {
        char *cert_file, *key_file, *trusted_ca_file; /* NULL where absent or empty */
        bool client_cert_auth;
} ConfigTls;

typedef struct ConfigYaml {
        char *name, *data_dir, *wal_dir;
        char *initial_cluster, *initial_cluster_state, *initial_cluster_token;
        char *listen_peer_urls, *listen_client_urls, *initial_advertise_peer_urls, *advertise_client_urls;
        char *listen_client_http_urls;
        ConfigTls client, peer;     /* client-transport-security, peer-transport-security */
        bool strict_reconfig_check; /* true where absent: etcd's default */
        bool force_new_cluster;
        char **ignored; /* a sentence for each of the first places whose value etcd drops */
} ConfigYaml;

ConfigYaml *config_yaml_free(ConfigYaml *c);
DEFINE_CLEANUP(ConfigYaml *, config_yaml_free)

/* Parses a document as etcd does: values may be spelled in any way that YAML allows, and may be aliases. Of a
 * repeated key the last value counts, and a second document is ignored. -EBADMSG for what is not YAML, and for values
 * that etcd would refuse. */
int config_yaml_parse(const char *text, size_t size, ConfigYaml **ret, Error **reterr) _must_check_;
int config_yaml_read(const char *path, ConfigYaml **ret, Error **reterr) _must_check_;

/* The settings that have to be equal on all members, as far as the file has them: {"heartbeat-interval": "100", …}:
 * heartbeat-interval, election-timeout, quota-backend-bytes, auto-compaction-mode, auto-compaction-retention,
 * max-request-bytes, max-txn-ops. Whole numbers are in decimal. To write them: auto-compaction-* are strings for etcd,
 * the others need ConfigEdit.plain. */
int config_yaml_shared_settings(const char *text, size_t size, json_t **ret, Error **reterr) _must_check_;

#define CONFIG_KEY_CHARACTERS "abcdefghijklmnopqrstuvwxyz0123456789-"

typedef struct ConfigEdit {
        const char *key;    /* of the top level, of CONFIG_KEY_CHARACTERS */
        const char *value;  /* no control characters; NULL: the key goes with its line, comment lines stay */
        bool plain;         /* written without quotes where YAML then reads it as a number or a boolean: 100, true */
        const json_t *json; /* in place of `value`: any value, or null; may replace a list or a mapping */
} ConfigEdit;

/* Changes, adds and removes top-level keys; every other byte stays (comments, quotes, odd spacing, CRLF). A value that
 * means the same already is left as it is spelled. A new one is quoted in the style of the old one. A key that is not
 * there is added as the last line, or the last member of a {…}; to remove it again restores the text byte for byte.
 * Of a repeated key, the value that counts is changed, and all are removed.
 * The result is parsed again and compared before it is returned. -EBADMSG as above, -EINVAL for edits that
 * cannot be made. 1 when anything changed, 0 when the text is the same; *ret is set in both cases. */
int config_yaml_edit(const char *text, size_t size, const ConfigEdit *edits, size_t n_edits, char **ret,
                     size_t *ret_size, Error **reterr) _must_check_;

/* The same on a file: atomic, durable, owner, mode and xattrs kept. Follows symlinks in the directory part only. */
int config_yaml_edit_file(const char *path, const ConfigEdit *edits, size_t n_edits, Error **reterr) _must_check_;

/* One entry of initial-cluster: NAME=PEER-URL. */
typedef struct ClusterEntry {
        char *name, *peer_url;
} ClusterEntry;

typedef struct ClusterEntries {
        ClusterEntry *items;
        size_t n;
} ClusterEntries;

void cluster_entries_free(ClusterEntries *e);
DEFINE_CLEANUP(ClusterEntries *, cluster_entries_free)

/* Parses initial-cluster as etcd does, with blanks and commas to spare: at least one entry and at most 64, names and
 * URLs not empty, no URL twice. A member with several URLs is one entry, with the first of them. */
int cluster_entries_parse(const char *initial_cluster, ClusterEntries **ret, Error **reterr) _must_check_;
