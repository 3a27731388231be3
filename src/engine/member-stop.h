/* SPDX-License-Identifier: LGPL-2.1-or-later */
#pragma once

/* The job's side of stopping a member. Its host blocks the start, and later starts the units that stopped with it. */

#include "systemd/stopped-member.h"
#include "steps/examine.h"

/* Names the units that systemd will stop together with a member, from the roster's facts. */
void member_announce_dependents(Work *w);

/* Warns of those that do not run again, by the newest facts. After a crash only their hosts' journals do. */
void member_check_dependents(Work *w);

/* An update of packages replaces etcd's program while the old one runs on, and no rollback undoes an upgrade of the
 * data. So this fails if the job may start a member with another minor version than it runs, or than another member
 * runs if it is stopped. It warns where the installed version is unknown. */
int member_refuse_upgrade(Work *w, Examined *x, Error **reterr) _must_check_;

/* Fails if the job may stop a member whose unit does not allow that. */
int member_refuse_unit(Work *w, Examined *x, Error **reterr) _must_check_;

/* For a member that has left the cluster: stops and disables its etcd, and moves its data aside. The job must have
 * locked the host. */
int member_retire(Work *w, Host *h, Error **reterr) _must_check_;
