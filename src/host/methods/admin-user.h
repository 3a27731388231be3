/* SPDX-License-Identifier: LGPL-2.1-or-later */
#pragma once

#include <stdbool.h>
#include <stdint.h>
#include <systemd/sd-bus.h>

#include "basic/cleanup.h"
#include "basic/json-util.h"
#include "protocol/host-answers.h"

/* DH_ADMIN_USER, as the vendor's dh_users sets it. */
typedef struct AdminUser {
        char *name;
        uint32_t uid, gid;
        char **variables;  /* the assignments of DH_*_USER and DH_*_GROUP */
        char **used_files; /* those that dh_users has sourced or read; NULL for an earlier answer */
} AdminUser;

void admin_user_done(AdminUser *a);
/* `known` is what this host has answered to AdminUser a moment ago; where it is NULL, dh_users is sourced. */
int admin_user_read(sd_bus *bus, const AdminUserAnswer *known, AdminUser *ret, Error **reterr) _must_check_;
