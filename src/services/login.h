/* SPDX-License-Identifier: LGPL-2.1-or-later */
#pragma once

/* Asks and tells monit on a node that has no dhetcd, through the installer's login. The commands are fixed, but
 * for the account, which must not be root, and the names of services. The answers are untrusted. */

#include "engine/work.h"

/* Replaces `facts` with the node's answer, which borrows `node` and `admin`. Fails if the node gives none. */
int login_ask(Work *w, const char *node, const char *admin, DeephavenFacts *facts, Error **reterr) _must_check_;

int login_start(Work *w, const char *node, const char *admin, const StartProcessesRequest *request,
                Error **reterr) _must_check_;

/* Fills in empty facts from the output of the command that login_ask() runs. */
int login_read_answer(const char *output, DeephavenFacts *facts) _must_check_;
