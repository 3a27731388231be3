/* SPDX-License-Identifier: LGPL-2.1-or-later */
#pragma once

#include "basic/string-util.h"

/* Returns all addresses of this host that other hosts could use; the caller frees them. */
char **host_addresses(void);

/* This host as the others call it: its peer address, else its first address, else its name. Never NULL. */
const char *host_own_address(char ret[static 256]);
