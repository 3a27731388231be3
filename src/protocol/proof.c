/* SPDX-License-Identifier: LGPL-2.1-or-later */

#include "proof.h"

DEFINE_RECORD(ClientLogin, client_login,
        FIELD(user, .required = true),
        FIELD(password, .required = true),
        FIELD(reads, .empty = EMPTY_OMIT));

DEFINE_RECORD(Mending, mending,
        FIELD(enables_auth),
        FIELD(shrinks),
        FIELD(path));

DEFINE_RECORD(ProofRequest, proof_request,
        FIELD_RECORD(mending, mending),
        FIELD(name, .required = true),
        FIELD(sha256),
        FIELD(file, .required = true),
        FIELD(etcd, .required = true),
        FIELD(scratch, .required = true),
        FIELD_LIST(logins, client_login));

DEFINE_RECORD(ProofResult, proof_result,
        FIELD(auth_off),
        FIELD(mended_sha256),
        FIELD(error, .empty = EMPTY_OMIT),
        FIELD(why),
        FIELD(sha256),
        FIELD(logins),
        FIELD(revision, .empty = EMPTY_OMIT),
        FIELD(keys),
        FIELD(alarms));

ClientLogin client_login_of(const json_t *folders, const char *folder) {
        _cleanup_(pool_freep) Pool *pool = NULL;
        ClientLogin login;

        if (record_read(client_login_type(), json_object_get(folders, folder), &pool, &login, NULL) < 0)
                return (ClientLogin){};
        return login;
}
