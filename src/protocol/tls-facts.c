/* SPDX-License-Identifier: LGPL-2.1-or-later */

#include "tls-facts.h"

DEFINE_RECORD(PortFacts, port_facts,
        FIELD(chain),
        FIELD(anchor),
        FIELD(trust));

DEFINE_RECORD(TlsFacts, tls_facts,
        FIELD_RECORD(client, port_facts),
        FIELD_RECORD(peer, port_facts));

TlsFacts *tls_facts_copy(const TlsFacts *from, Pool **pool) {
        TlsFacts *copy = pool_calloc(pool, 1, sizeof(TlsFacts));

        record_copy(tls_facts_type(), from, pool, copy);
        return copy;
}
