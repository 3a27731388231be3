/* SPDX-License-Identifier: LGPL-2.1-or-later */
#pragma once

/* Ways to fill in the roster from etcd's member list. Hosts are added in the order in which all jobs lock them. */

#include "examine.h"

/* Adds every member. Refuses a cluster with a learner, or with a member that has never started. */
int choose_all_members(Work *w, Examined *x, Error **reterr) _must_check_;

/* Adds this host if it is no node, and lets the etcd client log in at the members. */
int choose_this_host(Work *w, const HostFacts *own, Error **reterr) _must_check_;

/* ---- for a change of members, which needs the node numbers in their names ---- */

/* Returns 3 for "etcd-3", and 0 for a name without a number. */
unsigned node_number_of(const char *name);

/* Fails unless the member votes, and has a node number and one peer URL with an address. */
int check_member_entry(const Work *w, const EtcdMember *m, char ret_address[static ADDRESS_MAX],
                       Error **reterr) _must_check_;

/* Checks the entry, and adds the member. */
int choose_member(Work *w, const EtcdMember *m, Error **reterr) _must_check_;

/* Returns whether the entry is the member that the job removes. */
bool is_old_member(const Work *w, const EtcdMember *m);

/* Adds that member, whether or not it votes. */
void choose_old_member(Work *w, const EtcdMember *m);
