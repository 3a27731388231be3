/* SPDX-License-Identifier: LGPL-2.1-or-later */
#pragma once

#include "basic/certificates.h"
#include "engine/work.h"

/* The certificates that any of the members lacks to accept the new nodes as peers, and their clients. */
typedef struct Lacking {
        Certificates peers, users;
        Certificates
                unproven; /* in a member's file, but no peer depends on them: its running etcd may not have read them */
} Lacking;

void lacking_done(Lacking *l);

/* Finds them in the package. Where that does not show a node's certificate, the node's own facts are used, which must
 * then be those after "unpack". */
int members_find_lacking(Work *w, Lacking *ret, char **reterr) _must_check_;
