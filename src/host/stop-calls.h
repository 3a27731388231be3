/* SPDX-License-Identifier: LGPL-2.1-or-later */
#pragma once

#include "method.h"

/* Stops the job's other calls on this host, which would go on changing what is being rolled back. */
int stop_calls(const Call *c, Error **reterr) _must_check_;
