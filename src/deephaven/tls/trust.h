/* SPDX-License-Identifier: LGPL-2.1-or-later */
#pragma once

/* Edits of a file of trusted certificates: a client's cacert, or a trusted-ca-file of config.yaml.
 *
 * Each certificate that dhetcd adds has the line TRUST_MARK before it, and only such a one is ever dropped. The mark is
 * in the file, so it travels with the package, and a rollback restores it with the certificate. */

#include "basic/certificates.h"

#define TRUST_MARK "# Added by dhetcd, which removes it when no etcd member needs it.\n"

/* Whom a file is to verify. One file may have several of these roles. */
typedef enum TrustRole {
        TRUST_SERVERS = 1 << 0, /* the members' client port: a client's cacert */
        TRUST_PEERS = 1 << 1,   /* the members as peers: trusted-ca-file of peer-transport-security */
        TRUST_USERS = 1 << 2,   /* client certificates: trusted-ca-file of client-transport-security */
} TrustRole;

typedef struct TrustEdit {
        Certificates *chains; /* what the file is to verify */
        size_t n_chains;
        Certificates offers; /* for a chain that the file does not verify; if none fits, the leaf itself is added */
        Certificates add;    /* added in any case */
        bool drop;           /* the chains are all that there are: drop what dhetcd added and none of them needs */
        bool drop_only;      /* add nothing */
} TrustEdit;

void trust_edit_done(TrustEdit *e);
/* Adds a copy of a chain, unless it is empty. */
int trust_edit_add_chain(TrustEdit *e, const Certificates *chain) _must_check_;

typedef struct TrustChanges {
        unsigned added, dropped;
} TrustChanges;

/* Returns the edited text in *ret; every other byte stays. */
int trust_edit_apply(const TrustEdit *e, const char *text, char **ret, TrustChanges *ret_changes,
                     Error **reterr) _must_check_;

/* Adds to the list the certificates of a text that have no mark. */
int trust_parse_unmarked(const char *text, Certificates *list, Error **reterr) _must_check_;

/* Returns whether the text is a bundle of CAs: it has a certificate, all of them are CAs, and it has no key. */
bool trust_is_bundle(const char *text);

/* Returns whether the leaf of a chain is valid for the content of a client's file "authority". */
bool chain_has_authority(const Certificates *chain, const char *authority);
