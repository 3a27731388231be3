/* SPDX-License-Identifier: LGPL-2.1-or-later */
#pragma once

/* The settings of a config.yaml that are not a member's own, and so belong on all members alike. A member's own are its
 * name, URLs, directories and certificates, and the keys that only count when a cluster is founded.
 *
 * Settings are a JSON object { KEY: VALUE }, with values as etcd reads them. A key of the two TLS sections is
 * "SECTION.KEY"; any other list or mapping is one value. The functions do no I/O. */

#include "basic/error.h"
#include "basic/json-util.h"

/* Reads the settings. In the paths of log-outputs, the member's name, address and host name become placeholders.
 * SECTION.trusted-ca-file is included: its content is the member's own, but its presence makes etcd ask for client
 * certificates. */
int config_settings_read(const char *text, size_t size, const char *hostname, json_t **ret,
                         Error **reterr) _must_check_;

/* The text with exactly these settings: others are removed, the member's own keys stay. Keys that are right already
 * keep their bytes. */
int config_settings_apply(const char *text, size_t size, const char *hostname, const json_t *settings, char **ret,
                          size_t *ret_size, Error **reterr) _must_check_;

/* The files that the settings name, as { ID: PATH }. An ID is the key, or "auth-token.pub-key" or ".priv-key". */
json_t *config_settings_files(const json_t *settings);
int config_settings_set_file(json_t *settings, const char *id, const char *path) _must_check_;

/* Like config_settings_files(), for all files that a config.yaml names, including the member's certificates and
 * keys. */
int config_all_files(const char *text, size_t size, json_t **ret) _must_check_;

/* Whether the key or ID is a trusted-ca-file. */
bool config_setting_is_trust(const char *key);

/* The settings as { KEY: TEXT }, to be compared between hosts and shown: without those that have etcd's default value,
 * and without passwords. The caller has replaced the paths of files by their digests. */
json_t *config_settings_summarize(const json_t *settings);

/* Reads the member's own directories and URLs as { KEY: TEXT }, with a placeholder for its address. */
int config_own_settings_read(const char *text, size_t size, json_t **ret) _must_check_;

/* Returns such a text for the node at this address. Returns NULL unless the key says where etcd listens, and every host
 * could listen there. Caller frees. */
char *config_listen_urls_for(const char *key, const char *urls, const char *address);
