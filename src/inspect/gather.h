/* SPDX-License-Identifier: LGPL-2.1-or-later */
#pragma once

/* Gathers the parts of a view. Nothing is changed. What does not answer becomes a fact of the view; these functions
 * fail only if the job is canceled, or as their comments say. */

#include "basic/names.h"
#include "basic/record.h"
#include "protocol/deadlines.h"
#include "view.h"

#define EXAMINED_HOSTS_MAX 32U

/* How etcd is asked. */
typedef struct Inspector {
        EtcdClient *etcd;
        int cancel_fd;    /* -1: none */
        uint64_t timeout; /* of one question */
} Inspector;

/* A host to ask. Everything is borrowed; the caller keeps `facts` and `logins` from one view to the next. */
typedef struct InspectedHost {
        const char *address;
        HostClient *client;
        HostRole role;
        bool this_host;
        HostFacts *facts;        /* replaced by each answer */
        json_t **logins;         /* { FOLDER: stamp } of its client folders that have logged in */
        const json_t *configure; /* with SURVEY_FUTURE_FILES: the request of Configure that it will get */
} InspectedHost;

typedef struct InspectedHosts {
        InspectedHost *items;
        size_t n_items;
} InspectedHosts;

/* ---- gather-cluster.c ---- */

/* Gets the member list before there is a roster: from the quorum of this host's member, or else through the endpoints
 * of the root client. A list of another cluster than that member's is not accepted. `own` are this host's facts. Starts
 * the view's cluster anew. With `need_quorum` it fails unless a quorum gives the list. */
int inspect_member_list(const Inspector *in, const HostFacts *own, bool need_quorum, View *v,
                        Error **reterr) _must_check_;

/* Asks every listed member for its status, the cluster for its alarms, and the root client's other endpoints who
 * answers there. */
int inspect_members(const Inspector *in, View *v) _must_check_;
/* Asks one member again. */
int inspect_member(const Inspector *in, View *v, ViewMember *m) _must_check_;
int inspect_metrics(const Inspector *in, View *v) _must_check_;

/* Takes ownership of a quorum's member list, for a view that has no cluster yet. */
void view_take_list(View *v, EtcdMembers *list);

/* ---- gather-liveness.c ---- */

/* Returns whether a member answers at its peer URL, and so is alive even if clients get no answer. */
bool inspect_peer_answers(const Inspector *in, const char *peer_url);

/* Queries an endpoint whether its member knows a leader. Returns an error of etcd-client.h only if nothing
 * answers there. */
int inspect_sign(const Inspector *in, const char *endpoint, MemberSign *ret, Error **reterr) _must_check_;

/* Sets a member's `sign`, `silent` and `error`. Returns 1 if its client port answers, 0 if not, or -ECANCELED. */
int inspect_liveness(const Inspector *in, ViewMember *m, bool try_peer_port) _must_check_;

/* Asks all members until a majority is alive, or for longer than an election takes. Then view_quorum_is_lost() tells
 * whether a quorum will return by itself. */
int inspect_quorum(const Inspector *in, View *v) _must_check_;

/* ---- gather-data.c ---- */

/* Compares the data of the working voters at one revision. */
int inspect_data(const Inspector *in, View *v) _must_check_;
/* How long a member may take to hash a database of so many bytes. */
uint64_t hash_timeout(uint64_t db_size);

/* ---- gather-deephaven.c ---- */

/* Asks the hosts of the view for Deephaven's processes, and the other nodes of the installed cluster.cnf that "dhetcd
 * setup" has prepared. Looks for an unfinished installation on this host. */
int inspect_deephaven(const InspectedHosts *hosts, const SshOptions *ssh, View *v) _must_check_;

/* Adds only the nodes of cluster.cnf that are not hosts of the view. `own` is the examination of this host. */
int inspect_further_nodes(const HostFacts *own, const SshOptions *ssh, View *v) _must_check_;

/* Replaces `facts` with one host's answer, or with its silence. */
int inspect_deephaven_of(HostClient *client, const char *address, DeephavenFacts *facts) _must_check_;

/* ---- gather-hosts.c ---- */

typedef enum HostDetail {
        DETAIL_FACTS,   /* Describe */
        DETAIL_ADMIN,   /* and DH_ADMIN_USER, where the vendor's scripts run */
        DETAIL_EXAMINE, /* Examine, and DH_ADMIN_USER */
} HostDetail;

/* Adds the hosts that are not in the view yet, and asks all of them at once. */
int inspect_hosts(const InspectedHosts *hosts, HostDetail detail, View *v) _must_check_;

/* Adds this host alone, with facts that it has given before. */
void view_add_own_facts(View *v, const HostFacts *own);

/* Appends the addresses of the members and, where no quorum answers, those that this host's config.yaml names. */
void view_find_member_hosts(const View *v, const HostFacts *own, char ***addresses);

/* Finds the former members that have not been heard of, and whose peer port answers. */
void inspect_awaited_hosts(const Inspector *in, View *v);

/* Appends the addresses of the hosts whose jobs have locked a host of the view, and of the other side of a split. */
void inspect_related_hosts(const View *v, char ***addresses);

/* ---- gather-outsiders.c ---- */

/* Lists the hosts outside the view that may have been added before this host's machine was reverted: those that are set
 * up or scheduled as new nodes, and those whose etcd connects to this host's peer port. */
void inspect_outsiders(const Inspector *in, const View *v, char ***ret);

/* ---- gather-survey.c ---- */

typedef enum SurveyFlags {
        /* Also nodes whose etcd has not started: a listener stands in for it. Nodes and members time their disks. */
        SURVEY_NEW_NODES = 1 << 0,
        SURVEY_FUTURE_FILES = 1 << 1,  /* the client folders as the step "finish" will leave them */
        SURVEY_VENDOR_FILES = 1 << 2,  /* the package and cluster.cnf */
        SURVEY_WAITING_NODES = 1 << 3, /* also the client folders of nodes whose etcd has not started */
        SURVEY_KNOWN_LOGINS =
                1 << 4, /* a folder that has logged in before does so again only if its files have changed */
        /* With SURVEY_NEW_NODES: */
        SURVEY_LINK_SPEED = 1 << 5, /* the leader's host measures how fast it sends to each of them */

        SURVEY_INSTALLED_ETCD = 1 << 6, /* also members tell the version of their installed etcd */
        SURVEY_NO_PEERS = 1 << 7,       /* no host tries the peer ports */
} SurveyFlags;

/* Has all hosts of the view that answered try their client folders and their peers, at once. Replaces an earlier
 * survey. `job` is needed with SURVEY_FUTURE_FILES. */
int inspect_survey(const InspectedHosts *hosts, const char *job, SurveyFlags flags, View *v) _must_check_;

/* ---- gather-undo.c ---- */

/* Turns the complete view of a finished addition into the one that its rollback would leave: the new nodes have left,
 * and the trusted certificates and the client folders are those that the undo brings back. */
int inspect_after_undo(const InspectedHosts *hosts, const char *job, View *v) _must_check_;
