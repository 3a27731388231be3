/* SPDX-License-Identifier: LGPL-2.1-or-later */
#pragma once

/* Edits of the files that config.yaml names as trusted-ca-file, in the copies. A port that names none is left alone. */

#include "deephaven/clients/membership.h"
#include "host/stage.h"

/* Adds certificates, as PEM or NULL: for the peers, and for the clients' certificates. */
int member_trust_add(const Stage *s, const char *peers, const char *users, Error **reterr) _must_check_;

/* Makes a new node trust the members as peers, and the client certificates that they trust. */
int member_trust_members(const Stage *s, const Membership *m, Error **reterr) _must_check_;

/* Drops the certificates that dhetcd has added for peers that are gone. */
int member_trust_drop(const Call *c, const Stage *s, const Membership *m, Error **reterr) _must_check_;
