/* SPDX-License-Identifier: LGPL-2.1-or-later */
#pragma once

#include "protocol/host-facts.h"
#include "systemd/unit-state.h"

/* Describes config.yaml, and the certificates and data that it names. `unit` is dh-etcd.service. */
void config_add_facts(HostFacts *facts, const UnitState *unit);

/* Returns the dates of the certificates in up to two files; a path may be NULL. */
const CertificateFacts *describe_certificates(Pool **pool, const char *of_peers, const char *of_clients, size_t *ret_n);
