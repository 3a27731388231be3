/* SPDX-License-Identifier: LGPL-2.1-or-later */
#pragma once

/* Gathers the parts of a view. Nothing is changed. What does not answer becomes a fact of the view; these functions
 * fail only if the job is canceled, memory runs out, or as is said. */

#include "engine/work.h"
#include "view.h"

/* ---- gather-cluster.c ---- */

/* Asks this host for its facts, and opens the job's etcd client unless it has one. Fails if this host has no usable
 * root client. */
int view_open(Work *w, HostFacts *ret_own, char **reterr) _must_check_;

/* Gets the member list before there is a roster: from the quorum of this host's member, or else through the endpoints
 * of the root client. A list of another cluster than that member's is not accepted. `own` are this host's facts. Starts
 * the view's cluster anew. With `need_quorum` it fails unless a quorum gives the list. */
int view_list_members(Work *w, const HostFacts *own, bool need_quorum, View *v, char **reterr) _must_check_;

/* Asks every listed member for its status, the cluster for its alarms, and the root client's other endpoints who
 * answers there. */
int view_query_members(Work *w, View *v) _must_check_;
/* Asks one member again. */
int view_query_member(Work *w, View *v, ViewMember *m) _must_check_;
int view_query_metrics(Work *w, View *v) _must_check_;

/* Lists and queries the members for a job that has a roster. Fails unless one of its voters gives a quorum's list. */
int view_gather_members(Work *w, View *v, char **reterr) _must_check_;

/* All that "dhetcd cluster" shows, with or without a quorum. */
int view_gather_cluster(Work *w, const HostFacts *own, View *v, char **reterr) _must_check_;

/* ---- gather-data.c ---- */

/* Compares the data of the working voters at one revision, and marks the roster's hosts whose data differs. */
int view_compare_data(Work *w, View *v) _must_check_;
/* How long a member may take to hash a database of so many bytes. */
uint64_t hash_timeout(uint64_t db_size);

/* ---- gather-hosts.c ---- */

typedef enum HostDetail {
        DETAIL_FACTS,   /* Describe */
        DETAIL_ADMIN,   /* and DH_ADMIN_USER, where the vendor's scripts run */
        DETAIL_EXAMINE, /* Examine, and DH_ADMIN_USER */
} HostDetail;

/* Adds the roster's hosts to the view that are neither lost nor in it yet, and asks all of them at once. Each host of
 * the roster gets the facts too. */
int view_gather_hosts(Work *w, HostDetail detail, View *v) _must_check_;

/* Adds this host alone, with facts that it has given before. */
int view_add_own_facts(View *v, const HostFacts *own) _must_check_;

/* Gathers the cluster, and examines every host that may matter: this one, all members, where no quorum answers those
 * that this host's config.yaml names, and those whose job has locked one of them. They are added to the roster. */
int view_gather_installation(Work *w, View *v, char **reterr) _must_check_;

/* ---- gather-survey.c ---- */

typedef enum SurveyFlags {
        SURVEY_NEW_NODES = 1 << 0,     /* also nodes whose etcd has not started: a listener stands in for it */
        SURVEY_FUTURE_FILES = 1 << 1,  /* the client folders as the step "finish" will leave them */
        SURVEY_VENDOR_FILES = 1 << 2,  /* the package and cluster.cnf */
        SURVEY_WAITING_NODES = 1 << 3, /* also the client folders of nodes whose etcd has not started */
        SURVEY_KNOWN_LOGINS =
                1 << 4,       /* a folder that has logged in before does so again only if its files have changed */
        SURVEY_STAY = 1 << 7, /* another survey follows, for which the hosts keep their processes */
        SURVEY_LAST = 1 << 8, /* the job's last survey, which uses them */
        /* With SURVEY_NEW_NODES: */
        SURVEY_LINK_SPEED = 1 << 5,   /* the leader's host measures how fast it sends to each of them */
        SURVEY_CLIENT_PORTS = 1 << 6, /* every host tries their client port */
} SurveyFlags;

/* Has all hosts of the view that answered try their client folders and their peers, at once. Replaces an earlier
 * survey. */
int view_gather_survey(Work *w, SurveyFlags flags, View *v) _must_check_;
