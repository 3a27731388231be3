/* SPDX-License-Identifier: LGPL-2.1-or-later */
#pragma once

/* Every certificate that a host's member or clients depend on. Only an examined host reports all of them. */

#include <time.h>

#include "protocol/host-facts.h"

typedef void (*CertificateVisitor)(void *userdata, const CertificateFacts *certificate);

/* Visits the member's certificates and CAs. A CA in a file with several is named by its port. The clients' are the
 * fact "client_certificates". */
void member_each_certificate(const HostFacts *facts, CertificateVisitor visit, void *userdata);

/* These judge by the host's own clock, `margin` microseconds from now. */
bool member_has_expired(const HostFacts *facts, uint64_t margin);
bool root_client_has_expired(const HostFacts *facts, uint64_t margin);

/* Formats a time in UTC with strftime(), or as "?" if the time is out of range. Returns `ret`. */
const char *utc_to_string(time_t seconds, const char *fmt, char ret[static 32]);
