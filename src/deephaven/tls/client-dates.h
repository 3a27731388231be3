/* SPDX-License-Identifier: LGPL-2.1-or-later */
#pragma once

#include "protocol/host-facts.h"

/* Sets the fact "client_certificates" by the fact "tls": for each folder in `dir`, the dates of its certificate with
 * those of its CA, and the dates of the CA with which it verifies this host's member. Nothing else leaves a folder. */
int client_dates_find(const char *dir, HostFacts *facts) _must_check_;
