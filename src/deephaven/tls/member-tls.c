/* SPDX-License-Identifier: LGPL-2.1-or-later */

#include "member-tls.h"

#include <fcntl.h>
#include <glob.h>
#include <sys/stat.h>

#include "basic/fs.h"
#include "basic/names.h"
#include "basic/untrusted-path.h"

#define NEIGHBOURS_MAX 64U
#define NEIGHBOUR_SIZE_MAX 65536U /* not the bundle of the whole system */

static void port_tls_done(PortTls *p) {
        certificates_done(&p->chain);
        certificates_done(&p->anchor);
        certificates_done(&p->trust);
}

void member_tls_done(MemberTls *t) {
        port_tls_done(&t->client);
        port_tls_done(&t->peer);
}

/* A file that cannot be read adds nothing. */
static void add_file(Certificates *list, const char *path, size_t max) {
        _cleanup_free_ char *text = NULL;
        size_t size;

        if (!path || untrusted_path_read(path, max, &text, &size, NULL) < 0)
                return;
        (void) (certificates_parse(text, list, NULL) < 0);
        explicit_bzero(text, size);
}

static bool is_own(const struct stat *st, uid_t owner) {
        return (st->st_uid == 0 || st->st_uid == owner) && !(st->st_mode & (S_IWGRP | S_IWOTH));
}

/* Adds the files of a directory that only root or the owner can have put there. */
static void add_directory(Certificates *list, const char *dir, uid_t owner) {
        _cleanup_strv_ char **names = NULL;
        _cleanup_close_ int fd = -EBADF;
        struct stat st;

        fd = open(dir, O_RDONLY | O_DIRECTORY | O_CLOEXEC);
        if (fd < 0 || fstat(fd, &st) < 0 || !is_own(&st, owner) || list_directory(fd, NEIGHBOURS_MAX, &names) < 0)
                return;

        STRV_FOREACH (name, names) {
                _cleanup_free_ char *path = format("%s/%s", dir, *name);

                if (fstatat(fd, *name, &st, AT_SYMLINK_NOFOLLOW) >= 0 && S_ISREG(st.st_mode) && is_own(&st, owner))
                        add_file(list, path, NEIGHBOUR_SIZE_MAX);
        }
}

static void add_neighbours(Certificates *list, const char *cert_file) {
        _cleanup_free_ char *dir = xstrdup(cert_file);
        struct stat st;

        if (!strrchr(dir, '/') || stat(cert_file, &st) < 0)
                return;

        *strrchr(dir, '/') = '\0';
        add_directory(list, dir, st.st_uid);
}

char *member_tls_search(uid_t etcd) {
        _cleanup_certificates_ Certificates list = {};
        glob_t found = {};

        (void) glob(DH_ETCD_LATEST "/{,*/,*/*/}", GLOB_BRACE, NULL, &found);
        STRV_FOREACH (dir, found.gl_pathv)
                add_directory(&list, *dir, etcd);
        globfree(&found);
        return certificates_format(&list);
}

static bool take_anchor(PortTls *port, const Certificates *candidates) {
        X509 *anchor = certificates_find_anchor(candidates, &port->chain);

        return anchor && X509_cmp(anchor, port->chain.items[0]) != 0 && certificates_add(&port->anchor, anchor) >= 0;
}

static void find_anchor(PortTls *port, const PortTls *other, const char *cert_file, const char *ca_file) {
        _cleanup_certificates_ Certificates candidates = {};

        if (port->chain.n == 0 || take_anchor(port, &port->trust) || take_anchor(port, &other->trust))
                return;
        add_file(&candidates, ca_file, PEM_SIZE_MAX);
        if (take_anchor(port, &candidates))
                return;

        /* A root outlives its intermediates, so it is preferred. */
        add_neighbours(&candidates, cert_file);
        for (size_t i = 0; i < candidates.n; i++)
                if (!certificates_contain(&port->chain, candidates.items[i]) &&
                    take_anchor(port, &(Certificates){ candidates.items + i, 1 }))
                        return;
        for (size_t i = port->chain.n - 1; i > 0; i--)
                if (take_anchor(port, &(Certificates){ port->chain.items + i, 1 }))
                        return;
}

static void describe_port(const PortTls *p, bool verifies, Pool **pool, PortFacts *ret) {
        ret->chain = pool_take(pool, certificates_format(&p->chain));
        ret->anchor = pool_take(pool, certificates_format(&p->anchor));
        if (verifies)
                ret->trust = pool_take(pool, certificates_format(&p->trust));
}

TlsFacts *member_tls_describe(const ConfigYaml *config, const char *ca_file, Pool **pool) {
        TlsFacts *facts = pool_calloc(pool, 1, sizeof(TlsFacts));
        _cleanup_(member_tls_done) MemberTls t = {};

        add_file(&t.client.chain, config->client.cert_file, PEM_SIZE_MAX);
        add_file(&t.client.trust, config->client.trusted_ca_file, PEM_SIZE_MAX);
        add_file(&t.peer.chain, config->peer.cert_file, PEM_SIZE_MAX);
        add_file(&t.peer.trust, config->peer.trusted_ca_file, PEM_SIZE_MAX);
        find_anchor(&t.client, &t.peer, config->client.cert_file, ca_file);
        find_anchor(&t.peer, &t.client, config->peer.cert_file, ca_file);
        describe_port(&t.client, config->client.trusted_ca_file, pool, &facts->client);
        describe_port(&t.peer, config->peer.trusted_ca_file, pool, &facts->peer);
        return facts;
}

static int parse_port(const PortFacts *port, PortTls *ret, Error **reterr) {
        int r;

        r = certificates_parse(port->chain, &ret->chain, reterr);
        if (r < 0)
                return r;
        r = certificates_parse(port->anchor, &ret->anchor, reterr);
        if (r < 0)
                return r;
        ret->verifies = port->trust;
        return certificates_parse(port->trust, &ret->trust, reterr);
}

int member_tls_parse(const TlsFacts *fact, MemberTls *ret, Error **reterr) {
        int r;

        if (!fact)
                return 0;

        r = parse_port(&fact->client, &ret->client, reterr);
        if (r < 0)
                return r;
        return parse_port(&fact->peer, &ret->peer, reterr);
}
