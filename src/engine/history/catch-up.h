/* SPDX-License-Identifier: LGPL-2.1-or-later */
#pragma once

#include "peers.h"

/* All that changes this host outside a job: it ends the job whose lock it holds, and carries out its order if that is
 * due. May be repeated after a crash. Returns -EBUSY while a job that is still at work has locked the host, and while
 * the order is not confirmed. */
int exchange_catch_up(Exchange *x, Error **reterr) _must_check_;
