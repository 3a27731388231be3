/* SPDX-License-Identifier: LGPL-2.1-or-later */
#pragma once

/* The reader of etcd's log. The lines are JSON or, from etcd 3.4, text; they may be cut short, and systemd's own lines
 * may stand between them. The caller frees the returned strings, which are short and printable. */

#include <stdbool.h>

#include "basic/string-util.h"

/* Returns the first complaint of the newest run that has failed; NULL if etcd has become ready since, or has none. */
char *etcd_log_failure(char *const *lines);

/* Returns why etcd has last rejected a TLS connection, or NULL. */
char *etcd_log_rejection(char *const *lines);

/* Returns the same of one line, and stores the address from which that connection came. */
char *etcd_log_rejection_in(const char *line, char ret_source[static ADDRESS_MAX]);

/* Returns why a single run of etcd or etcdutl has failed: its complaint, or else its last line. NULL without lines. */
char *etcd_log_tool_failure(char *const *lines);

/* Returns the error that one line reports, whether or not it is fatal. Returns NULL for other lines and for noise. */
char *etcd_log_error_in(const char *line);

/* Returns whether etcd has finished applying the last snapshot that it received. */
bool etcd_log_has_applied_snapshot(char *const *lines);

/* Returns whether the last failure of etcd was that a peer did not answer its request for the member list. A peer that
 * closes the connection may have rejected the certificate, and does not count. */
bool etcd_log_has_missed_peers(char *const *lines);

/* Returns the member's own cluster ID from a line about a cluster ID mismatch, or 0 if the line has none. */
uint64_t etcd_log_local_cluster_id(const char *line);

/* Returns whether a failure means that the database or the WAL is damaged. */
bool etcd_failure_is_damage(const char *failure);
