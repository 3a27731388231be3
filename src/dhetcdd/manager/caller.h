/* SPDX-License-Identifier: LGPL-2.1-or-later */
#pragma once

#include <systemd/sd-bus.h>

#include "protocol/job-record.h"

/* Who has sent a method call. Only `uid` may decide about rights; `requester` is for the audit. */
typedef struct Caller {
        Pool *pool;
        uid_t uid;
        Requester requester;
} Caller;

int caller_identify(sd_bus_message *message, Caller *ret) _must_check_;
void caller_done(Caller *caller);
