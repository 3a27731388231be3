/* SPDX-License-Identifier: LGPL-2.1-or-later */
#pragma once

#include "site.h"

/* Ends a setup with the verdict of the plan for the new nodes, and the next command. Returns an exit code. */
int verdict_print(Site *site);
