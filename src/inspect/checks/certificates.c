/* SPDX-License-Identifier: LGPL-2.1-or-later */

/* The dates of the certificates of members, CAs and clients. */

#include "inspect/certificate-dates.h"
#include "inspect/start-failure.h"
#include "subjects.h"

#define NOTICE_USEC (USEC_PER_SEC * 3600 * 24 * 60)

static void report(Examiner *e, const ViewHost *h, const char *name, const char *what, int64_t usec, bool in_future) {
        char date[32];
        Finding *f;

        utc_to_string((time_t) (usec / (int64_t) USEC_PER_SEC), "%F %R UTC", date);

        f = finding_add(e, h->address, name, "%s %s %s", name, what, date);
        if (in_future)
                finding_command(f, NULL, "timedatectl", advise_text("on each host: one of the clocks is wrong"));
        else
                finding_command(f, NULL, "dhetcd renew");
        finding_message(f, "%s: the certificate %s %s %s", h->address, name, what, date, finding_advice(f));
}

/* A certificate is judged by its host's clock, as etcd there judges it. */
static void examine_dates(Examiner *e, const ViewHost *h, const char *name, int64_t from, int64_t until, bool invalid) {
        int64_t now = h->facts.time_usec ?: (int64_t) e->view->now;
        bool valid = from <= now && until > now;

        if (invalid && from > now)
                report(e, h, name, "is not valid before", from,
                       /* in_future= */ true);
        else if (invalid && !valid)
                report(e, h, name, "expired on", until, /* in_future= */ false);
        else if (!invalid && valid && (uint64_t) until - (uint64_t) now < NOTICE_USEC)
                report(e, h, name, "expires on", until, /* in_future= */ false);
}

typedef struct Dates {
        Examiner *examiner;
        const ViewHost *host;
        bool invalid;
} Dates;

static void examine_certificate(void *userdata, const CertificateFacts *certificate) {
        const Dates *d = userdata;

        examine_dates(d->examiner, d->host, certificate->file, certificate->not_before_usec,
                      certificate->not_after_usec, d->invalid);
}

/* A host's client folders mostly expire together, so the first stands for all. */
static void examine_clients(Dates *d) {
        const CertificateFacts *first = NULL;

        FOREACH_ITEM (certificate, &d->host->facts, client_certificates) {
                if (!certificate->file || (!d->invalid && certificate->not_after_usec <= d->host->facts.time_usec))
                        continue;
                if (!first || certificate->not_after_usec < first->not_after_usec)
                        first = certificate;
        }

        if (first)
                examine_certificate(d, first);
}

static void examine(Examiner *e, const ViewHost *h, bool invalid) {
        bool is_doctor = e->moment == MOMENT_DOCTOR;
        Dates dates = { e, h, invalid };

        /* That member has to be replaced, which gives it new certificates. */
        if (is_doctor && e->view->cluster.source == LIST_OF_QUORUM && host_data_is_damaged(&h->facts))
                return;

        if (is_doctor || e->moment == MOMENT_RESCUE || h->role == ROLE_MEMBER || h->role == ROLE_LEAVING)
                member_each_certificate(&h->facts, examine_certificate, &dates);

        /* A job depends on the root client alone. */
        if (is_doctor || root_client_has_expired(&h->facts, 0))
                examine_clients(&dates);
}

void check_certificate_expires(Examiner *e, const ViewHost *h) {
        examine(e, h, /* invalid= */ false);
}

void check_certificate_invalid(Examiner *e, const ViewHost *h) {
        examine(e, h, /* invalid= */ true);
}
