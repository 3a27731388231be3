/* SPDX-License-Identifier: LGPL-2.1-or-later */
#pragma once

/* The certificates that a member has in its own files. This is the only source of trust besides root's files: a client
 * folder belongs to another account. */

#include <sys/types.h>

#include "basic/certificates.h"
#include "deephaven/yaml/config-yaml.h"
#include "protocol/host-facts.h"

typedef struct PortTls {
        Certificates chain;  /* cert-file; empty with auto-tls, or if it cannot be read */
        Certificates anchor; /* at most one: a CA that verifies the chain */
        Certificates trust;  /* trusted-ca-file */
        bool verifies;       /* config.yaml names a trusted-ca-file */
} PortTls;

typedef struct MemberTls {
        PortTls client, peer;
} MemberTls;

void member_tls_done(MemberTls *t);

/* Returns the host fact "tls", allocated in the pool. An anchor is looked for in the trusted files, in
 * `ca_file` (CAFile=; may be NULL), beside the certificate, and in the chain. */
TlsFacts *member_tls_describe(const ConfigYaml *config, const char *ca_file, Pool **pool);

/* For a config.yaml that cannot be read: returns as PEM the certificates below its directory that only root or etcd's
 * account can have written. Caller frees. */
char *member_tls_search(uid_t etcd);

/* Reads that fact; NULL gives empty lists. */
int member_tls_parse(const TlsFacts *fact, MemberTls *ret, Error **reterr) _must_check_;
