/* SPDX-License-Identifier: LGPL-2.1-or-later */
#pragma once

/* For a member without the etcd root client: which other member has it. */

#include "work.h"

typedef struct RootClientHolder {
        char address[ADDRESS_MAX];
        bool backs_up; /* its dhetcd-backup.timer is enabled */
} RootClientHolder;

/* Asks the other members of this host's config.yaml, which `own` describes. Returns 1 if one has the root client, and
 * prefers one that makes nightly backups. Returns 0 if no reachable member has it. */
int root_client_find_holder(Work *w, const HostFacts *own, RootClientHolder *ret) _must_check_;

/* Fails with -ENOENT, and advises running the job on such a member, or else taking the root client from a backup. */
int root_client_refuse(Work *w, const HostFacts *own, Error **reterr) _must_check_;
