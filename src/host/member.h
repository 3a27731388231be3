/* SPDX-License-Identifier: LGPL-2.1-or-later */
#pragma once

/* The one way to stop and start this host's member, dh-etcd.service. Nobody else can start a member that a job has
 * stopped, and the units that systemd has stopped with it are started again with it. Every function may be repeated
 * after a crash. A failure of systemd's job is -EIO, with etcd's last lines in the text. */

#include "systemd/stopped-member.h"
#include "method.h"

/* Notes the units that depend on the member, and blocks its start. A running etcd keeps running. */
int member_block(const Call *c, BlockScope scope, Error **reterr) _must_check_;

/* Ends the job's other calls, blocks the member, and stops it. */
int member_stop(const Call *c, BlockScope scope, Error **reterr) _must_check_;

/* These lift the job's block, wait until etcd is ready, and start the noted units. */
int member_start(const Call *c, Error **reterr) _must_check_;
int member_restart(const Call *c, Error **reterr) _must_check_;

/* Asks systemd to start the unit. Neither lifts a block nor waits. */
int member_queue_start(const Call *c, Error **reterr) _must_check_;

/* Starts a member that no job has stopped, unless a job has locked this host. Does not wait, since etcd is ready only
 * with a quorum. */
int member_start_unlocked(const Call *c, Error **reterr) _must_check_;

/* Lifts the block, also that of an earlier job, and starts nothing. */
int member_unblock(const Call *c, Error **reterr) _must_check_;

/* For Undo, once data and files are back: starts the member if it ran before the job, and leaves it blocked only if it
 * was. Returns 1 if the job had blocked it. */
int member_undo(const Call *c, bool was_active, Error **reterr) _must_check_;

/* Sets whether a boot starts the member. */
int member_enable(const Call *c, bool enable, Error **reterr) _must_check_;
