/* SPDX-License-Identifier: LGPL-2.1-or-later */
#pragma once

/* Whether jobs may run Deephaven scripts that a user other than root can change. The operator decides that once, for
 * all hosts of the setup. Both functions need the hosts' answers to SETUP_IDENTIFY. */

#include "site.h"

/* Asks the operator, if the decision is needed and there is a terminal. It asks at most once. */
void script_owner_ask(Site *site);

/* Returns a host with such scripts, unless every host accepts them or this setup makes it do so; else NULL. */
const SiteHost *script_owner_find_untrusted(Site *site);
