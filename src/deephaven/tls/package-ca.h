/* SPDX-License-Identifier: LGPL-2.1-or-later */
#pragma once

/* Finds the CA certificates in a configuration package, so that a host can get them without the package's secrets. */

#include "protocol/deephaven-facts.h"

/* Describes the first client's cacert that contains certificates and no key. Returns NULL if there is none, or if the
 * package cannot be read. The result is allocated in the pool. */
const PackageCa *package_ca_find(const char *package, Pool **pool);
