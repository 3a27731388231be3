/* SPDX-License-Identifier: LGPL-2.1-or-later */
#pragma once

/* Which settings of config.yaml the new nodes take over. Both functions need the members' facts. */

#include "engine/work.h"

/* The member whose settings most members have; of several, this host or the first. NULL if no member has any. */
Host *settings_source(const Work *w);

/* For the preflight: lists the settings that the new nodes get. Fails if they cannot be taken over. */
int settings_announce(Work *w, Error **reterr) _must_check_;
