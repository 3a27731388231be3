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

/* Returns whether the text can be the name of a user. Directory services allow names such as "CORP\svc" and
 * "svc@corp.example", so this rejects only what no system has, or a program would take for an option. */
bool user_name_is_valid(const char *name);

int service_account_become(const ServiceAccount *a) _must_check_;
