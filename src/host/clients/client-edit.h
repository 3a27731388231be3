/* SPDX-License-Identifier: LGPL-2.1-or-later */
#pragma once

/* What a change of members means for this host's clients, its package, and the certificates that its member trusts. */

#include "deephaven/tls/package-tls.h"
#include "deephaven/clients/membership.h"
#include "host/stage.h"

/* Edits endpoints and cacert of each client folder and the package, and drops CAs that the member no longer needs. */
int clients_update(const Call *c, const Stage *s, const ConfigureRequest *request, Error **reterr) _must_check_;

/* Returns what the client folders will have after Configure with this request, and changes nothing:
 * { FOLDER: { "endpoints": s, "cacert": s } }. A file that is not there, or is no text, is absent. Of the call only the
 * job is used. The folders are read from the stage, or without one from the host. */
int clients_preview(const Call *c, const Stage *s, const ConfigureRequest *request, json_t **ret,
                    Error **reterr) _must_check_;

/* Checks that the certificates of the nodes that join are valid for the authority of each client folder. */
int clients_check_authority(const Stage *s, const Membership *m, const PackageTls *package,
                            Error **reterr) _must_check_;
