/* SPDX-License-Identifier: LGPL-2.1-or-later */
#pragma once

/* The package that the step "generate" makes. */

#include "basic/certificates.h"
#include "engine/work.h"

/* Returns the addresses of the members and the new nodes, in the order of their numbers. Caller frees. */
char **package_nodes(const Work *w);

/* Returns the number of a node in the package, which counts from 1 without gaps. */
unsigned place_in_package(const Work *w, const Host *node);

/* Sends the job's package to a host. */
int deliver_package(Work *w, Host *h, Error **reterr) _must_check_;

/* The certificates that a member lacks to accept the package's peers and clients. */
typedef struct Lacking {
        Certificates peers, users;
        Certificates unproven; /* in the member's file, but no peer needs them: its etcd may not have read them */
        bool incomplete;       /* a rehearsal has not seen the certificate of every new node */
} Lacking;

void lacking_done(Lacking *l);
