/* SPDX-License-Identifier: LGPL-2.1-or-later */
#pragma once

/* Where each host's sshd listens, and whether it will take dhetcd's keys. */

#include "site.h"

/* Asks the sshd of each host, and puts the addresses and ports into the site's settings. It changes no host. Prints
 * failures, and returns an exit code. */
int ways_find(Site *site);

unsigned way_port(const Site *site, const SiteHost *h);
