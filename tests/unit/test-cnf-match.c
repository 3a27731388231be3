/* SPDX-License-Identifier: LGPL-2.1-or-later */

#include "test-util.h"

#include <netdb.h>

#include "inspect/cnf-match.h"

#define LIST(...) ((char *[]){ __VA_ARGS__, NULL })
#define ETCD(...)                                                                                                      \
        { .etcd = true, .addresses = LIST(__VA_ARGS__) }
#define QUERY(...)                                                                                                     \
        { .other_roles = LIST("QUERY"), .addresses = LIST(__VA_ARGS__) }
#define UNRESOLVED                                                                                                     \
        { .etcd = true, .host = "dh2" }

/* The members are always A and B. A2, B2 and C2 are second or translated addresses. */
#define A "10.0.0.1"
#define B "10.0.0.2"
#define C "10.0.0.3"
#define A2 "10.9.0.1"
#define B2 "10.9.0.2"
#define C2 "10.9.0.3"
#define FORMER "10.0.0.8"
#define BRIDGE "172.17.0.1"

/* clang-format off */
static struct {
        const char *name;
        CnfNode nodes[4];
        char **answers[4]; /* the address that was asked, followed by those that the host has reported */
        bool differs;
        const char *step; /* the first command after a first installer run, without its directory */
        const char *to_ask;
} cases[] = {
        { "one address", { ETCD(A), ETCD(B), QUERY(C) }, {}, false, "install" },
        { "one address, a new node", { ETCD(A), ETCD(B), ETCD(C) }, {}, true, "add " C },
        { "one address, a member without the role", { ETCD(A), QUERY(B) }, {}, true, "cnf add " B },
        { "one address, a member without a node", { ETCD(A), QUERY(C) }, {}, true, "cnf add " B, B },
        { "another host in place of a member", { ETCD(A), ETCD(C) }, { LIST(C, C) }, true, "cnf add " B, B },
        { "a former member in place of a member", { ETCD(A), ETCD(FORMER) }, {}, true, "cnf add " B, B },

        { "two addresses, reported by the member", { ETCD(A), ETCD(B2) }, { LIST(B, B, B2) }, false, "install" },
        { "two addresses, reported by the node", { ETCD(A), ETCD(B2) }, { LIST(B2, B2, B) }, false, "install" },
        { "two addresses, a member without the role", { ETCD(A), QUERY(B2) }, { LIST(B, B, B2) },
          true, "cnf add " B2 },
        { "two addresses, a new node", { ETCD(A), ETCD(B2), ETCD(C2) }, { LIST(B2, B2, B), LIST(C2, C2, BRIDGE, C) },
          true, "add " C },
        { "an address that all hosts have", { ETCD(A), ETCD(C, BRIDGE) }, { LIST(B, B, BRIDGE), LIST(C, C, BRIDGE) },
          true, "cnf add " B, B },

        { "NAT", { ETCD(A2), ETCD(B2) }, { LIST(A2, A), LIST(B2, B) }, false, "install" },
        { "NAT, a new node", { ETCD(A2), ETCD(B2), ETCD(C2) }, { LIST(A2, A), LIST(B2, B), LIST(C2, C) },
          true, "add " C },
        { "NAT, only the member has answered", { ETCD(A), ETCD(B2) }, { LIST(B, B) }, false, "cnf show", B2 " " B },
        { "NAT, a query node may be the member", { ETCD(A2), QUERY(B2) }, { LIST(A2, A), LIST(B, B) },
          true, "cnf show", B2 " " B },
        { "NAT, a query node is the member", { ETCD(A2), QUERY(B2) }, { LIST(A2, A), LIST(B2, B) },
          true, "cnf add " B2 },

        { "an unresolved name", { ETCD(A), UNRESOLVED }, {}, false, "cnf show", B },
        { "one name cannot stand for two members", { UNRESOLVED }, {}, true, "cnf show", A " " B },
        { "an unresolved name besides the members", { ETCD(A), ETCD(B), UNRESOLVED }, {}, true, "add dh2" },

        { "a host does not answer", { ETCD(A), ETCD(B2) }, { LIST(B2), LIST(B) }, false, "cnf show", B2 " " B },
        { "two nodes cannot be one member", { ETCD(A), ETCD(B2), ETCD(C2) }, {}, true, "cnf show", B2 " " C2 " " B },
};
/* clang-format on */

static char *first_command(const SiteFacts *site) {
        static const char option[] = " --installer-dir='/i'";
        _cleanup_(next_steps_done) NextSteps steps = {};
        const char *command, *at;

        next_steps_find(&(Situation){ .site = site }, &steps);
        command = steps.next.items->command + strlen("dhetcd ");
        at = strstr(command, option);
        return at ? format("%.*s%s", (int) (at - command), command, at + strlen(option)) : strdup(command);
}

static void test_match(void **state) {
        for (size_t i = 0; i < ELEMENTSOF(cases); i++) {
                SiteFacts site = { .members = LIST(A, B),
                                   .former = LIST(FORMER),
                                   .dir = "/i",
                                   .unfinished = "x",
                                   .awaits_nodes = true };
                _cleanup_free_ char *step = NULL, *to_ask = NULL;
                _cleanup_json_ json_t *answers = json_object();
                _cleanup_(pool_freep) Pool *pool = NULL;
                CnfNodes nodes = { cases[i].nodes };

                while (nodes.items[nodes.n].etcd || nodes.items[nodes.n].other_roles)
                        nodes.n++;
                for (char ***answer = cases[i].answers; *answer; answer++)
                        assert_int_equal(json_object_set_new(answers, **answer, json_from_strv(*answer + 1)), 0);

                cnf_match(&nodes, &(CnfEvidence){ &site, answers }, &pool, &site.edited);
                step = first_command(&site);
                to_ask = strv_join(site.edited.to_ask, " ");
                if (cnf_certainly_differs(&site.edited) != cases[i].differs || !streq(step, cases[i].step) ||
                    !streq(to_ask, cases[i].to_ask ?: ""))
                        fail_msg("%s: differs: %s; step: %s; to ask: %s", cases[i].name,
                                 yes_no(cnf_certainly_differs(&site.edited)), step, to_ask);
        }
}

static unsigned n_lookups;
static int lookup_result = EAI_AGAIN;
static time_t seconds;

/* These three definitions take the place of the C library's. */
int getaddrinfo(const char *name, const char *service, const struct addrinfo *req, struct addrinfo **pai) {
        static struct sockaddr_in address = { .sin_family = AF_INET };
        static struct addrinfo answer = { .ai_addr = (struct sockaddr *) &address, .ai_addrlen = sizeof(address) };

        n_lookups++;
        address.sin_addr.s_addr = htonl(0xc0000207); /* 192.0.2.7 */
        *pai = &answer;
        return lookup_result;
}

void freeaddrinfo(struct addrinfo *ai) {
}

int clock_gettime(clockid_t clock_id, struct timespec *tp) {
        *tp = (struct timespec){ .tv_sec = seconds };
        return 0;
}

static void test_each_name_is_looked_up_once(void **state) {
        static const char text[] = "DH_NODE_1_NAME=dh1\nDH_NODE_1_ROLE_ETCD=true\nDH_NODE_2_NAME=dh2\n";
        _cleanup_(cluster_cnf_freep) ClusterCnf *cnf = NULL;

        assert_int_equal(cluster_cnf_parse(text, strlen(text), &cnf, NULL), 0);
        for (unsigned i = 0; i < 40; i++) {
                _cleanup_(cnf_nodes_freep) CnfNodes *nodes = NULL;

                assert_int_equal(cluster_cnf_nodes(cnf, &cnf_system_resolver, &nodes), 0);
                assert_non_null(strstr(nodes->items[1].unresolved, "does not answer"));
        }
        assert_int_equal(n_lookups, 2);
}

static bool resolves_an_hour_later(int result) {
        _cleanup_strv_ char **addresses = NULL;

        seconds += 3600;
        lookup_result = result;
        return cnf_system_resolver.addresses_of("dh7", &addresses) >= 0 && strv_contains(addresses, "192.0.2.7");
}

static void test_last_answer_outlasts_the_name_server(void **state) {
        assert_true(resolves_an_hour_later(0));
        assert_true(resolves_an_hour_later(EAI_AGAIN));
        assert_false(resolves_an_hour_later(EAI_NONAME));
        assert_false(resolves_an_hour_later(EAI_AGAIN));
}

int main(void) {
        const struct CMUnitTest tests[] = {
                cmocka_unit_test(test_match),
                cmocka_unit_test(test_each_name_is_looked_up_once),
                cmocka_unit_test(test_last_answer_outlasts_the_name_server),
        };

        return cmocka_run_group_tests(tests, NULL, NULL);
}
