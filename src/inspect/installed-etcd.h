/* SPDX-License-Identifier: LGPL-2.1-or-later */
#pragma once

/* Decides whether a surveyed etcd binary is the one that dh-etcd.service starts. */

#include "view.h"

/* Returns the host whose unit shows where etcd is on `h`. That is a member if `h` is a new node without a unit. */
const ViewHost *installed_etcd_source(const View *v, const ViewHost *h);

/* If the host has guessed its binary, and that does not have the running minor version, replaces the surveyed version
 * with an error. Returns whether it did. */
bool installed_etcd_reject_guess(const HostFacts *facts, const char *running, SurveyAnswer *survey);

/* Does the same for all members, and for the new nodes that were surveyed with a member's guess. */
void installed_etcd_check_guesses(View *v);
