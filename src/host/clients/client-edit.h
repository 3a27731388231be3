/* SPDX-License-Identifier: LGPL-2.1-or-later */
#pragma once

/* What a change of members means for this host's clients, its package, and the certificates that its member trusts. The
 * request says who is in the cluster (deephaven/clients/membership.h), and may have
 *
 *   "clients": [ADDRESS]  the job has delivered a package, which replaces this host's own
 *   "renew": true         this host was not in the cluster, so its endpoints may have missed earlier jobs
 *   "check": true         a rehearsal: a file that cannot be edited is an error, not a warning */

#include "deephaven/tls/package-tls.h"
#include "deephaven/clients/membership.h"
#include "host/stage.h"

/* Edits endpoints and cacert of each client folder and the package, and drops CAs that the member no longer needs. */
int clients_update(const Call *c, const Stage *s, char **reterr) _must_check_;

/* Returns what the client folders will have after Configure with this request, and changes nothing:
 * { FOLDER: { "endpoints": s, "cacert": s } }. A file that is not there, or is no text, is absent. Of the call only the
 * job is used. The folders are read from the stage, or without one from the host. */
int clients_preview(const Call *c, const Stage *s, const json_t *request, json_t **ret, char **reterr) _must_check_;

/* Checks that the certificates of the nodes that join are valid for the authority of each client folder. */
int clients_check_authority(const Stage *s, const Membership *m, const PackageTls *package, char **reterr) _must_check_;
