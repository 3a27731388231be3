/* SPDX-License-Identifier: LGPL-2.1-or-later */

/* The dates of the certificates that a member's config.yaml names. */

#include <time.h>

#include "deephaven/authorities.h"
#include "subjects.h"

#define NOTICE_USEC (USEC_PER_SEC * 3600 * 24 * 60)

static void report(Examiner *e, const ViewHost *h, const char *name, const char *what, int64_t usec,
                   const char *command) {
        time_t seconds = (time_t) (usec / (int64_t) USEC_PER_SEC);
        char date[32] = "?";
        struct tm tm;
        Finding *f;

        if (gmtime_r(&seconds, &tm))
                (void) strftime(date, sizeof(date), "%F %R UTC", &tm);

        f = finding_add(e, h->address, name, "%s %s %s", name, what, date);
        finding_command(f, NULL, "%s", command);
        finding_message(f, "%s: the certificate %s %s %s. See: dhetcd doctor; to get new ones: dhetcd renew",
                        h->address, name, what, date);
}

/* A certificate is judged by its host's clock, as etcd there judges it. */
static void examine_dates(Examiner *e, const ViewHost *h, const char *name, int64_t from, int64_t until, bool invalid) {
        int64_t now = h->facts.time_usec ?: (int64_t) e->view->now;
        bool valid = from <= now && until > now;

        if (invalid && from > now)
                report(e, h, name, "is not valid before", from,
                       "timedatectl # on each host: one of the clocks is wrong");
        else if (invalid && !valid)
                report(e, h, name, "expired on", until, "dhetcd renew");
        else if (!invalid && valid && (uint64_t) until - (uint64_t) now < NOTICE_USEC)
                report(e, h, name, "expires on", until, "dhetcd renew");
}

static void examine_files(Examiner *e, const ViewHost *h, const CertificateFacts *files, size_t n, bool invalid) {
        for (size_t i = 0; i < n; i++)
                examine_dates(e, h, files[i].file, files[i].not_before_usec, files[i].not_after_usec, invalid);
}

static bool trusts_several(const PortFacts *port) {
        const char *first = strstr(port->trust ?: "", "-----BEGIN");

        return first && strstr(first + 1, "-----BEGIN");
}

static void examine_anchor(Examiner *e, const ViewHost *h, const PortFacts *port, const char *name, bool invalid) {
        uint64_t from, until;

        if (certificate_validity(port->anchor, &from, &until, NULL) >= 0)
                examine_dates(e, h, name, (int64_t) from, (int64_t) until, invalid);
}

/* A file with several CAs may keep an old one for the sake of clients. Then those count that verify this member. */
static void examine(Examiner *e, const ViewHost *h, bool invalid) {
        const TlsFacts tls = h->facts.tls ? *h->facts.tls : (TlsFacts){};
        bool several = trusts_several(&tls.peer) || trusts_several(&tls.client);

        if (e->moment != MOMENT_DOCTOR && h->role != ROLE_MEMBER && h->role != ROLE_LEAVING)
                return;

        examine_files(e, h, h->facts.certificates, h->facts.n_certificates, invalid);
        if (several)
                examine_anchor(e, h, &tls.peer, "CA of its peer port", invalid);
        else
                examine_files(e, h, h->facts.authority_files, h->facts.n_authority_files, invalid);
        if (!streq(tls.client.anchor, tls.peer.anchor) && (several || !streq(tls.client.anchor, tls.client.trust)))
                examine_anchor(e, h, &tls.client, "CA of its client port", invalid);
}

void check_certificate_expires(Examiner *e, const ViewHost *h) {
        examine(e, h, /* invalid= */ false);
}

void check_certificate_invalid(Examiner *e, const ViewHost *h) {
        examine(e, h, /* invalid= */ true);
}
