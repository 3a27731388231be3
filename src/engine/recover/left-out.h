/* SPDX-License-Identifier: LGPL-2.1-or-later */
#pragma once

/* Members that a rescue or a restore has left out still have the old cluster's data. Together they could form a second
 * cluster, so the history names them, and they stop when they return. In the roster they have left, and are lost. */

#include "engine/work.h"

/* Pointers to other hosts are not valid afterwards. `peer_url` may be NULL, and `member_id` 0. */
void left_out_add(Work *w, const char *address, const char *peer_url, uint64_t member_id);

/* Logs what becomes of each. */
void left_out_report(Work *w);

/* A plan names each member that gets an order, and says what happens on its return. */
#define ORDER_TO_STOP "dhetcd will stop its etcd and move its data aside"
void left_out_announce(Work *w);
void left_out_announce_member(Work *w, const char *address, const MemberIdentity *identity, const char *order);
