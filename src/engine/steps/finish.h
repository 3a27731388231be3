/* SPDX-License-Identifier: LGPL-2.1-or-later */
#pragma once

#include "engine/work.h"

/* Configures a host once the members have changed. With `trial`, the name of an earlier step, only checks that it
 * could. Safe to call from on_hosts(). */
int finish_host(Work *w, Host *h, const char *trial, Error **reterr) _must_check_;

/* Updates the client files of a leaving host that has got no package from the job. The job has to hold its lock. */
int finish_clients(Work *w, Host *h, Error **reterr) _must_check_;

/* Returns the request that finish_host() sends to Configure, for a job that adds or removes. It holds the members'
 * certificates as their facts have them now; no other thread may refresh those meanwhile. Caller frees. */
json_t *finish_request(Work *w, const Host *h);
