/* SPDX-License-Identifier: LGPL-2.1-or-later */

#include "engine/steps/allowed-names.h"
#include "issue-certificate.h"
#include "work-fixture.h"

#define MEMBERS 3U

/* Checks the name "new" against the list of the first member. NULL in `names` is an unreadable certificate. */
static int check(const char *list, const char *const names[static MEMBERS], bool last_is_dead, Error **reterr) {
        static const char *const addresses[MEMBERS] = { "10.0.0.1", "10.0.0.2", "10.0.0.3" };
        _cleanup_(work_freep) Work *w = work_fixture("renew", NULL, "{}", "/nonexistent");
        _cleanup_json_ json_t *settings = json_pack("{ss}", "peer-transport-security.allowed-cn", list);
        Issued issued[MEMBERS] = {};
        TlsFacts tls[MEMBERS] = {};
        Host *h;
        int r;

        for (unsigned i = 0; i < MEMBERS; i++) {
                h = work_add_host(w, addresses[i], "etcd", i + 1, NULL, NULL, i + 1);
                h->role = ROLE_MEMBER;
                if (!names[i])
                        continue;

                issued[i] = issue(names[i], NULL, NID_ext_key_usage, "clientAuth");
                tls[i].peer.chain = issued[i].pem;
                h->facts.tls = tls + i;
        }
        host_set_lost(h, last_is_dead);
        w->roster.hosts[0].facts.config.all_settings = settings;

        r = allowed_names_check(w, (char *const[]){ (char *) "new", NULL }, /* restarts= */ true, reterr);

        for (unsigned i = 0; i < MEMBERS; i++) {
                w->roster.hosts[i].facts = (HostFacts){};
                issued_done(issued + i);
        }
        return r;
}

static void test_lists(void **state) {
        static const struct {
                const char *list, *names[MEMBERS];
                int result;
        } table[] = {
                { "[\"b\",\"c\"]", { "a", "b", "c" }, -EKEYREJECTED },
                { "[\"b\"]", { "a", "b", "c" }, -EKEYREJECTED },
                { "[\"b\",\"c\"]", { "a", NULL, NULL }, -EKEYREJECTED },
                { "[\"b\",\"c\",\"new\"]", { "a", "b", "c" }, 0 },
                { "[\"b\",\"c\"]", { "new", "b", "c" }, 0 },
                { "[\"other\"]", { "a", "b", "c" }, 0 },
                { "[]", { "a", "b", NULL }, 0 },
        };

        for (size_t i = 0; i < ELEMENTSOF(table); i++)
                assert_int_equal(check(table[i].list, table[i].names, false, NULL), table[i].result);
}

static void test_cost_of_restart(void **state) {
        _cleanup_free_ Error *one_dead = NULL;
        _cleanup_free_ Error *all_alive = NULL;

        assert_int_equal(check("[\"a\"]", NODES("a", "a", "a"), false, &all_alive), -EKEYREJECTED);
        assert_null(strstr(text_of(all_alive), "no quorum"));
        assert_int_equal(check("[\"a\"]", NODES("a", "a", "a"), true, &one_dead), -EKEYREJECTED);
        assert_non_null(strstr(text_of(one_dead), "no quorum"));
}

int main(void) {
        const struct CMUnitTest tests[] = { cmocka_unit_test(test_lists), cmocka_unit_test(test_cost_of_restart) };

        return cmocka_run_group_tests(tests, NULL, NULL);
}
