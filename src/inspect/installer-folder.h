/* SPDX-License-Identifier: LGPL-2.1-or-later */
#pragma once

/* Whether the next run of the vendor's installer on this host can succeed, as far as its folder tells. */

#include "gather.h"

/* Sets View.installer. `members` is NULL where they are unknown. */
int inspect_installer_folder(const InspectedHosts *hosts, char *const *members, View *v) _must_check_;
