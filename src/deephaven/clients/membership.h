/* SPDX-License-Identifier: LGPL-2.1-or-later */
#pragma once

/* Who is in the cluster and who has left it, as a job tells a host, and what follows from that for a client's endpoints
 * and for files of trusted certificates. */

#include "deephaven/tls/member-tls.h"
#include "deephaven/tls/trust.h"
#include "protocol/membership-record.h"

typedef struct Node {
        const char *address;
        char *url;
        char *const *names;
        bool joins, left;
        MemberTls tls;
} Node;

/* Borrows from the request. */
typedef struct Membership {
        Node *nodes;
        size_t n_nodes;
        bool certificates_known;
        json_t *resolved; /* { NAME: its only address, or "" } */
} Membership;

int membership_parse(const MembershipRecord *request, Membership *ret, Error **reterr) _must_check_;
void membership_done(Membership *m);

/* Sets `ret` to the one address that a host name has. Returns false if it has none, or several. */
bool name_has_one_address(const char *name, char ret[static ADDRESS_MAX]);

/* Returns whether the text of an endpoints file lists a node that the job did not add. */
bool membership_is_listed(const Membership *m, const char *endpoints);

/* Appends the nodes that join and removes those that left. With `renew` the list may have missed earlier jobs: it gets
 * every member, and loses each https://ADDRESS:2379 that is no member's. A list that would become empty gets every
 * member too. `separator` is for a list that has none yet. Caller frees. */
char *membership_edit_endpoints(const Membership *m, const char *text, bool renew, const char *separator);

/* Adds to an edit what a file with these TrustRoles has to verify. */
int membership_trust_edit(const Membership *m, unsigned roles, TrustEdit *e) _must_check_;
