/* SPDX-License-Identifier: LGPL-2.1-or-later */
#pragma once

#include "basic/record.h"

/* The certificates of one port of a member, as PEM. */
typedef struct PortFacts {
        const char *chain;  /* cert-file; "" with auto-tls, or if it cannot be read */
        const char *anchor; /* a CA that verifies the chain, or "" */
        const char *trust;  /* trusted-ca-file; NULL: config.yaml names none */
} PortFacts;
DECLARE_RECORD_PART(PortFacts, port_facts);

typedef struct TlsFacts {
        Pool *pool;
        PortFacts client, peer;
} TlsFacts;
DECLARE_RECORD(TlsFacts, tls_facts);

TlsFacts *tls_facts_copy(const TlsFacts *from, Pool **pool);
