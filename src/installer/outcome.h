/* SPDX-License-Identifier: LGPL-2.1-or-later */
#pragma once

/* Judges a run of master_install.sh by its exit status, and by the state that it has left. */

#include "members.h"
#include "site/program.h"
#include "engine/history/verdicts.h"
#include "site/program-end.h"

#define INSTALLER_EXPECTED "etcd_configure.sh.setup_check"

/* `failure` says how the script has ended, unless that was with status 0. With `expects`, it may stop at the check of
 * etcd, as the vendor's page says. Returns 1 if the installation is complete, and 0 if it has got that far. */
int installer_judge(Work *w, const Installer *i, const Error *failure, bool expects, Error **reterr) _must_check_;

/* Fails for a first run that has copied Deephaven to the new nodes, but has not reached the check of etcd. */
int installer_fail_unexpectedly(const Work *w, const ProgramEnd *end, Fact prepared, Error **reterr) _must_check_;

/* Returns whether the job's new nodes have what a first run provides: Deephaven, etcd and the etcd user.
 * `before` has the facts of the members, and the connections to the nodes. */
Fact installer_has_prepared_nodes(const Work *w, const MembersBefore *before);
