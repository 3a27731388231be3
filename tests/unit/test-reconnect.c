/* SPDX-License-Identifier: LGPL-2.1-or-later */

/* When logins are tried again. The clock is simulated, so waiting takes no time. */

#include <time.h>

#include "test-util.h"

#include "protocol/deadlines.h"
#include "remote/reconnect.h"
#include "remote/ssh-failure.h"

#define START 1000
#define FOREVER 100000U
#define CANCEL_FD 99

/* All times are seconds since the start of the test. */
static struct World {
        Reconnector *reconnector;
        uint64_t patience;
        LoginFault fault;
        unsigned now, fault_ends, canceled_at;
        unsigned attempts[256], n_attempts;
        unsigned n_waits, n_returns;
} world;

int __wrap_clock_gettime(clockid_t clock, struct timespec *ret);
int __wrap_sleep_or_cancel(int cancel_fd, uint64_t usec);
bool __wrap_host_goes_down(void);

int __wrap_clock_gettime(clockid_t clock, struct timespec *ret) {
        *ret = (struct timespec){ .tv_sec = START + world.now };
        return 0;
}

int __wrap_sleep_or_cancel(int cancel_fd, uint64_t usec) {
        if (cancel_fd == CANCEL_FD && world.now >= world.canceled_at)
                return -ECANCELED;

        world.now += (unsigned) (usec / USEC_PER_SEC);
        return 0;
}

bool __wrap_host_goes_down(void) {
        return false;
}

static uint64_t patience(void *userdata, const LoginTarget *target, bool has_worked) {
        return world.patience;
}

static void on_wait(void *userdata, const LoginTarget *target, uint64_t until, const Error *why) {
        world.n_waits++;
}

static void on_return(void *userdata, const char *host, uint64_t waited) {
        world.n_returns++;
}

static void on_give_up(void *userdata) {
        world.patience = 0;
}

static int setup(void **state) {
        const ReconnectPolicy policy = { patience, on_wait, on_return, on_give_up, .limits_rejections = true };

        world = (struct World){ reconnector_new(&policy), FAULT_PATIENCE, .canceled_at = FOREVER };
        return 0;
}

static int teardown(void **state) {
        reconnector_free(world.reconnector);
        return 0;
}

static int attempt(void *userdata, LoginFault *ret_fault, Error **reterr) {
        assert_true(world.n_attempts < ELEMENTSOF(world.attempts));
        world.attempts[world.n_attempts++] = world.now;

        *ret_fault = world.now < world.fault_ends ? world.fault : LOGIN_FAULT_NONE;
        if (world.fault == LOGIN_FAULT_LOST)
                world.fault = LOGIN_FAULT_UNAVAILABLE;
        if (*ret_fault != LOGIN_FAULT_NONE)
                return fail(reterr, -EHOSTUNREACH, "the real cause");
        return 0;
}

static int log_in(Error **reterr) {
        return reconnector_run(world.reconnector, &(LoginTarget){ "10.0.0.2", .cancel_fd = CANCEL_FD }, attempt, NULL,
                               reterr);
}

static void begin_fault(LoginFault fault, unsigned seconds) {
        world.fault = fault;
        world.fault_ends = world.now + seconds;
        world.n_attempts = 0;
}

static void test_short_faults_pass(void **state) {
        assert_int_equal(log_in(NULL), 0);

        for (LoginFault fault = LOGIN_FAULT_LOST; fault <= LOGIN_FAULT_DENIED; fault++) {
                world.n_waits = world.n_returns = 0;
                begin_fault(fault, 30);
                assert_int_equal(log_in(NULL), 0);
                assert_int_equal(world.n_waits, 1);
                assert_int_equal(world.n_returns, 1);
        }
}

static void test_lasting_fault_is_waited_for_once(void **state) {
        begin_fault(LOGIN_FAULT_UNAVAILABLE, FOREVER);

        for (unsigned call = 0; call < 3; call++) {
                _cleanup_free_ Error *why = NULL;

                assert_int_equal(log_in(&why), -EHOSTUNREACH);
                assert_string_equal(text_of(why), "the real cause (waited 60 s)");
                assert_int_equal(world.now, 60);
        }
}

static void test_rejections_are_limited_across_calls(void **state) {
        static const unsigned expected[] = { 0, 5, 20, 45, 105 };

        for (begin_fault(LOGIN_FAULT_REJECTED, FOREVER); world.now < 150; world.now++)
                assert_int_equal(log_in(NULL), -EHOSTUNREACH);

        assert_int_equal(world.n_attempts, ELEMENTSOF(expected));
        assert_memory_equal(world.attempts, expected, sizeof(expected));
}

static void test_wrong_keys_are_not_repeated(void **state) {
        begin_fault(LOGIN_FAULT_FINAL, 1);
        assert_int_equal(log_in(NULL), -EHOSTUNREACH);
        assert_int_equal(world.n_attempts, 1);

        begin_fault(LOGIN_FAULT_DENIED, 1);
        assert_int_equal(log_in(NULL), -EHOSTUNREACH);
        assert_int_equal(world.n_attempts, 1);
}

static void test_without_patience(void **state) {
        world.patience = 0;
        begin_fault(LOGIN_FAULT_UNAVAILABLE, 1);
        assert_int_equal(log_in(NULL), -EHOSTUNREACH);
        assert_int_equal(world.now, 0);

        begin_fault(LOGIN_FAULT_LOST, FOREVER);
        assert_int_equal(log_in(NULL), -EHOSTUNREACH);
        assert_int_equal(world.now, 15);
}

typedef struct LongCall {
        unsigned losses;  /* how often the connection will still be lost */
        unsigned seconds; /* for which the connection works before each loss */
        unsigned outage;  /* the seconds for which the host is unreachable after each loss */
} LongCall;

static int attempt_long_call(void *userdata, LoginFault *ret_fault, Error **reterr) {
        LongCall *call = userdata;

        *ret_fault = LOGIN_FAULT_UNAVAILABLE;
        if (world.now < world.fault_ends)
                return fail(reterr, -EHOSTUNREACH, "no route");

        *ret_fault = LOGIN_FAULT_NONE;
        if (call->losses == 0)
                return 0;

        call->losses--;
        world.now += call->seconds;
        world.fault_ends = world.now + call->outage;
        *ret_fault = LOGIN_FAULT_LOST;
        return fail(reterr, -EHOSTUNREACH, "the connection was lost");
}

static int make_long_call(LongCall call) {
        return reconnector_run(world.reconnector, &(LoginTarget){ "10.0.0.2", .cancel_fd = CANCEL_FD },
                               attempt_long_call, &call, NULL);
}

static void test_each_loss_in_a_long_call_is_waited_for(void **state) {
        assert_int_equal(make_long_call((LongCall){ .losses = 3, .seconds = 300, .outage = 30 }), 0);
        assert_int_equal(world.n_waits, 3);

        world.patience = 0;
        assert_int_equal(make_long_call((LongCall){ .losses = 3, .seconds = 300, .outage = 10 }), 0);
}

static void test_endless_losses_end_the_call(void **state) {
        assert_int_equal(make_long_call((LongCall){ .losses = FOREVER, .seconds = 20 }), -EHOSTUNREACH);
        assert_in_range(world.now, 60, 300);

        assert_int_equal(world.patience, 0);
        assert_int_equal(make_long_call((LongCall){ .losses = FOREVER }), -EHOSTUNREACH);
}

static void test_cancellation_ends_the_wait(void **state) {
        world.canceled_at = 7;
        begin_fault(LOGIN_FAULT_REJECTED, FOREVER);
        assert_int_equal(log_in(NULL), -ECANCELED);
        assert_int_equal(world.now, 7);
}

static void test_classification(void **state) {
        static const struct {
                const char *output;
                LoginFault fault;
        } cases[] = {
                { "ssh: connect to host 10.0.0.2 port 22: Connection refused\r\n", LOGIN_FAULT_UNAVAILABLE },
                { "ssh: Could not resolve hostname a: Temporary failure in name resolution", LOGIN_FAULT_UNAVAILABLE },
                { "Connection closed by 10.0.0.2 port 22", LOGIN_FAULT_REJECTED },
                { "kex_exchange_identification: read: Connection reset by peer", LOGIN_FAULT_REJECTED },
                { "", LOGIN_FAULT_REJECTED },
                { "root@10.0.0.2: Permission denied (publickey).", LOGIN_FAULT_DENIED },
                { "Host key verification failed.", LOGIN_FAULT_FINAL },
                { "sh: systemd-stdio-bridge: command not found", LOGIN_FAULT_FINAL },
        };

        for (size_t i = 0; i < ELEMENTSOF(cases); i++)
                assert_int_equal(ssh_login_fault(cases[i].output), cases[i].fault);
}

int main(void) {
        const struct CMUnitTest tests[] = {
                cmocka_unit_test_setup_teardown(test_short_faults_pass, setup, teardown),
                cmocka_unit_test_setup_teardown(test_lasting_fault_is_waited_for_once, setup, teardown),
                cmocka_unit_test_setup_teardown(test_rejections_are_limited_across_calls, setup, teardown),
                cmocka_unit_test_setup_teardown(test_wrong_keys_are_not_repeated, setup, teardown),
                cmocka_unit_test_setup_teardown(test_without_patience, setup, teardown),
                cmocka_unit_test_setup_teardown(test_each_loss_in_a_long_call_is_waited_for, setup, teardown),
                cmocka_unit_test_setup_teardown(test_endless_losses_end_the_call, setup, teardown),
                cmocka_unit_test_setup_teardown(test_cancellation_ends_the_wait, setup, teardown),
                cmocka_unit_test(test_classification),
        };

        return cmocka_run_group_tests(tests, NULL, NULL);
}
