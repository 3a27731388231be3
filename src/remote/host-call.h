/* SPDX-License-Identifier: LGPL-2.1-or-later */
#pragma once

/* One method of org.dhetcd1.Host called, over whatever connection there is or can be made: what all typed calls of
 * host-client.h have in common. */

#include "host-client.h"

/* Calls a method of the host. Takes ownership of the object `request`, and adds "by" to it if a coordinator is set.
 * *ret (may be NULL) is the answer, an object. Errors are as in host-client.h. */
int host_client_call(HostClient *h, const char *method, json_t *request, uint64_t timeout, json_t **ret,
                     Error **reterr) _must_check_;

typedef struct HostBytes {
        void *buffer; /* of FILE_PART_SIZE bytes: first what is sent, then what was received */
        size_t n_sent, n_received;
} HostBytes;

/* The same for one of HOST_FILE_METHODS. */
int host_client_call_bytes(HostClient *h, const char *method, json_t *request, HostBytes *bytes, uint64_t timeout,
                           json_t **ret, Error **reterr) _must_check_;

/* Sets *reterr to a checked copy of an error that the host has sent, unless that has no cause. Returns `error`. */
int host_client_accept_problem(const HostClient *h, const Error *sent, int error, Error **reterr);

/* Returns the error for a malformed answer. */
int host_client_bad_answer(const HostClient *h, const char *method, Error **reterr);

/* Fails with -ENOPKG, as the call of a method that the host lacks does. */
int host_client_other_version(const HostClient *h, Error **reterr);
