/* SPDX-License-Identifier: LGPL-2.1-or-later */
#pragma once

#include "host/method.h"

/* Restores the owners that OwnDataDirectory changed in the call's step. Returns 1 if there were any. */
int owners_restore(const Call *c, char **reterr) _must_check_;
