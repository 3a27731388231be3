/* SPDX-License-Identifier: LGPL-2.1-or-later */
#pragma once

#include "host/method.h"
#include "protocol/host-facts.h"

/* Finds the facts that Describe and Examine share. */
int describe_this_host(const Call *c, HostFacts *ret, Error **reterr) _must_check_;

/* Returns the dates of the certificates in up to two files; a path may be NULL. */
const CertificateFacts *describe_certificates(Pool **pool, const char *of_peers, const char *of_clients, size_t *ret_n);
