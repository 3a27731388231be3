/* SPDX-License-Identifier: LGPL-2.1-or-later */
#pragma once

#include "jobs/core/work.h"

/* Opens an etcd client that trusts the CAs of work_seed_trust(); *facts are this host's. */
int preflight_open_etcd(Work *w, HostFacts *facts, char **reterr) _must_check_;
/* Whether this host has room for a snapshot of etcd's data; db_size in bytes. */
int preflight_own_disk(const HostFacts *facts, uint64_t db_size, char **reterr) _must_check_;

/* Runs the preflight without saving the plan. Sets w->roster.hosts, which must be empty, and w->roster.cluster_id. */
int preflight_probe(Work *w, char **reterr) _must_check_;

/* preflight-wait.c: another job may be about to change the cluster and invalidate the plan. These wait for the job that
 * has locked this host, refreshing *facts, and, if there is a learner, for a job that has locked a voter and may own
 * it. They return -EBUSY if waiting is disabled or times out. */
int preflight_wait_for_host(Work *w, HostClient *own, HostFacts *facts, char **reterr) _must_check_;
/* Returns -EBUSY if the lock belongs to another job of this host: that job is stuck, and is not retried while this one
 * runs. */
int preflight_check_lock(const char *host, const char *job, const char *coordinator, char **reterr) _must_check_;
int preflight_wait_for_learner(Work *w, EtcdMembers **members, char **reterr) _must_check_;

/* The linearizable member list, of one entry at least, from the first of this host's endpoints that answers. Caller
 * frees. */
int preflight_members(Work *w, EtcdMembers **ret, char **reterr) _must_check_;

/* The hosts of the plan, by the numbers in the names of the nodes: the job's nodes take the lowest that are free. */
int preflight_plan_hosts(Work *w, const EtcdMembers *members, char **reterr) _must_check_;
/* Adds a member to the plan as a host; fails if it does not meet the requirements for members. */
int preflight_plan_member(Work *w, const EtcdMember *m, char **reterr) _must_check_;
/* Returns whether the entry is the member that the job removes. */
bool preflight_is_old_member(const Work *w, const EtcdMember *m);
/* Adds that member's host to the plan, whether or not it votes. */
int preflight_plan_old_member(Work *w, const EtcdMember *m) _must_check_;

/* Everything that one host can be asked before anything is changed. Each failure names the host, the cause and the
 * command that fixes it. */

/* Checks what is required of every host. */
int preflight_host(const char *address, const HostFacts *facts, char **reterr) _must_check_;
/* Checks that a voter's config.yaml agrees with the member list. */
int preflight_member(const Work *w, const Host *h, const HostFacts *facts, char **reterr) _must_check_;
/* Checks that nothing of etcd is in use on a node to be added. db_size is in bytes. */
int preflight_new(const Work *w, const char *address, const HostFacts *facts, uint64_t db_size,
                  char **reterr) _must_check_;
/* Compares the clock in `facts`, which must be fresh, with this host's. */
int preflight_clock(const char *address, const HostFacts *facts, char **reterr) _must_check_;
/* Whether etcd there reaches all other members without a proxy. */
int preflight_proxy(const Work *w, const char *address, const HostFacts *facts, char **reterr) _must_check_;
/* Whether the host reaches all that it must be able to. */
int preflight_connect(Work *w, Host *h, char **reterr) _must_check_;
