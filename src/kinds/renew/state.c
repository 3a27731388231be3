/* SPDX-License-Identifier: LGPL-2.1-or-later */

#include "renew.h"

DEFINE_RECORD(RenewNotes, renew_notes,
        FIELD(expired),
        FIELD(no_quorum, .key = "no-quorum"),
        FIELD(resumed),
        FIELD(forced),
        FIELD(new_ca, .key = "new-ca"),
        FIELD(relearns),
        FIELD(ca_usec, .key = "ca-installed"),
        FIELD(tls, .key = "renewed-tls"),
        FIELD(pauses));

const TlsFacts *renewed_tls(const Work *w, const char *address, Pool **pool) {
        const json_t *noted = json_object_get(NOTES(w, renew_notes).tls, address);
        TlsFacts tls = {};

        if (record_read(tls_facts_type(), noted, pool, &tls, NULL) < 0)
                return NULL;

        return tls_facts_copy(&tls, pool);
}
