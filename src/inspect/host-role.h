/* SPDX-License-Identifier: LGPL-2.1-or-later */
#pragma once

typedef enum HostRole {
        ROLE_BYSTANDER, /* not a member, before or after the job */
        ROLE_MEMBER,    /* it had a vote before the job, and keeps it */
        ROLE_LEAVING,   /* the member that the job takes out, as long as it is alive and votes */
        ROLE_LEFT,      /* the same once it is removed, or if it is dead or has no vote */
        ROLE_JOINING,   /* a node that the job adds */
        ROLE_JOINED,    /* the same with a vote, according to the newest member list */
} HostRole;
