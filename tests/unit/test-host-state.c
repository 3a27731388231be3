/* SPDX-License-Identifier: LGPL-2.1-or-later */

/* Tests host_goes_down() against an imitation of systemd 239 whose boot has not finished. */

#include <pthread.h>
#include <sys/socket.h>
#include <systemd/sd-bus.h>

#include "test-util.h"

#include "basic/names.h"
#include "basic/string-util.h"
#include "systemd/host-state.h"

typedef struct ShutdownTarget {
        const char *state; /* NULL if the unit is not loaded */
        const char *job_type;
} ShutdownTarget;

static int client_fd = -EBADF;

int __wrap_sd_bus_open_system(sd_bus **ret);
int __wrap_sd_bus_open_system(sd_bus **ret) {
        if (client_fd < 0)
                return -ECONNREFUSED;

        assert_true(sd_bus_new(ret) >= 0);
        assert_true(sd_bus_set_fd(*ret, client_fd, client_fd) >= 0);
        assert_true(sd_bus_set_anonymous(*ret, true) >= 0);
        client_fd = -EBADF;
        return sd_bus_start(*ret);
}

static int on_call(sd_bus_message *call, void *userdata, sd_bus_error *error) {
        const ShutdownTarget *target = userdata;
        const char *pattern;

        if (sd_bus_message_is_method_call(call, "org.freedesktop.DBus.Properties", "Get"))
                return sd_bus_reply_method_return(call, "v", "s", "starting");
        if (!sd_bus_message_is_method_call(call, SYSTEMD_MANAGER, "ListUnitsByPatterns"))
                return 0;

        if (sd_bus_message_read(call, "asas", 0, 1, &pattern) < 0 || !streq(pattern, "shutdown.target") ||
            !target->state)
                return sd_bus_reply_method_return(call, "a(ssssssouso)", 0);

        return sd_bus_reply_method_return(call, "a(ssssssouso)", 1, pattern, "Shutdown", "loaded", target->state,
                                          "dead", "", SYSTEMD_PATH "/unit/shutdown_2etarget",
                                          *target->job_type ? 7U : 0U, target->job_type, "/");
}

static void *serve(void *bus) {
        int r;

        while ((r = sd_bus_process(bus, NULL)) >= 0)
                if (r == 0 && sd_bus_wait(bus, UINT64_MAX) < 0)
                        break;
        return NULL;
}

static bool goes_down_with(ShutdownTarget target) {
        _cleanup_(sd_bus_unrefp) sd_bus *server = NULL;
        pthread_t thread;
        sd_id128_t id;
        int pair[2];
        bool result;

        assert_int_equal(socketpair(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC | SOCK_NONBLOCK, 0, pair), 0);
        assert_true(sd_id128_randomize(&id) >= 0);
        assert_true(sd_bus_new(&server) >= 0);
        assert_true(sd_bus_set_fd(server, pair[0], pair[0]) >= 0);
        assert_true(sd_bus_set_server(server, true, id) >= 0);
        assert_true(sd_bus_set_anonymous(server, true) >= 0);
        assert_true(sd_bus_add_object(server, NULL, SYSTEMD_PATH, on_call, &target) >= 0);
        assert_true(sd_bus_start(server) >= 0);
        assert_int_equal(pthread_create(&thread, NULL, serve, server), 0);

        client_fd = pair[1];
        result = host_goes_down();

        assert_int_equal(pthread_join(thread, NULL), 0);
        return result;
}

static void test_shutdown_during_the_boot(void **state) {
        assert_true(goes_down_with((ShutdownTarget){ "inactive", "start" }));
        assert_true(goes_down_with((ShutdownTarget){ "active", "" }));
}

static void test_boot_is_no_shutdown(void **state) {
        assert_false(goes_down_with((ShutdownTarget){ "inactive", "" }));
        assert_false(goes_down_with((ShutdownTarget){ .state = NULL }));

        /* The start of an ordinary unit queues this job, because the unit conflicts with the target. */
        assert_false(goes_down_with((ShutdownTarget){ "inactive", "stop" }));
}

static void test_unreachable_bus_is_no_shutdown(void **state) {
        assert_false(host_goes_down());
}

int main(void) {
        const struct CMUnitTest tests[] = {
                cmocka_unit_test(test_shutdown_during_the_boot),
                cmocka_unit_test(test_boot_is_no_shutdown),
                cmocka_unit_test(test_unreachable_bus_is_no_shutdown),
        };

        return cmocka_run_group_tests(tests, NULL, NULL);
}
