/* SPDX-License-Identifier: LGPL-2.1-or-later */
#pragma once

/* The job's etcd client: which certificates it trusts, and how it logs in.
 *
 * It trusts CAFile= and what members have in their own files, never a client folder. When a server shows a certificate
 * that is not known yet, its host is asked for the member's own, which is trusted from then on. */

#include "basic/certificates.h"
#include "roster.h"

typedef struct EtcdAccess {
        char *cluster_id; /* the vendor's, of this host's member; NULL: it has none */
        json_t *asked;    /* { HOST: { "until": CLOCK_BOOTTIME, "silent": b, "error": {…} } }: who was asked */
        bool is_doctor;   /* a missing root client becomes a finding, so its error needs no advice */
} EtcdAccess;

void etcd_access_done(EtcdAccess *access);

/* Adds to the certificates that the worker trusts, DIR/trust.pem, durably. Returns 1 if any was new, and then
 * reconnects the client. */
int work_trust(Work *w, const Certificates *certificates, Error **reterr) _must_check_;
char *work_trust_path(const Work *w);

/* Trusts CAFile=, and the member of this host, whose facts these are. */
int work_seed_trust(Work *w, const HostFacts *facts, Error **reterr) _must_check_;

/* Returns whether the endpoint has shown an unknown certificate, and its host did not answer when it was last asked. */
bool work_lacks_certificate(const Work *w, const char *endpoint);

/* (Re)makes the etcd client with the root client's user and password. */
int work_open_etcd(Work *w, Error **reterr) _must_check_;
/* Lets the client log in at the members of the roster. It keeps its connections and its token. */
void work_set_voters(Work *w);
/* Accepts whichever member answers at a member's URL: restored members have new IDs. */
void work_unpin_members(Work *w);
