/* SPDX-License-Identifier: LGPL-2.1-or-later */
#pragma once

#include <sys/types.h>

#include "error.h"

#define SERVICE_GROUPS_MAX 1024

/* The IDs with which systemd runs a service. */
typedef struct ServiceAccount {
        char name[256];
        uid_t uid;
        gid_t gid, groups[SERVICE_GROUPS_MAX];
        int n_groups;
} ServiceAccount;

/* Looks up a unit's User=, Group= and SupplementaryGroups=, which are names or numbers. The last two may be NULL or
 * empty. Returns -ESRCH if one does not exist. */
int service_account_find(const char *user, const char *group, char *const *groups, ServiceAccount *ret,
                         Error **reterr) _must_check_;

int service_account_become(const ServiceAccount *a) _must_check_;
