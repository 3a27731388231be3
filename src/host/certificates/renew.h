/* SPDX-License-Identifier: LGPL-2.1-or-later */
#pragma once

/* Renew: this host's part of a renewal, by the request's "phase".
 *
 *   "prepare"  with "members" (deephaven/clients/membership.h), and on a member with its "number" in the delivered
 *              package. Finds the new certificates and keys, and changes nothing
 *   "member"   replaces the member's certificates and keys
 *   "clients"  replaces those of the client folders
 *   "retire"   with "members" and their new certificates: drops the superseded certificates from files of trust */

#include "deephaven/clients/membership.h"
#include "host/stage.h"
#include "key-pair.h"

/* What "prepare" has found. It has keys, and goes with the delivered package. */
typedef struct Renewal {
        Pool *pool;
        KeyPair *member, *clients;
        size_t n_member, n_clients;
        MembershipRecord before; /* only its members */
        const char *superseded;  /* PEM: what the previous packages, of this host and of the job's host, trust */
        RenewAnswer answer;
} Renewal;
DECLARE_RECORD(Renewal, renewal);

int renewal_find(const Call *c, Renewal *ret, Error **reterr) _must_check_;

/* Both are a StageWork. */
int renewal_prepare(const Call *c, const Stage *s, Error **reterr) _must_check_;
int renewal_retire(const Call *c, const Stage *s, Error **reterr) _must_check_;
