/* SPDX-License-Identifier: LGPL-2.1-or-later */
#pragma once

/* Which members have the etcd root client, and how another one can get it. The installer decides who gets it, and
 * usually withholds it from query nodes. Every nightly backup contains it, and is copied to other members, so no
 * command here needs a login on another host. All facts are those of Examine. */

#include "protocol/host-facts.h"

/* A host that has only some of the root client's files neither has it nor is without it. */
bool host_has_root_client(const HostFacts *facts);
bool host_is_without_root_client(const HostFacts *facts);

/* Returns the command that extracts the root client on a host: from its newest backup, or else from the exported backup
 * FILE. Caller frees. */
char *root_client_extract_command(const HostFacts *facts);

/* Returns the sentence that introduces that command, for a cluster in which no reachable host has the root client. */
const char *root_client_extract_purpose(const HostFacts *facts);

/* The commands that give the root client to a second member. */
typedef struct RootClientSteps {
        Hint first, then; /* `then` has no command if the first one is enough */
} RootClientSteps;

typedef struct RootClientCensus {
        Pool *pool;
        unsigned holders;
        const char *holder; /* the address of one of them */
        unsigned copies;    /* how many other hosts get its nightly backups */
        struct {            /* the member without it that comes first for such a copy */
                const char *address, *backup, *backup_home;
        } second;
        RootClientSteps steps;
} RootClientCensus;

void root_client_census_done(RootClientCensus *census);
void root_client_census_add(RootClientCensus *census, const char *address, const HostFacts *facts);

/* Call this once every member is added. Returns NULL unless exactly one of several members has the root client. */
const RootClientSteps *root_client_census_steps(RootClientCensus *census);
