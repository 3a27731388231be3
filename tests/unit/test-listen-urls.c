/* SPDX-License-Identifier: LGPL-2.1-or-later */

#include "basic/listen-urls.h"
#include "test-util.h"

static void test_list(void **state) {
        const char *urls = " unix://etcd:1,http://localhost:2381 ,, http://,https://name:1,https://[0:0::1]:2379,";
        ListenUrl url;

        assert_true(listen_urls_next(&urls, &url));
        assert_true(streq(url.address, "127.0.0.1") && url.port == 2381 && !url.tls);
        assert_true(listen_urls_next(&urls, &url));
        assert_true(streq(url.address, "::1") && url.port == 2379 && url.tls);
        assert_false(listen_urls_next(&urls, &url));
        assert_false(listen_urls_next(&(const char *){ NULL }, &url));
}

static bool is_taken(const char *wanted, const char *open) {
        ListenUrl a, b;

        assert_true(listen_urls_next(&wanted, &a));
        assert_true(listen_urls_next(&open, &b));
        return listen_url_is_taken(&a, &b);
}

static void test_conflicts(void **state) {
        assert_true(is_taken("http://localhost:1", "https://127.0.0.1:1"));
        assert_true(is_taken("http://10.0.0.1:1", "https://[::ffff:10.0.0.1]:1"));
        assert_true(is_taken("http://10.0.0.1:1", "https://0.0.0.0:1"));
        assert_true(is_taken("http://10.0.0.1:1", "https://[::]:1"));
        assert_true(is_taken("http://0.0.0.0:1", "https://[::1]:1"));
        assert_false(is_taken("http://10.0.0.1:1", "https://127.0.0.1:1"));
        assert_false(is_taken("http://[::1]:1", "https://0.0.0.0:1"));
        assert_false(is_taken("http://0.0.0.0:1", "https://0.0.0.0:2"));
}

int main(void) {
        const struct CMUnitTest tests[] = {
                cmocka_unit_test(test_list),
                cmocka_unit_test(test_conflicts),
        };

        return cmocka_run_group_tests(tests, NULL, NULL);
}
