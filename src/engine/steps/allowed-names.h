/* SPDX-License-Identifier: LGPL-2.1-or-later */
#pragma once

/* A member's allowed-cn lists the common names that it accepts of its peers. */

#include "basic/certificates.h"
#include "engine/work.h"

/* Adds the common name of a chain's first certificate to a list, if there is such a certificate. */
void allowed_names_add(char ***names, const Certificates *chain);

/* Fails if a member would refuse one of the names. With `restarts`, the advised command also restarts that member. */
int allowed_names_check(const Work *w, char *const *names, bool restarts, Error **reterr) _must_check_;
