/* SPDX-License-Identifier: LGPL-2.1-or-later */
#pragma once

/* Gathers the input of next_steps_find() that a job and the doctor have in common. The results lie in the pool. */

#include "cnf-compare.h"
#include "disk/installer-run.h"

/* `hosts` are those with which the file was compared. `new_nodes` are known not to be members, and may be NULL. */
int site_describe_cnf(const CnfStatus *status, const InspectedHosts *hosts, char *const *new_nodes, Pool **pool,
                      CnfDifference *ret) _must_check_;

/* Fills in `gone` from the history. */
int site_add_former_members(SiteFacts *site, Pool **pool) _must_check_;

/* Fills in `jar_command` and `scripts_outdated` for the directory `dir`. */
void site_add_scripts(SiteFacts *site, Pool **pool);

/* Describes an unfinished installation, and borrows from `run`. It also sets `dir`, unless that is known. */
int site_add_run(SiteFacts *site, const InstallerRun *run, Pool **pool) _must_check_;

/* Fills in what follows from the members and from the installer's cluster.cnf: `member_host` and `schedules`. */
int site_complete(SiteFacts *site, Pool **pool) _must_check_;
