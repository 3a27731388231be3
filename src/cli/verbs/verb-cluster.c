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

static void print_causes(const json_t *members) {
        json_t *row;
        size_t i;

        json_array_foreach ((json_t *) members, i, row) {
                const char *error = json_get_string(row, "error");

                if (!error || json_is_true(json_object_get(row, "answers"))) /* an alarm is explained below */
                        continue;
                printf("%s: ", json_get_string(row, "name") ?: json_get_string(row, "endpoint") ?: "?");
                print_clean(stdout, error);
                putchar('\n');
        }
}

/* An older dhetcdd gives no fault tolerance. */
static bool some_are_apart(const json_t *cluster) {
        json_int_t spare = json_get_integer(cluster, "working_voters", 0) - json_get_integer(cluster, "quorum", 0);

        return json_get_integer(cluster, "fault_tolerance", spare) < spare;
}

static void print_foreign_endpoints(const json_t *cluster) {
        json_t *url;
        size_t i;

        json_array_foreach (json_object_get(cluster, "foreign_endpoints"), i, url) {
                print_clean(stdout, json_string_value(url) ?: "?");
                puts(", an endpoint of the root client, answers for another cluster; see \"dhetcd doctor\".");
        }
}

static void print_cluster_summary(const json_t *cluster) {
        json_int_t voters = json_get_integer(cluster, "voters", 0);
        json_int_t healthy = json_get_integer(cluster, "healthy_voters", 0);
        json_int_t working = json_get_integer(cluster, "working_voters", 0);
        json_int_t quorum = json_get_integer(cluster, "quorum", 0);
        json_int_t tolerance = json_get_integer(cluster, "fault_tolerance", working - quorum);

        printf("%lld of %lld voters healthy, quorum %lld: ", (long long) healthy, (long long) voters,
               (long long) quorum);
        if (json_is_true(json_object_get(cluster, "lost")))
                puts("it is LOST; nothing can be written. Start the members that do not answer. If they are "
                     "permanently lost, see \"dhetcd rescue\".");
        else if (streq(json_get_string(cluster, "list"), "none"))
                puts("no endpoint returns the member list. Start etcd on the members (systemctl start dh-etcd), and "
                     "check the endpoints of the root client.");
        else if (!streq(json_get_string(cluster, "list"), "quorum"))
                puts("a majority answers, but does not agree on a leader, or refuses this host. Check again in a few "
                     "seconds, then run \"dhetcd doctor\".");
        else if (tolerance <= 0)
                puts("it tolerates no failure.");
        else
                printf("it tolerates %lld failure%s.\n", (long long) tolerance, tolerance > 1 ? "s" : "");
        if (some_are_apart(cluster))
                puts("Some members are not connected to each other; see \"dhetcd doctor\".");
        print_foreign_endpoints(cluster);
        if (json_get_string(cluster, "alarms")) {
                print_clean(stdout, json_get_string(cluster, "alarms_explained") ?: json_get_string(cluster, "alarms"));
                puts(".");
        }
        if (!streq(json_get_string(cluster, "list"), "quorum"))
                printf("The member list is %s.\n", streq(json_get_string(cluster, "list"), "none")
                                                           ? "unknown; these are the members named in this host's files"
                                                           : "from a single member, and may be outdated");
}

bool cluster_is_healthy(const json_t *cluster) {
        json_t *row;
        size_t i;

        if (!streq(json_get_string(cluster, "list"), "quorum") || json_get_string(cluster, "alarms"))
                return false;
        if (some_are_apart(cluster) || json_array_size(json_object_get(cluster, "foreign_endpoints")) > 0)
                return false;
        json_array_foreach (json_object_get(cluster, "members"), i, row)
                if (!streq(json_get_string(row, "health"), "healthy"))
                        return false;
        return true;
}

int cluster_print(const json_t *cluster) {
        const json_t *members = json_object_get(cluster, "members");
        int k = table_show(columns, ELEMENTSOF(columns), members);

        putchar('\n');
        print_causes(members);
        print_cluster_summary(cluster);
        return k;
}

int verb_cluster(int argc, char **argv) {
        _cleanup_(sd_bus_flush_close_unrefp) sd_bus *bus = NULL;
        _cleanup_json_ json_t *v = NULL;
        const json_t *cluster;
        int k;

        password_agent_open();
        k = client_open(&bus);
        if (k == EXIT_DONE)
                k = client_ask(bus, "Probe", NULL, &v);
        if (k != EXIT_DONE)
                return k;
        if (json_get_string(v, "error")) {
                fputs("dhetcd: ", stderr);
                print_clean(stderr, json_get_string(v, "error"));
                fputc('\n', stderr);
                return EXIT_FAILED;
        }
        cluster = json_object_get(v, "cluster");
        pager_open();
        k = args.json != JSON_OFF ? print_json(cluster) : cluster_print(cluster);
        return k != EXIT_DONE || cluster_is_healthy(cluster) ? k : EXIT_FAILED;
}
