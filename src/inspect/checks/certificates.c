/* SPDX-License-Identifier: LGPL-2.1-or-later */

/* The dates of the certificates that a member's config.yaml names. */

#include <time.h>

#include "deephaven/authorities.h"
#include "subjects.h"

#define NOTICE_USEC (USEC_PER_SEC * 3600 * 24 * 60)

static void report(Examiner *e, const ViewHost *h, const char *name, const char *what, json_int_t usec,
                   const char *command) {
        time_t seconds = (time_t) (usec / (json_int_t) USEC_PER_SEC);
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
static void examine_dates(Examiner *e, const ViewHost *h, const char *name, json_int_t from, json_int_t until,
                          bool invalid) {
        json_int_t now = h->facts.time_usec ?: (json_int_t) e->view->now;
        bool valid = from <= now && until > now;

        if (invalid && from > now)
                report(e, h, name, "is not valid before", from,
                       "timedatectl # on each host: one of the clocks is wrong");
        else if (invalid && !valid)
                report(e, h, name, "expired on", until, "dhetcd renew");
        else if (!invalid && valid && (uint64_t) until - (uint64_t) now < NOTICE_USEC)
                report(e, h, name, "expires on", until, "dhetcd renew");
}

static void examine_files(Examiner *e, const ViewHost *h, const json_t *certificates, bool invalid) {
        json_t *certificate;
        size_t i;

        json_array_foreach (certificates, i, certificate)
                examine_dates(e, h, json_get_string(certificate, "file") ?: "",
                              json_get_integer(certificate, "not_before_usec", 0),
                              json_get_integer(certificate, "not_after_usec", INT64_MAX), invalid);
}

static const char *port_fact(const ViewHost *h, const char *port, const char *part) {
        return json_get_string(json_object_get(h->facts.tls, port), part);
}

static bool trusts_several(const ViewHost *h, const char *port) {
        const char *first = strstr(port_fact(h, port, "trust") ?: "", "-----BEGIN");

        return first && strstr(first + 1, "-----BEGIN");
}

static void examine_anchor(Examiner *e, const ViewHost *h, const char *port, const char *name, bool invalid) {
        uint64_t from, until;

        if (certificate_validity(port_fact(h, port, "anchor"), &from, &until, NULL) >= 0)
                examine_dates(e, h, name, (json_int_t) from, (json_int_t) until, invalid);
}

/* A file with several CAs may keep an old one for the sake of clients. Then those count that verify this member. */
static void examine(Examiner *e, const ViewHost *h, bool invalid) {
        bool several = trusts_several(h, "peer") || trusts_several(h, "client");

        if (e->moment != MOMENT_DOCTOR && h->role != ROLE_MEMBER && h->role != ROLE_LEAVING)
                return;

        examine_files(e, h, h->facts.certificates, invalid);
        if (several)
                examine_anchor(e, h, "peer", "CA of its peer port", invalid);
        else
                examine_files(e, h, h->facts.authority_files, invalid);
        if (!streq(port_fact(h, "client", "anchor"), port_fact(h, "peer", "anchor")) &&
            (several || !streq(port_fact(h, "client", "anchor"), port_fact(h, "client", "trust"))))
                examine_anchor(e, h, "client", "CA of its client port", invalid);
}

void check_certificate_expires(Examiner *e, const ViewHost *h) {
        examine(e, h, /* invalid= */ false);
}

void check_certificate_invalid(Examiner *e, const ViewHost *h) {
        examine(e, h, /* invalid= */ true);
}
