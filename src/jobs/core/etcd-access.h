/* SPDX-License-Identifier: LGPL-2.1-or-later */
#pragma once

/* The job's etcd client: which certificates it trusts, and how it logs in. */

#include "roster.h"

/* Adds to the certificates that the worker trusts, DIR/trust.pem, durably. Adding some reconnects the client. */
int work_trust(Work *w, const char *pem, char **reterr) _must_check_;
char *work_trust_path(const Work *w);

/* Sets the CAs that the worker trusts: what this host's etcd trusts (of its facts), what lies beside the root client,
 * and what the configuration names. */
int work_seed_trust(Work *w, const HostFacts *facts, char **reterr) _must_check_;

/* (Re)makes the etcd client with the root client's user and password. */
int work_open_etcd(Work *w, char **reterr) _must_check_;
/* Lets the client log in at the members of the roster. It keeps its connections and its token. 0 or -ENOMEM. */
int work_set_voters(Work *w) _must_check_;

/* Reads the client URLs that this host's root client has, one at least. */
int root_client_endpoints(char ***ret, char **reterr) _must_check_;
