/* SPDX-License-Identifier: LGPL-2.1-or-later */
#pragma once

#include "work.h"

/* If a member leaves the cluster: warns unless a member that stays can log in to the others. */
void last_login_warn(Work *w);
