/* SPDX-License-Identifier: LGPL-2.1-or-later */
#pragma once

/* This host's files as the undo of the call's job would leave them. */

#include "method.h"
#include "protocol/host-facts.h"

/* Gives the fact `tls` the later content of the trusted-ca-files. */
int after_undo_facts(const Call *c, HostFacts *facts, Error **reterr) _must_check_;

/* Returns SurveyFolders.future. Caller frees. */
int after_undo_clients(const Call *c, json_t **ret, Error **reterr) _must_check_;
