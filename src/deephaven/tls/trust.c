/* SPDX-License-Identifier: LGPL-2.1-or-later */

#include "trust.h"

#include <openssl/x509v3.h>

#include "basic/error.h"
#include "basic/string-util.h"

void trust_edit_done(TrustEdit *e) {
        for (size_t i = 0; i < e->n_chains; i++)
                certificates_done(e->chains + i);
        free(e->chains);
        certificates_done(&e->offers);
        certificates_done(&e->add);
}

int trust_edit_add_chain(TrustEdit *e, const Certificates *chain) {
        if (chain->n == 0)
                return 0;
        e->chains = xreallocarray(e->chains, e->n_chains + 1, sizeof(Certificates));
        e->chains[e->n_chains] = (Certificates){};
        return certificates_add_all(e->chains + e->n_chains++, chain);
}

static bool is_marked(const char *text, const char *block) {
        size_t n = strlen(TRUST_MARK);

        return (size_t) (block - text) >= n && memcmp(block - n, TRUST_MARK, n) == 0;
}

static bool is_needed(const TrustEdit *e, X509 *certificate) {
        for (size_t i = 0; i < e->n_chains; i++)
                if (certificate_verifies(certificate, e->chains + i))
                        return true;
        return certificates_contain(&e->add, certificate);
}

/* Edits the text in place, and lists the certificates that stay. */
static int drop_unneeded(const TrustEdit *e, char *text, Certificates *kept, TrustChanges *changes, Error **reterr) {
        for (const char *cursor = text, *start;;) {
                _cleanup_(X509_freep) X509 *certificate = NULL;
                char *mark;
                int r;

                r = certificate_next(text, &cursor, &start, &certificate, reterr);
                if (r <= 0)
                        return r;
                if (!e->drop || !is_marked(text, start) || is_needed(e, certificate)) {
                        r = certificates_add(kept, certificate);
                        if (r < 0)
                                return r;
                        continue;
                }
                mark = text + (start - text) - strlen(TRUST_MARK);
                memmove(mark, cursor, strlen(cursor) + 1);
                cursor = mark;
                changes->dropped++;
        }
}

static int append_marked(char **text, Certificates *present, X509 *certificate, TrustChanges *changes) {
        _cleanup_free_ char *pem = NULL;
        size_t size = strlen(*text);
        char *longer;

        if (certificates_contain(present, certificate))
                return 0;
        pem = certificates_format(&(Certificates){ &certificate, 1 });
        longer = format("%s%s" TRUST_MARK "%s", *text, size > 0 && (*text)[size - 1] != '\n' ? "\n" : "", pem);
        explicit_bzero(*text, size); /* a key may stand beside the certificates */
        free(*text);
        *text = longer;
        changes->added++;
        return certificates_add(present, certificate);
}

int trust_edit_apply(const TrustEdit *e, const char *text, char **ret, TrustChanges *ret_changes, Error **reterr) {
        _cleanup_certificates_ Certificates present = {};
        _cleanup_free_ char *edited = xstrdup(text);
        TrustChanges changes = {};
        int r;

        r = drop_unneeded(e, edited, &present, &changes, reterr);
        if (r < 0)
                return r;

        for (size_t i = 0; i < e->add.n && !e->drop_only; i++) {
                r = append_marked(&edited, &present, e->add.items[i], &changes);
                if (r < 0)
                        return r;
        }
        for (size_t i = 0; i < e->n_chains && !e->drop_only; i++) {
                const Certificates *chain = e->chains + i;

                if (certificates_find_anchor(&present, chain))
                        continue;
                r = append_marked(&edited, &present, certificates_find_anchor(&e->offers, chain) ?: chain->items[0],
                                  &changes);
                if (r < 0)
                        return r;
        }
        if (strlen(edited) > PEM_SIZE_MAX)
                return fail(reterr, -EFBIG, "it would grow beyond %u bytes", PEM_SIZE_MAX);

        *ret = TAKE_PTR(edited);
        *ret_changes = changes;
        return 0;
}

int trust_parse_unmarked(const char *text, Certificates *list, Error **reterr) {
        for (const char *cursor = text, *start;;) {
                _cleanup_(X509_freep) X509 *certificate = NULL;
                int r;

                r = certificate_next(text, &cursor, &start, &certificate, reterr);
                if (r <= 0)
                        return r;
                if (is_marked(text, start))
                        continue;
                r = certificates_add(list, certificate);
                if (r < 0)
                        return r;
        }
}

bool trust_is_bundle(const char *text) {
        _cleanup_certificates_ Certificates list = {};

        if (strstr(text, "PRIVATE KEY") || trust_parse_unmarked(text, &list, NULL) < 0)
                return false;
        for (size_t i = 0; i < list.n; i++)
                if (!certificate_is_authority(list.items[i]))
                        return false;
        return list.n > 0;
}

bool chain_has_authority(const Certificates *chain, const char *authority) {
        char name[HOST_MAX], *colon;
        size_t n;

        authority += strspn(authority, " \t\r\n");
        n = strcspn(authority, " \t\r\n");
        if (n == 0) /* clients then expect the host of the endpoint */
                return true;
        if (chain->n == 0 || n >= sizeof(name))
                return false;
        *(char *) mempcpy(name, authority, n) = '\0';

        colon = strchr(name, ':');
        if (colon && colon == strrchr(name, ':')) /* HOST:PORT */
                *colon = '\0';
        return certificate_names_server(chain->items[0], name);
}
