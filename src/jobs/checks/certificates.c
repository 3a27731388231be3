/* SPDX-License-Identifier: LGPL-2.1-or-later */

/* The dates of the certificates that a member's config.yaml names. */

#include <time.h>

#include "subjects.h"

#define NOTICE_USEC (USEC_PER_SEC * 3600 * 24 * 30)

/* config_generator.sh makes all certificates anew. */
static void advise_renewal(const View *v, const HostFacts *facts, Finding *f) {
        _cleanup_strv_ char **addresses = NULL;
        _cleanup_free_ char *list = NULL;

        FOREACH_VIEW_MEMBER (m, v)
                if (member_address(m) && strv_append(&addresses, m->address) < 0)
                        return;

        list = strv_join(addresses, " ");
        finding_command(f, NULL, "%s --self-signed --servers %s --cluster-id %s --root-user-dhadmin # page, step 3",
                        DH_CONFIG_GENERATOR, list && *list ? list : "ADDRESS...", shell_word(facts->cluster_id, "ID"));
}

static void report(Examiner *e, const ViewHost *h, const json_t *certificate, const char *what, json_int_t usec) {
        const char *file = json_get_string(certificate, "file") ?: "";
        time_t seconds = (time_t) (usec / (json_int_t) USEC_PER_SEC);
        char date[32] = "?";
        struct tm tm;
        Finding *f;

        if (gmtime_r(&seconds, &tm))
                (void) strftime(date, sizeof(date), "%F %R UTC", &tm);

        f = finding_add(e, h->address, file, "%s %s %s", file, what, date);
        advise_renewal(e->view, &h->facts, f);
        finding_message(f, "%s: the certificate %s %s %s. See: dhetcd doctor", h->address, file, what, date);
}

/* A certificate is judged by its host's clock, as etcd there judges it. */
static void examine(Examiner *e, const ViewHost *h, const json_t *certificates, bool invalid) {
        json_int_t now = h->facts.time_usec ?: (json_int_t) e->view->now;
        json_t *certificate;
        size_t i;

        if (e->moment != MOMENT_DOCTOR && h->role != ROLE_MEMBER && h->role != ROLE_LEAVING)
                return;

        json_array_foreach (certificates, i, certificate) {
                json_int_t from = json_get_integer(certificate, "not_before_usec", 0),
                           until = json_get_integer(certificate, "not_after_usec", INT64_MAX);
                bool valid = from <= now && until > now;

                if (invalid && from > now)
                        report(e, h, certificate, "is not valid before", from);
                else if (invalid && !valid)
                        report(e, h, certificate, "expired on", until);
                else if (!invalid && valid && (uint64_t) until - (uint64_t) now < NOTICE_USEC)
                        report(e, h, certificate, "expires on", until);
        }
}

void check_certificate_expires(Examiner *e, const ViewHost *h) {
        examine(e, h, h->facts.certificates, /* invalid= */ false);
        examine(e, h, h->facts.authority_files, /* invalid= */ false);
}

void check_certificate_invalid(Examiner *e, const ViewHost *h) {
        examine(e, h, h->facts.certificates, /* invalid= */ true);
        examine(e, h, h->facts.authority_files, /* invalid= */ true);
}
