/* SPDX-License-Identifier: LGPL-2.1-or-later */

/* dhetcd cluster: members and their status in one table; who does not answer is a row that says so. */

#include "basic/string-util.h"
#include "cli/pager.h"
#include "cli/table.h"
#include "verb-cluster.h"

static const Column columns[] = {
        { "ID", "id" },
        { "NAME", "name" },
        { "ADDRESS", "address", .spare = true },
        { "ROLE", "role" },
        { "VERSION", "version", .spare = true },
        { "DB SIZE", "db_size", CELL_BYTES, .right = true },
        { "IN USE", "db_size_in_use", CELL_BYTES, .right = true, .spare = true },
        { "INDEX", "raft_applied_index", .right = true },
        { "LAG", "raft_lag", .right = true },
        { "HEALTH", "health", .colour = COLOUR_RED },
};

static void print_causes(const ClusterStatus *cluster) {
        FOREACH_ITEM (row, cluster, members)
                if (row->error && !row->answers) /* an alarm is explained below */
                        print_clean_line(stdout, "%s: %s", row->name ?: row->endpoint ?: "?", row->error);
}

static void print_first_expiry(const ClusterStatus *cluster) {
        _cleanup_free_ char *date = NULL;
        const char *name = NULL;
        int64_t first = INT64_MAX;

        FOREACH_ITEM (row, cluster, members) {
                int64_t expires = row->answers && row->figures ? row->figures->certificate_expires_usec : 0;

                if (expires > 0 && expires < first) {
                        first = expires;
                        name = row->name ?: "?";
                }
        }
        if (!name)
                return;

        date = time_to_string((uint64_t) first, "%F");
        printf("The first server certificate expires on %s, in %lld days (%s).\n", date,
               (long long) ((first - (int64_t) now_real()) / (int64_t) (86400 * USEC_PER_SEC)), SHORT(name));
}

static void print_list_source(const ClusterStatus *cluster) {
        if (streq(cluster->list, "none"))
                puts("The member list is unknown; these are the members named in this host's files.");
        else if (!streq(cluster->list, "quorum"))
                puts("The member list is from a single member, and may be outdated.");
}

static int64_t spare_voters(const ClusterStatus *cluster) {
        return (int64_t) cluster->working_voters - cluster->quorum;
}

static bool some_are_apart(const ClusterStatus *cluster) {
        return cluster->fault_tolerance < spare_voters(cluster);
}

static void print_cluster_summary(const ClusterStatus *cluster) {
        int64_t tolerance = cluster->fault_tolerance;

        /* Without config.yaml, the certificate of a running member may be impossible to verify. */
        if (cluster->config_error && streq(cluster->list, "none") && !cluster->lost && !cluster->login_refused) {
                print_clean_line(
                        stdout,
                        "The state of the cluster is unknown. The etcd configuration of this host is not usable: %s",
                        cluster->config_error);
                return;
        }

        printf("%u of %u voters healthy, quorum %u: ", cluster->healthy_voters, cluster->voters, cluster->quorum);
        if (cluster->lost)
                puts("the quorum is LOST, so etcd accepts no writes. Start the members that do not answer. If they are "
                     "permanently lost, see \"dhetcd rescue\".");
        else if (cluster->login_refused)
                puts("etcd refuses the login of this host's root client; see \"dhetcd doctor\".");
        else if (streq(cluster->list, "none"))
                puts("no endpoint returns the member list. Start etcd on the members (systemctl start dh-etcd), and "
                     "check the endpoints of the root client.");
        else if (!streq(cluster->list, "quorum"))
                puts("a majority answers, but does not agree on a leader, or refuses this host. Check again in a few "
                     "seconds, then run \"dhetcd doctor\".");
        else if (tolerance <= 0)
                puts("it tolerates no failure.");
        else
                printf("it tolerates %lld failure%s.\n", (long long) tolerance, tolerance > 1 ? "s" : "");
        FOREACH_ITEM (member, cluster, members)
                if (streq(member->health, HEALTH_NOT_CHECKED))
                        print_clean_line(stdout,
                                         "%s could not be checked, so it is not counted, but it may be healthy.",
                                         member->address ?: "A member");
        if (some_are_apart(cluster))
                puts("Some members are not connected to each other; see \"dhetcd doctor\".");
        STRV_FOREACH (url, cluster->foreign_endpoints)
                print_clean_line(
                        stdout,
                        "%s, an endpoint of the root client, answers for another cluster; see \"dhetcd doctor\".",
                        *url);
        if (cluster->alarms)
                print_clean_line(stdout, "%s.", cluster->alarms_explained ?: cluster->alarms);
}

static bool cluster_is_healthy(const ClusterStatus *cluster) {
        if (!streq(cluster->list, "quorum") || cluster->alarms)
                return false;
        if (some_are_apart(cluster) || strv_length(cluster->foreign_endpoints) > 0)
                return false;
        FOREACH_ITEM (row, cluster, members)
                if (!streq(row->health, "healthy"))
                        return false;
        return true;
}

void cluster_print(const ClusterStatus *cluster, bool brief) {
        _cleanup_json_ json_t *rows = json_array();

        if (brief && cluster_is_healthy(cluster)) {
                print_cluster_summary(cluster);
                return;
        }

        FOREACH_ITEM (member, cluster, members) {
                MemberStatus row = *member;

                if (!row.answers)
                        row.figures = NULL;
                json_array_append_new(rows, record_write(member_status_type(), &row));
        }

        table_show(columns, ELEMENTSOF(columns), rows);
        putchar('\n');
        print_causes(cluster);
        print_list_source(cluster);
        print_first_expiry(cluster);
        print_cluster_summary(cluster);
}

int verb_cluster(int argc, char **argv) {
        _cleanup_(cluster_answer_done) ClusterAnswer answer = {};
        json_t *json;
        int k;

        password_agent_open();
        /* JSON also has the processes that lack a member, which takes a login to each host. */
        k = client_ask_record(/* bus= */ NULL, args.json != JSON_OFF ? "Probe" : "ProbeMembers", NULL,
                              cluster_answer_type(), &answer, &json);
        if (k != EXIT_DONE)
                return k;

        pager_open();
        if (args.json != JSON_OFF)
                k = print_json(json_object_get(json, "cluster"));
        else
                cluster_print(answer.cluster, /* brief= */ false);
        if (k != EXIT_DONE)
                return k;

        return cluster_is_healthy(answer.cluster) ? EXIT_DONE : EXIT_FAILED;
}
