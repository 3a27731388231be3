/* SPDX-License-Identifier: LGPL-2.1-or-later */
#pragma once

#include "basic/error.h"

/* The main process of dhetcd-proof-ID.service; protocol/proof.h has its request and its result, both files in
 * `dir`. Fails only if the result cannot be written. */
int prove_run(const char *dir, int cancel_fd, Error **reterr) _must_check_;
