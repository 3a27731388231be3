/* SPDX-License-Identifier: LGPL-2.1-or-later */
#pragma once

/* Gathers a view for a job: the functions of inspect/gather.h, with the job's etcd client and the hosts of its roster
 * that are not lost. The roster keeps etcd's cluster ID, the hosts' facts, and whose data differs. */

#include "inspect/gather.h"
#include "work.h"

#define INSPECTOR(w) (&(const Inspector){ (w)->etcd, (w)->cancel_fd, (w)->transaction ? ETCD_TIMEOUT : PROBE_TIMEOUT })

/* Asks this host for its facts, and opens the job's etcd client unless it has one. Fails if this host has no usable
 * root client. */
int view_open(Work *w, HostFacts *ret_own, Error **reterr) _must_check_;

int view_list_members(Work *w, const HostFacts *own, bool need_quorum, View *v, Error **reterr) _must_check_;
int view_query_members(Work *w, View *v) _must_check_;
int view_query_member(Work *w, View *v, ViewMember *m) _must_check_;
int view_query_metrics(Work *w, View *v) _must_check_;
int view_compare_data(Work *w, View *v) _must_check_;
int view_gather_hosts(Work *w, HostDetail detail, View *v) _must_check_;
int view_gather_deephaven(Work *w, View *v) _must_check_;
int view_gather_survey(Work *w, SurveyFlags flags, View *v) _must_check_;

/* Lists and queries the members for a job that has a roster. Fails unless one of its voters gives a quorum's list. */
int view_gather_members(Work *w, View *v, Error **reterr) _must_check_;

/* Calls view_open(), and gathers all that "dhetcd cluster" shows, with or without a quorum. */
int view_gather_cluster(Work *w, HostFacts *ret_own, View *v, Error **reterr) _must_check_;

/* Adds those of the hosts to the roster that it lacks, so that view_gather_installation() examines them too. */
void add_examined_hosts(Work *w, char *const *addresses);

/* Gathers the cluster, and examines every host that may matter: this one, all members, where no quorum answers those
 * that this host's config.yaml names, and those whose job has locked one of them. They are added to the roster. */
int view_gather_installation(Work *w, View *v, Error **reterr) _must_check_;

void work_inspected_hosts(const Work *w, HostSet set, Pool **pool, InspectedHosts *ret);
