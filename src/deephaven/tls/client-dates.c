/* SPDX-License-Identifier: LGPL-2.1-or-later */

#include "client-dates.h"

#include <fcntl.h>

#include "basic/fs.h"
#include "basic/string-util.h"
#include "basic/untrusted-path.h"
#include "deephaven/authorities.h"
#include "member-tls.h"

#define ENTRIES_MAX 4096U
#define FILES_MAX 128U

char *client_certificates_read(const char *dir, const char *folder, const char *name, Certificates *ret) {
        static const char *const suffixes[] = { "", ".pem" };

        for (size_t i = 0; i < ELEMENTSOF(suffixes); i++) {
                _cleanup_free_ char *path = format("%s/%s/%s%s", dir, folder, name, suffixes[i]), *text = NULL;

                if (untrusted_path_read(path, PEM_SIZE_MAX, &text, NULL, NULL) >= 0 &&
                    certificates_parse(text, ret, NULL) >= 0 && ret->n > 0)
                        return TAKE_PTR(path);
        }

        return NULL;
}

static void add_dates(HostFacts *facts, char *path, const Certificates *chain) {
        uint64_t from, until;

        if (facts->n_client_certificates == FILES_MAX || chain_validity(chain, &from, &until) < 0)
                return;

        text_make_printable(path);
        facts->client_certificates[facts->n_client_certificates++] =
                (CertificateFacts){ pool_strdup(&facts->pool, path), (int64_t) from, (int64_t) until };
}

/* A file may have a CA twice, with an old and a new date. */
static X509 *find_longest_anchor(const Certificates *anchors, const Certificates *chain) {
        X509 *best = NULL;

        for (size_t i = 0; chain->n > 0 && i < anchors->n; i++) {
                X509 *anchor = anchors->items[i];

                if ((!best || ASN1_TIME_compare(X509_get0_notAfter(anchor), X509_get0_notAfter(best)) > 0) &&
                    certificate_verifies(anchor, chain))
                        best = anchor;
        }

        return best;
}

static int add_folder(const char *dir, const char *folder, const PortTls *port, HostFacts *facts) {
        _cleanup_certificates_ Certificates chain = {}, trust = {};
        _cleanup_free_ char *cert = NULL, *cacert = NULL;
        X509 *anchor;

        /* A member that verifies no client never looks at their certificates. */
        if (port->verifies || !facts->tls)
                cert = client_certificates_read(dir, folder, "cert", &chain);
        if (cert) {
                anchor = find_longest_anchor(&port->trust, &chain);
                if (anchor && certificates_add(&chain, anchor) < 0)
                        return -E2BIG;
                add_dates(facts, cert, &chain);
        }

        /* The member's own files are reported anyway. */
        cacert = client_certificates_read(dir, folder, "cacert", &trust);
        anchor = cacert ? find_longest_anchor(&trust, &port->chain) : NULL;
        if (anchor && !certificates_contain(&port->anchor, anchor) && !certificates_contain(&port->chain, anchor))
                add_dates(facts, cacert, &(Certificates){ &anchor, 1 });
        return 0;
}

int client_dates_find(const char *dir, HostFacts *facts) {
        _cleanup_close_ int fd = open(dir, O_RDONLY | O_DIRECTORY | O_CLOEXEC);
        _cleanup_(member_tls_done) MemberTls tls = {};
        _cleanup_strv_ char **folders = NULL;
        int r;

        if (fd < 0)
                return errno == ENOENT ? 0 : -errno;

        facts->client_certificates = pool_calloc(&facts->pool, FILES_MAX, sizeof(CertificateFacts));

        r = member_tls_parse(facts->tls, &tls, NULL);
        if (r < 0)
                return r;

        r = list_directory(fd, ENTRIES_MAX, &folders);
        if (r < 0)
                return r;

        for (size_t i = 0; folders && folders[i] && i < FILES_MAX / 2; i++) {
                r = add_folder(dir, folders[i], &tls.client, facts);
                if (r < 0)
                        return r;
        }

        return 0;
}
