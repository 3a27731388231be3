/* SPDX-License-Identifier: LGPL-2.1-or-later */
#pragma once

#include "basic/error.h"

/* The main process of dhetcd-proof-ID.service. It reads a ProofRequest from standard input, and prints a ProofResult.
 * Fails only if one of these two cannot be done. */
int prove_run(int cancel_fd, Error **reterr) _must_check_;
