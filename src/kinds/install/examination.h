/* SPDX-License-Identifier: LGPL-2.1-or-later */
#pragma once

/* All that can be known of the installer without running it. install.h has the functions for other kinds. */

#include "deephaven/installer.h"
#include "engine/work.h"

/* Finds the job's nodes that are not etcd nodes of cluster.cnf yet. Fails if "dhetcd cnf add" would refuse them. */
int missing_in_cnf(Work *w, const Installer *i, char ***ret, Error **reterr) _must_check_;

/* Notes which of Deephaven's processes run before the installer: on the hosts of the roster, or else on this host and
 * on the etcd nodes of cluster.cnf. */
int install_note_processes(Work *w, Error **reterr) _must_check_;
