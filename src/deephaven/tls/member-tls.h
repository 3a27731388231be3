/* SPDX-License-Identifier: LGPL-2.1-or-later */
#pragma once

/* The certificates that a member has in its own files. This is the only source of trust besides root's files: a client
 * folder belongs to another account. */

#include "basic/certificates.h"
#include "basic/json-util.h"
#include "deephaven/yaml/config-yaml.h"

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

/* Returns the host fact "tls": { "client": PORT, "peer": PORT }, where PORT is { "chain", "anchor", "trust" }, all PEM;
 * "trust" is absent where config.yaml names no such file. An anchor is looked for in the trusted files, in `ca_file`
 * (CAFile=; may be NULL), beside the certificate, and in the chain. NULL on OOM. */
json_t *member_tls_describe(const ConfigYaml *config, const char *ca_file);

/* Reads that fact; NULL gives empty lists. */
int member_tls_parse(const json_t *fact, MemberTls *ret, char **reterr) _must_check_;
