/* SPDX-License-Identifier: LGPL-2.1-or-later */
#pragma once

/* Tests logins to other hosts in the way that a job uses them. */

#include "action.h"
#include "remote/host-client.h"

typedef struct LoginTrial {
        const SshOptions *ssh;
        const char *address;
        int error; /* negative if the host's dhetcd has not answered */
        bool connect_failed;
        Error *why;
        HostFacts facts;
} LoginTrial;

typedef struct LoginTrials {
        LoginTrial *items;
        size_t n_items;
} LoginTrials;

void login_trials_done(LoginTrials *trials);

/* The result borrows from the settings. */
SshOptions login_options(const Config *c);

/* These try all hosts at once. A failed login is not an error. The result borrows the addresses. */
void logins_try(const SshOptions *ssh, char *const *addresses, LoginTrials *ret);
void logins_try_peers(const SshOptions *ssh, const SetupRequest *request, LoginTrials *ret);
