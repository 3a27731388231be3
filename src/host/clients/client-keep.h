/* SPDX-License-Identifier: LGPL-2.1-or-later */
#pragma once

/* A new node may have clients of the cluster already, and the packager overwrites their folders. Their endpoints and
 * cacert are the site's: they are put back, links as links, and edited at the end of the job like any other host's. */

#include <sys/stat.h>

#include "client-folder.h"
#include "deephaven/clients/membership.h"

typedef struct KeptFile {
        char *at;          /* in the copies, without links */
        char *link, *text; /* one of the two */
        struct stat st;
} KeptFile;

typedef struct KeptClients {
        KeptFile *files;
        size_t n;
} KeptClients;

int clients_keep(const Stage *s, const Membership *m, KeptClients *ret, Error **reterr) _must_check_;
int clients_put_back(const Stage *s, const KeptClients *kept, Error **reterr) _must_check_;
void kept_clients_done(KeptClients *kept);
