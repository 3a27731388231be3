/* SPDX-License-Identifier: LGPL-2.1-or-later */
#pragma once

/* The input and the output of dhetcd-proof-ID.service, which restores a backup into a throwaway etcd. */

#include "basic/record.h"

/* The content of a client folder's files user and password. */
typedef struct ClientLogin {
        const char *user, *password;
        bool reads; /* in a request: the data is read with the first such login that works */
} ClientLogin;
DECLARE_RECORD_PART(ClientLogin, client_login);

/* Looks a folder up in { FOLDER: ClientLogin }. The result borrows from it, and is empty unless it has both parts. */
ClientLogin client_login_of(const json_t *folders, const char *folder);

/* For a restore: the throwaway etcd makes the data fit to serve, so that no member ever has it otherwise. Alarms are
 * always cleared. */
typedef struct Mending {
        bool enables_auth, shrinks;
        const char *path; /* where the data is saved if it has changed; NULL: nowhere */
} Mending;
DECLARE_RECORD_PART(Mending, mending);

typedef struct ProofRequest {
        Pool *pool;
        const char *name, *sha256; /* of the backup; the digest may be NULL */
        const char *file;          /* etcd's data, which only root can change */
        const char *etcd;          /* the program */
        const char *scratch;       /* a directory */
        ClientLogin *logins;
        size_t n_logins;
        const Mending *mending;
} ProofRequest;
DECLARE_RECORD(ProofRequest, proof_request);

typedef struct ProofResult {
        Pool *pool;
        int error; /* 0, or a negative errno */
        const char *why;
        const char *sha256;
        const json_t *logins; /* for each of the request's, whether it works */
        int64_t revision;     /* 0: no login could read the data */
        int64_t keys;
        const char *alarms;
        bool auth_off;             /* in the backup */
        const char *mended_sha256; /* NULL: nothing was saved */
} ProofResult;
DECLARE_RECORD(ProofResult, proof_result);
