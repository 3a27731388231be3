/* SPDX-License-Identifier: LGPL-2.1-or-later */
#pragma once

#include "engine/gather.h"
#include "engine/work.h"

/* Runs the preflight without saving the plan. Fills in the roster, which must be empty. */
int preflight_probe(Work *w, char **reterr) _must_check_;

/* Fills in the roster and gathers the whole view, with the speed of the links, but leaves the checks to the caller. */
int preflight_gather_all(Work *w, View *v, char **reterr) _must_check_;

/* As view_gather_survey(), and once more if a listener on a new node was not there in time. */
int preflight_survey(Work *w, SurveyFlags flags, View *v) _must_check_;

/* ---- preflight-wait.c ----
 * Another job may be about to change the cluster and invalidate the plan. These wait for it, and return -EBUSY if
 * waiting is disabled or times out. */

/* Waits for the job that has locked this host, then opens the etcd client. *ret_own are this host's facts. */
int preflight_open(Work *w, HostFacts *ret_own, char **reterr) _must_check_;
/* If the view's list has a learner, waits for a job that has locked a voter and may own it, and lists the members
 * anew. */
int preflight_wait_for_learner(Work *w, const HostFacts *own, View *v, char **reterr) _must_check_;
/* Returns -EBUSY if the lock belongs to another job of this host: that job is stuck, and is not retried while this one
 * runs. */
int preflight_check_lock(const char *host, const char *job, const char *coordinator, char **reterr) _must_check_;

/* ---- preflight-roster.c ---- */

/* Makes the roster of an addition or a replacement from the view's member list, or sets w->present. */
int preflight_plan_roster(Work *w, const HostFacts *own, View *v, char **reterr) _must_check_;
/* Adds the members and the job's nodes, by the numbers in their names: the nodes take the lowest that are free. */
int preflight_plan_hosts(Work *w, const EtcdMembers *members, char **reterr) _must_check_;
/* Adds a member to the roster; fails if it does not meet the requirements for members. */
int preflight_plan_member(Work *w, const EtcdMember *m, char **reterr) _must_check_;
/* Returns whether the entry is the member that the job removes. */
bool preflight_is_old_member(const Work *w, const EtcdMember *m);
/* Adds that member's host to the roster, whether or not it votes. */
int preflight_plan_old_member(Work *w, const EtcdMember *m) _must_check_;
/* Adds this host if it is no node, and lets the etcd client log in at the members. */
int preflight_complete_roster(Work *w, const HostFacts *own, char **reterr) _must_check_;
