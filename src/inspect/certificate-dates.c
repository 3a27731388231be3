/* SPDX-License-Identifier: LGPL-2.1-or-later */

#include "certificate-dates.h"

#include "basic/names.h"
#include "basic/string-util.h"
#include "deephaven/authorities.h"

const char *utc_to_string(time_t seconds, const char *fmt, char ret[static 32]) {
        struct tm tm;

        return gmtime_r(&seconds, &tm) && strftime(ret, 32, fmt, &tm) > 0 ? ret : strcpy(ret, "?");
}

static bool trusts_several(const PortFacts *port) {
        const char *first = strstr(port->trust ?: "", "-----BEGIN");

        return first && strstr(first + 1, "-----BEGIN");
}

static void visit_anchor(const PortFacts *port, const char *name, CertificateVisitor visit, void *userdata) {
        uint64_t from, until;

        if (certificate_validity(port->anchor, &from, &until, NULL) >= 0)
                visit(userdata, &(CertificateFacts){ name, (int64_t) from, (int64_t) until });
}

/* A file with several CAs may keep an old one for the sake of clients. Then those count that verify this member. */
void member_each_certificate(const HostFacts *facts, CertificateVisitor visit, void *userdata) {
        const TlsFacts tls = facts->tls ? *facts->tls : (TlsFacts){};
        bool by_port = trusts_several(&tls.peer) || trusts_several(&tls.client) || !facts->authority_files;

        /* Nothing uses a former member's certificates, and no renewal would replace them. */
        if (facts->left_by && streq(facts->unit.unit_file_state, "disabled"))
                return;

        FOREACH_ITEM (certificate, facts, certificates)
                visit(userdata, certificate);

        if (by_port)
                visit_anchor(&tls.peer, "CA of its peer port", visit, userdata);
        else
                FOREACH_ITEM (certificate, facts, authority_files)
                        visit(userdata, certificate);

        if (!streq(tls.client.anchor, tls.peer.anchor) && (by_port || !streq(tls.client.anchor, tls.client.trust)))
                visit_anchor(&tls.client, "CA of its client port", visit, userdata);
}

static void keep_first_end(void *userdata, const CertificateFacts *certificate) {
        uint64_t *first = userdata;

        if ((uint64_t) certificate->not_after_usec < *first)
                *first = (uint64_t) certificate->not_after_usec;
}

bool member_has_expired(const HostFacts *facts, uint64_t margin) {
        uint64_t first = UINT64_MAX;

        member_each_certificate(facts, keep_first_end, &first);
        return first <= (uint64_t) facts->time_usec + margin;
}

bool root_client_has_expired(const HostFacts *facts, uint64_t margin) {
        uint64_t first = UINT64_MAX;

        FOREACH_ITEM (certificate, facts, client_certificates)
                if (streq(certificate->file, DH_ROOT_CLIENT_DIR "/cert") ||
                    streq(certificate->file, DH_ROOT_CLIENT_DIR "/cert.pem"))
                        keep_first_end(&first, certificate);
        return first <= (uint64_t) facts->time_usec + margin;
}
