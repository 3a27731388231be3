/* SPDX-License-Identifier: LGPL-2.1-or-later */
#pragma once

/* Gathers the input of next_steps_find() that a job and the doctor have in common. The results lie in the pool. */

#include "cnf-match.h"
#include "disk/installer-run.h"

/* For the doctor: matches the cluster.cnf in `dir`, or the installed one for NULL. An unreadable file stays unknown. */
int site_match_cnf(const View *v, const SiteFacts *site, const char *dir, Pool **pool, CnfDifference *ret) _must_check_;

/* Fills in `former` and `gone` from the history. */
int site_add_former_members(SiteFacts *site, Pool **pool) _must_check_;

/* Fills in `jar_command` and `scripts_outdated` for the directory `dir`. */
void site_add_scripts(SiteFacts *site, Pool **pool);

/* Describes an unfinished installation, and borrows from `run`. It also sets `dir`, unless that is known. */
int site_add_run(SiteFacts *site, const InstallerRun *run, Pool **pool) _must_check_;

/* Fills in what follows from the members and from the installer's cluster.cnf: `member_host` and `schedules`. */
int site_complete(SiteFacts *site, Pool **pool) _must_check_;
