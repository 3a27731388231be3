/* SPDX-License-Identifier: LGPL-2.1-or-later */
#pragma once

#include "basic/certificates.h"
#include "protocol/host-facts.h"

/* Reads the file NAME or NAME.pem of a client directory, whichever has certificates. Returns its path, or NULL. */
char *client_certificates_read(const char *dir, const char *folder, const char *name, Certificates *ret);

/* Sets the fact "client_certificates" by the fact "tls": for each folder in `dir`, the dates of its certificate with
 * those of its CA, and the dates of the CA with which it verifies this host's member. Nothing else leaves a folder. */
int client_dates_find(const char *dir, HostFacts *facts) _must_check_;
