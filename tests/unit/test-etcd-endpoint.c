/* SPDX-License-Identifier: LGPL-2.1-or-later */

/* What becomes of the URLs that a member advertises, and of the root client's endpoints. Which URL answers is
 * test-etcd-client.c's. */

#include "basic/string-util.h"
#include "etcd/etcd-client.h"
#include "test-util.h"

static void test_member(void **state) {
        static const struct {
                const char *peer_url, *client_urls[5], *endpoint;
        } table[] = {
                /* The usual member has one, which needs no search. */
                { "https://10.0.0.1:2380", { "https://10.0.0.1:2379" }, "https://10.0.0.1:2379" },
                { "https://[2001:db8::1]:2380", { "https://[2001:db8::1]:2379" }, "https://[2001:db8::1]:2379" },
                { "https://10.0.0.1:2380", {}, NULL },
                /* Addresses, then names, then its peer address; nothing in clear, nothing twice. */
                { "https://10.0.0.1:2380",
                  { "http://10.0.0.1:2379", "https://localhost:2379", "https://10.0.0.2:99" },
                  "https://10.0.0.2:99,https://localhost:2379,https://10.0.0.1:2379#ab" },
                { "https://10.0.0.1:2380",
                  { "https://vip:2379", "https://10.0.0.1:2379", "https://vip:2379" },
                  "https://10.0.0.1:2379,https://vip:2379#ab" },
                { "https://one:2380", { "https://one:2379" }, "https://one:2379" },
                { "https://10.0.0.1:2380", { "http://10.0.0.9:2379" }, "https://10.0.0.1:2379" },
        };

        for (size_t i = 0; i < ELEMENTSOF(table); i++) {
                EtcdMember m = { .id = 0xab,
                                 .peer_urls = (char *[]){ (char *) table[i].peer_url, NULL },
                                 .client_urls = table[i].client_urls[0] ? (char **) table[i].client_urls : NULL };
                _cleanup_free_ char *endpoint = NULL;

                endpoint = etcd_member_endpoint(&m);
                if (!streq(endpoint, table[i].endpoint))
                        fail_msg("row %zu: %s", i, endpoint ?: "none");
        }
}

static void test_text(void **state) {
        static const char *const table[][2] = {
                { "https://10.0.0.1:2379", "https://10.0.0.1:2379" },
                { "10.0.0.1:2379", "https://10.0.0.1:2379" },
                { "https://dh1.example:2379/", "https://dh1.example:2379" },
                { "[2001:db8::1]:2379", "https://[2001:db8::1]:2379" },
                { "http://10.0.0.1:2379", NULL },
                { "https://user@10.0.0.1:2379", NULL },
                { "https://10.0.0.1:2379/path", NULL },
                { "https://10.0.0.1", NULL },
                { "https://10.0.0.1:0", NULL },
                { "https://-o:1", NULL },
                { "https://[x]:1", NULL },
                { "https://:1", NULL },
                { "/", NULL },
                { "", NULL },
        };

        for (size_t i = 0; i < ELEMENTSOF(table); i++) {
                _cleanup_free_ char *endpoint = NULL;
                int r = url_from_endpoint(table[i][0], &endpoint);

                assert_int_equal(r, table[i][1] ? 0 : -EINVAL);
                if (!streq(endpoint, table[i][1]))
                        fail_msg("'%s' became '%s'", table[i][0], endpoint ?: "");
        }
}

int main(void) {
        const struct CMUnitTest tests[] = {
                cmocka_unit_test(test_member),
                cmocka_unit_test(test_text),
        };

        return cmocka_run_group_tests(tests, NULL, NULL);
}
