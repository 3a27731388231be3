/* SPDX-License-Identifier: LGPL-2.1-or-later */

/* Drops the certificates that a renewal has superseded, if they verify no member now. A file that also verifies client
 * certificates stays as it is: hosts outside the job may have some of the old CA. */

#include "renew.h"

#include <openssl/x509v3.h>

#include "basic/error.h"
#include "basic/fs.h"
#include "host/clients/client-folder.h"
#include "host/edit-config.h"
#include "key-pair.h"

typedef struct Retirement {
        TrustEdit old, new; /* only their chains count */
        const Certificates *of_package;
        const Membership *members;
} Retirement;

static void retirement_done(Retirement *r) {
        trust_edit_done(&r->old);
        trust_edit_done(&r->new);
}

static bool verifies_any(X509 *certificate, const TrustEdit *e) {
        for (size_t i = 0; i < e->n_chains; i++)
                if (certificate_verifies(certificate, e->chains + i))
                        return true;
        return false;
}

static bool verifies_all(const char *text, const TrustEdit *e) {
        _cleanup_certificates_ Certificates trusted = {};

        if (certificates_parse(text, &trusted, NULL) < 0)
                return false;
        for (size_t i = 0; i < e->n_chains; i++)
                if (!certificates_find_anchor(&trusted, e->chains + i))
                        return false;
        return e->n_chains > 0;
}

static bool is_self_signed_for_member(X509 *certificate, const Membership *m) {
        if (X509_NAME_cmp(X509_get_subject_name(certificate), X509_get_issuer_name(certificate)) != 0)
                return false;

        for (size_t i = 0; i < m->n_nodes; i++)
                if (X509_check_ip_asc(certificate, m->nodes[i].address, 0) == 1)
                        return true;
        return false;
}

/* An addition generates certificates for the existing members too, which never use them. New nodes trust those
 * certificates and may have their keys. The package no longer has the ones from earlier additions. */
static bool is_superseded(const Retirement *retirement, X509 *certificate) {
        if (verifies_any(certificate, &retirement->new))
                return false;

        return verifies_any(certificate, &retirement->old) ||
               certificates_contain(retirement->of_package, certificate) ||
               is_self_signed_for_member(certificate, retirement->members);
}

/* Edits the text in place, and returns whether it has changed. A file that has missed the new certificates is left. */
static bool drop_retired(const Retirement *retirement, char *text) {
        const char *cursor = text, *start;
        bool changed = false;

        if (!verifies_all(text, &retirement->new))
                return false;

        for (;;) {
                _cleanup_(X509_freep) X509 *certificate = NULL;
                size_t mark = strlen(TRUST_MARK);
                char *from;

                if (certificate_next(text, &cursor, &start, &certificate, NULL) <= 0)
                        return changed;
                if (!is_superseded(retirement, certificate))
                        continue;

                from = text + (start - text);
                if ((size_t) (from - text) >= mark && memcmp(from - mark, TRUST_MARK, mark) == 0)
                        from -= mark;
                memmove(from, cursor, strlen(cursor) + 1);
                cursor = from;
                changed = true;
        }
}

static int retirement_of(const Membership *old, const Membership *new, TrustRole role, Retirement *ret) {
        int r;

        r = membership_trust_edit(old, role, &ret->old);
        if (r < 0)
                return r;

        return membership_trust_edit(new, role, &ret->new);
}

static int retire_for_clients(const Stage *s, const Retirement *retirement, Error **reterr) {
        _cleanup_(client_folders_done) ClientFolders folders = {};
        int r;

        r = client_folders_read(s, &folders, reterr);
        if (r < 0)
                return r;

        for (ClientFolder *f = folders.items; f < folders.items + folders.n; f++)
                for (ClientFile *cacert = f->cacerts; cacert < f->cacerts + f->n_cacerts; cacert++) {
                        if (!cacert->text || !cacert->copy || !drop_retired(retirement, cacert->text))
                                continue;

                        r = client_file_write(cacert, cacert->text, reterr);
                        if (r < 0)
                                return r;
                }
        return 0;
}

static int retire_for_peers(const Stage *s, const Retirement *retirement, Error **reterr) {
        _cleanup_free_ char *peers = NULL, *users = NULL;
        _cleanup_(config_yaml_freep) ConfigYaml *config = NULL;
        _cleanup_(free_secretp) char *text = NULL;
        int r;

        /* A host without a member has nothing to drop. */
        if (stage_read_config(s, &config, NULL) < 0 || !config->peer.trusted_ca_file ||
            stage_path(s, config->peer.trusted_ca_file, &peers, NULL) < 0)
                return 0;
        if (config->client.trusted_ca_file && stage_path(s, config->client.trusted_ca_file, &users, NULL) >= 0 &&
            streq(peers, users))
                return 0;

        r = read_pem_copy(peers, &text, reterr);
        if (r < 0 || !drop_retired(retirement, text))
                return r;

        r = replace_file_durable(peers, text, strlen(text));
        if (r < 0)
                return fail(reterr, r, "%s cannot be replaced: %s", peers, strerror(-r));
        return 0;
}

int renewal_retire(const Call *c, const Stage *s, Error **reterr) {
        _cleanup_certificates_ Certificates of_package = {};
        _cleanup_(membership_done) Membership old = {}, new = {};
        _cleanup_(retirement_done) Retirement servers = { .of_package = &of_package, .members = &new }, peers = servers;
        _cleanup_(renewal_done) Renewal renewal = {};
        int r;

        r = renewal_find(c, &renewal, reterr);
        if (r < 0)
                return r;

        r = membership_parse(&renewal.before, &old, reterr);
        if (r < 0)
                return r;

        r = membership_parse(c->request.renew.membership, &new, reterr);
        if (r < 0 || !new.certificates_known)
                return r;

        r = certificates_parse(renewal.superseded, &of_package, reterr);
        if (r < 0)
                return r;

        r = retirement_of(&old, &new, TRUST_SERVERS, &servers);
        if (r < 0)
                return r;

        r = retirement_of(&old, &new, TRUST_PEERS, &peers);
        if (r < 0)
                return r;

        r = retire_for_clients(s, &servers, reterr);
        if (r < 0)
                return r;

        return retire_for_peers(s, &peers, reterr);
}
