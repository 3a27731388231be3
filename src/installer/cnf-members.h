/* SPDX-License-Identifier: LGPL-2.1-or-later */
#pragma once

/* The installer's check of etcd passes only if the etcd nodes of its cluster.cnf are the members. It stops Deephaven
 * before that check, so jobs compare the two in advance. */

#include "deephaven/installer.h"
#include "site/cnf-status.h"

/* For an addition. Fails if the file will not list the members that the job leaves. */
int cnf_check_after_addition(Work *w, const Installer *i, Error **reterr) _must_check_;

/* For "dhetcd install". Fails only if the file certainly does not list the current members, and warns if that is
 * uncertain. With --expect=success it never fails for this reason. */
int cnf_check_before_run(Work *w, const Installer *i, Error **reterr) _must_check_;

/* Fails with a certain difference as the cause, and with the commands that correct it as hints. */
int cnf_explain_difference(Work *w, const Installer *i, char *const *members, const CnfDifference *s,
                           Error **reterr) _must_check_;
