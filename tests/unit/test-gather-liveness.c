/* SPDX-License-Identifier: LGPL-2.1-or-later */

/* How long members are watched before their quorum counts as lost. The clock is simulated. */

#include <time.h>

#include "test-util.h"

#include "inspect/gather.h"
#include "protocol/deadlines.h"

#define NEVER UINT64_MAX
#define MOST_MEMBERS 7U

/* The survivor always answers. Each request to another member times out until `back_at`. */
static char survivor[] = "https://10.0.0.1:2379", other[] = "https://10.0.0.2:2379";
static uint64_t elapsed, back_at;

int __wrap_clock_gettime(clockid_t clock, struct timespec *ret);
int __wrap_sleep_or_cancel(int cancel_fd, uint64_t usec);
int __wrap_etcd_has_leader(EtcdClient *c, const char *endpoint, uint64_t timeout, Error **reterr);
int __wrap_etcd_metrics(EtcdClient *c, const char *endpoint, uint64_t timeout, EtcdMetrics *ret, Error **reterr);

int __wrap_clock_gettime(clockid_t clock, struct timespec *ret) {
        *ret = (struct timespec){ .tv_sec = (time_t) (1000 + elapsed / USEC_PER_SEC) };
        return 0;
}

int __wrap_sleep_or_cancel(int cancel_fd, uint64_t usec) {
        elapsed += usec;
        return 0;
}

int __wrap_etcd_has_leader(EtcdClient *c, const char *endpoint, uint64_t timeout, Error **reterr) {
        if (streq(endpoint, survivor) || elapsed >= back_at)
                return 0;

        elapsed += timeout;
        return fail(reterr, -ETIMEDOUT, "timed out");
}

int __wrap_etcd_metrics(EtcdClient *c, const char *endpoint, uint64_t timeout, EtcdMetrics *ret, Error **reterr) {
        return __wrap_etcd_has_leader(c, endpoint, timeout, reterr);
}

/* Watches the survivor and `n_off` other members. Returns whether a majority is alive at the end. */
static bool watch(size_t n_off, uint64_t off_until) {
        ViewMember members[MOST_MEMBERS] = {};
        View v = { .cluster = { .members = members, .n_members = 1 + n_off } };

        FOREACH_VIEW_MEMBER (m, &v) {
                m->peer_url = m->endpoint = m == members ? survivor : other;
                m->health = MEMBER_NO_ANSWER;
        }
        elapsed = 0;
        back_at = off_until;

        assert_int_equal(inspect_quorum(&(Inspector){ .cancel_fd = -1 }, &v), 0);

        FOREACH_VIEW_MEMBER (m, &v)
                free(m->error);
        return view_majority_is_alive(&v);
}

static void test_members_that_return_are_seen(void **state) {
        for (size_t n_off = 1; n_off < MOST_MEMBERS; n_off++)
                for (uint64_t seconds = 0; seconds <= 12; seconds++)
                        assert_true(watch(n_off, seconds * USEC_PER_SEC));
}

/* Each lost member gets a first request, and a last one at both of its ports. Other rounds add at most 15 s. */
static void test_further_lost_members_need_fewer_rounds(void **state) {
        for (size_t n_off = 1; n_off < MOST_MEMBERS; n_off++) {
                uint64_t least = 3 * n_off * LIVENESS_TIMEOUT;

                assert_false(watch(n_off, NEVER));
                assert_in_range(elapsed, least, least + 15 * USEC_PER_SEC);
        }
}

int main(void) {
        const struct CMUnitTest tests[] = {
                cmocka_unit_test(test_members_that_return_are_seen),
                cmocka_unit_test(test_further_lost_members_need_fewer_rounds),
        };

        return cmocka_run_group_tests(tests, NULL, NULL);
}
