/* SPDX-License-Identifier: LGPL-2.1-or-later */
#pragma once

/* One method of org.dhetcd1.Host called, over whatever connection there is or can be made: what all typed calls of
 * host-client.h have in common. */

#include "host-client.h"

/* `request` is an object, and is taken; "by" is added to it where host_client_set_coordinator() said who works on the jobs.
 * *ret (may be NULL) is the answer, an object. Fails as host-client.h says. */
int host_client_call(HostClient *h, const char *method, json_t *request, uint64_t timeout, json_t **ret,
                     char **reterr) _must_check_;

/* An answer that does not read as it should. */
int host_client_bad_answer(const HostClient *h, const char *method, char **reterr);
