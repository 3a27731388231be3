/* SPDX-License-Identifier: LGPL-2.1-or-later */
#pragma once

#include "jobs/core/work.h"

/* Configures a host once all new nodes vote; with `check`, only checks that it could. Safe to call from on_hosts(). */
int finish_host(Work *w, Host *h, bool check, char **reterr) _must_check_;
