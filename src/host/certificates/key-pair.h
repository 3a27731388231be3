/* SPDX-License-Identifier: LGPL-2.1-or-later */
#pragma once

/* A certificate and its key, in two files that have to change together. */

#include "host/stage.h"

typedef struct KeyPair {
        const char *cert, *key;         /* paths without links */
        const char *old;                /* the present certificate */
        const char *new_cert, *new_key; /* PEM */
        bool trusted;                   /* the certificate's file is a trusted-ca-file too, and so keeps what it has */
} KeyPair;
DECLARE_RECORD_PART(KeyPair, key_pair);

/* Begins a pair from two files in the copies, as stage_path() finds them. Fails unless the key is the certificate's. */
int key_pair_open(const Stage *s, const char *cert_copy, const char *key_copy, Pool **pool, KeyPair *ret,
                  Error **reterr) _must_check_;

/* Sets the new certificate and key, which must belong together. */
int key_pair_set_new(KeyPair *pair, const char *cert, const char *key, Pool **pool, Error **reterr) _must_check_;

/* Replaces the files of an array of pairs, so that each certificate has its key at every instant, also of an undo.
 * Resumes if repeated after a crash. */
int key_pairs_swap(const Call *c, const KeyPair *pairs, size_t n_pairs, Error **reterr) _must_check_;

/* Reads a text file of the copies. A key must be freed with free_secret(). */
int read_pem_copy(const char *copy, char **ret, Error **reterr) _must_check_;
