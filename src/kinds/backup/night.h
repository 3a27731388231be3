/* SPDX-License-Identifier: LGPL-2.1-or-later */
#pragma once

/* The nightly backup: one host makes it, verifies it, copies it to others, and has all of them check and prune
 * their backups. */

#include "engine/work.h"

/* Waits while another host makes the nightly backup. Sets Work.needless if that host's backup will do. */
int night_begin(Work *w, Error **reterr) _must_check_;
void night_free(void *state);

/* These are skipped unless night_begin() was called. */
extern const Step step_night_prove, step_night_copy, step_night_check, step_night_prune;
