/* SPDX-License-Identifier: LGPL-2.1-or-later */

/* unit_run() against a systemd that does what the test wants: a thread on the other end of a socket pair. */

#include <pthread.h>
#include <sys/socket.h>
#include <systemd/sd-event.h>

#include "test-util.h"

#include "basic/names.h"
#include "basic/string-util.h"
#include "systemd/transient-unit.h"
#include "systemd/unit-run.h"

#define UNIT "dh-etcd.service"
#define OUR_JOB SYSTEMD_PATH "/job/7"
#define OTHER_JOB SYSTEMD_PATH "/job/6"
#define LONG (20 * USEC_PER_SEC)

/* What the false systemd does with a call that makes a job. */
typedef enum Manner {
        ANSWER_THEN_END,
        END_THEN_ANSWER,  /* the job is gone before we know its name */
        OTHERS_END_FIRST, /* jobs of the same unit and of others */
        MANY_OTHERS_END_FIRST,
        FORGED_END_FIRST, /* another account addresses a signal to us */
        ANSWER_ONLY,      /* the job never ends */
        NOTHING,          /* no answer */
        ERROR,
        HANG_UP, /* after the answer */
        HANG_UP_AT_ONCE,
        LOSE_REQUEST,  /* the bus reports that systemd has disconnected, and the unit has somebody else's job */
        NAME_IS_STALE, /* an ended unit keeps its name until a reference to it is released */
} Manner;

typedef struct Fixture {
        sd_event *event, *server_event;
        sd_bus *client, *server;
        pthread_t thread;
        Manner manner;
        const char *result, *error_name;
        unsigned subscribed, reloaded, referenced, released;
        unsigned failing_queries, failing_attachments; /* so many of the next calls get an error */
        bool other_job_has_ended;
} Fixture;

/* ---- the false systemd ---- */

static void send_removed_to(Fixture *f, const char *destination, const char *job, const char *unit,
                            const char *result) {
        _cleanup_(sd_bus_message_unrefp) sd_bus_message *m = NULL;

        assert_true(sd_bus_message_new_signal(f->server, &m, SYSTEMD_PATH, SYSTEMD_MANAGER, "JobRemoved") >= 0);
        assert_true(sd_bus_message_append(m, "uoss", UINT32_C(7), job, unit, result) >= 0);
        assert_true(sd_bus_message_set_sender(m, SYSTEMD_SERVICE) >= 0);
        assert_true(sd_bus_send_to(f->server, m, destination, NULL) >= 0);
}

static void send_removed(Fixture *f, const char *job, const char *unit, const char *result) {
        send_removed_to(f, /* destination= */ NULL, job, unit, result);
}

static int on_hang_up(sd_event_source *s, void *userdata) {
        Fixture *f = userdata;

        sd_event_source_unref(s);
        (void) sd_bus_flush(f->server);
        sd_bus_close(f->server);
        return 0;
}

static void hang_up(Fixture *f) {
        sd_event_source *s;

        assert_true(sd_event_add_defer(f->server_event, &s, on_hang_up, f) >= 0);
}

static int on_job_call(sd_bus_message *m, void *userdata, sd_bus_error *reterr) {
        Fixture *f = userdata;

        switch (f->manner) {
        case NOTHING:
                return 1;
        case HANG_UP_AT_ONCE:
                hang_up(f);
                return 1;
        case ERROR:
                return sd_bus_error_set(reterr, f->error_name, "as the test wants it");
        case LOSE_REQUEST:
                if (!sd_bus_message_is_method_call(m, NULL, "GetJob"))
                        return sd_bus_error_set(reterr, SD_BUS_ERROR_NO_REPLY, "Remote peer disconnected");
                if (f->failing_attachments > 0) {
                        f->failing_attachments--;
                        return sd_bus_error_set(reterr, SD_BUS_ERROR_SERVICE_UNKNOWN, "systemd is not on the bus yet");
                }
                f->other_job_has_ended = true;
                send_removed(f, OTHER_JOB, UNIT, "done");
                return sd_bus_reply_method_return(m, "o", OTHER_JOB);
        case NAME_IS_STALE:
                if (f->released == 0)
                        return sd_bus_error_set(reterr, "org.freedesktop.systemd1.UnitExists", "already loaded");
                break;
        case END_THEN_ANSWER:
                send_removed(f, OUR_JOB, UNIT, f->result);
                return sd_bus_reply_method_return(m, "o", OUR_JOB);
        case OTHERS_END_FIRST:
                send_removed(f, OTHER_JOB, UNIT, "canceled");
                send_removed(f, SYSTEMD_PATH "/job/5", "other.service", "failed");
                break;
        case MANY_OTHERS_END_FIRST:
                for (unsigned i = 0; i < 100; i++)
                        send_removed(f, OTHER_JOB, UNIT, "canceled");
                break;
        case FORGED_END_FIRST:
                send_removed_to(f, ":1.7", OUR_JOB, UNIT, "done");
                break;
        default:
                break;
        }

        assert_true(sd_bus_reply_method_return(m, "o", OUR_JOB) >= 0);
        if (f->manner == HANG_UP)
                hang_up(f);
        else if (f->manner != ANSWER_ONLY) {
                send_removed(f, OTHER_JOB, UNIT, "failed");
                send_removed(f, OUR_JOB, UNIT, f->result);
        }
        return 1;
}

static int on_subscribe(sd_bus_message *m, void *userdata, sd_bus_error *reterr) {
        ((Fixture *) userdata)->subscribed++;
        return sd_bus_error_set(reterr, "org.freedesktop.systemd1.AlreadySubscribed", "Client is already subscribed.");
}

static int on_enable(sd_bus_message *m, void *userdata, sd_bus_error *reterr) {
        Fixture *f = userdata;

        if (f->manner == ERROR)
                return sd_bus_error_set(reterr, f->error_name, "as the test wants it");
        return sd_bus_reply_method_return(m, "ba(sss)", 1, 0);
}

static int on_reload(sd_bus_message *m, void *userdata, sd_bus_error *reterr) {
        ((Fixture *) userdata)->reloaded++;
        return sd_bus_reply_method_return(m, NULL);
}

static int on_reference(sd_bus_message *m, void *userdata, sd_bus_error *reterr) {
        ((Fixture *) userdata)->referenced++;
        return sd_bus_reply_method_return(m, NULL);
}

static int on_release(sd_bus_message *m, void *userdata, sd_bus_error *reterr) {
        ((Fixture *) userdata)->released++;
        return sd_bus_reply_method_return(m, NULL);
}

static int on_unit_properties(sd_bus_message *m, void *userdata, sd_bus_error *reterr) {
        Fixture *f = userdata;

        if (f->failing_queries > 0) {
                f->failing_queries--;
                return sd_bus_error_set(reterr, SD_BUS_ERROR_SERVICE_UNKNOWN, "systemd is not on the bus yet");
        }

        return sd_bus_reply_method_return(m, "a{sv}", 4, "LoadState", "s", "loaded", "ActiveState", "s", "active",
                                          "SubState", "s", "running", "Job", "(uo)", f->other_job_has_ended ? 0 : 6,
                                          OTHER_JOB);
}

static const sd_bus_vtable systemd[] = {
        SD_BUS_VTABLE_START(0),
        SD_BUS_METHOD("StartUnit", "ss", "o", on_job_call, SD_BUS_VTABLE_UNPRIVILEGED),
        SD_BUS_METHOD("StartTransientUnit", "ssa(sv)a(sa(sv))", "o", on_job_call, SD_BUS_VTABLE_UNPRIVILEGED),
        SD_BUS_METHOD("StopUnit", "ss", "o", on_job_call, SD_BUS_VTABLE_UNPRIVILEGED),
        SD_BUS_METHOD("RefUnit", "s", "", on_reference, SD_BUS_VTABLE_UNPRIVILEGED),
        SD_BUS_METHOD("UnrefUnit", "s", "", on_release, SD_BUS_VTABLE_UNPRIVILEGED),
        SD_BUS_METHOD("GetJob", "u", "o", on_job_call, SD_BUS_VTABLE_UNPRIVILEGED),
        SD_BUS_METHOD("Subscribe", "", "", on_subscribe, SD_BUS_VTABLE_UNPRIVILEGED),
        SD_BUS_METHOD("EnableUnitFiles", "asbb", "ba(sss)", on_enable, SD_BUS_VTABLE_UNPRIVILEGED),
        SD_BUS_METHOD("Reload", "", "", on_reload, SD_BUS_VTABLE_UNPRIVILEGED),
        SD_BUS_VTABLE_END,
};

/* ---- the fixture ---- */

static void *serve(void *userdata) {
        Fixture *f = userdata;

        while (sd_bus_is_open(f->server) > 0 && sd_event_run(f->server_event, UINT64_MAX) >= 0)
                ;
        return NULL;
}

static int setup(void **state) {
        Fixture *f = calloc(1, sizeof(Fixture));
        sd_id128_t id;
        int pair[2];

        assert_non_null(f);
        assert_int_equal(socketpair(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC | SOCK_NONBLOCK, 0, pair), 0);
        assert_true(sd_event_new(&f->event) >= 0);
        assert_true(sd_event_new(&f->server_event) >= 0);
        assert_true(sd_id128_randomize(&id) >= 0);

        assert_true(sd_bus_new(&f->server) >= 0);
        assert_true(sd_bus_set_fd(f->server, pair[0], pair[0]) >= 0);
        assert_true(sd_bus_set_server(f->server, true, id) >= 0);
        assert_true(sd_bus_set_anonymous(f->server, true) >= 0);
        assert_true(sd_bus_start(f->server) >= 0);
        assert_true(sd_bus_attach_event(f->server, f->server_event, 0) >= 0);
        assert_true(sd_bus_add_object_vtable(f->server, NULL, SYSTEMD_PATH, SYSTEMD_MANAGER, systemd, f) >= 0);
        assert_true(sd_bus_add_fallback(f->server, NULL, SYSTEMD_PATH "/unit", on_unit_properties, f) >= 0);
        assert_int_equal(pthread_create(&f->thread, NULL, serve, f), 0);

        assert_true(sd_bus_new(&f->client) >= 0);
        assert_true(sd_bus_set_fd(f->client, pair[1], pair[1]) >= 0);
        assert_true(sd_bus_set_anonymous(f->client, true) >= 0);
        assert_true(sd_bus_start(f->client) >= 0);
        assert_true(sd_bus_attach_event(f->client, f->event, 0) >= 0);

        f->result = "done";
        *state = f;
        return 0;
}

static int teardown(void **state) {
        Fixture *f = *state;

        sd_bus_flush(f->client);
        sd_bus_close(f->client);
        assert_int_equal(pthread_join(f->thread, NULL), 0);
        sd_bus_close(f->server);
        sd_bus_unref(f->client);
        sd_bus_unref(f->server);
        sd_event_unref(f->event);
        sd_event_unref(f->server_event);
        free(f);
        return 0;
}

/* Starts the unit, or waits for job 7. */
static void expect(Fixture *f, const char *method, uint64_t timeout, int error, const char *word, const char *says) {
        _cleanup_(sd_bus_message_unrefp) sd_bus_message *m = NULL;
        _cleanup_free_ char *result = NULL;
        _cleanup_free_ Error *why = NULL;

        assert_true(sd_bus_message_new_method_call(f->client, &m, SYSTEMD_SERVICE, SYSTEMD_PATH, SYSTEMD_MANAGER,
                                                   method) >= 0);
        if (streq(method, "GetJob"))
                assert_true(sd_bus_message_append(m, "u", 7) >= 0);
        else
                assert_true(sd_bus_message_append(m, "ss", UNIT, "replace") >= 0);
        assert_int_equal(unit_run(f->client, m, UNIT, timeout, &result, &why), error);
        if (word)
                assert_string_equal(result, word);
        else
                assert_null(result);
        if (error < 0)
                assert_non_null(strstr(text_of(why), says));
        else
                assert_null(why);
}

/* ---- the tests ---- */

static void test_result_strings(void **state) {
        static const struct {
                const char *result;
                int error;
        } cases[] = {
                { "done", 0 },
                { "canceled", -ECANCELED },
                { "timeout", -ETIMEDOUT },
                { "failed", -EIO },
                { "dependency", -EIO },
                { "skipped", -ENOEXEC },
                { "invalid", -ENOEXEC },
                { "assert", -EPROTO },
                { "unsupported", -EOPNOTSUPP },
                { "collected", -ECANCELED },
                { "once", -ENOEXEC },
                { "frozen", -EDEADLK },
                { "concurrency", -EBUSY },
                { "from-the-future", -EPROTO },
                { "", -EPROTO },
        };

        for (size_t i = 0; i < ELEMENTSOF(cases); i++) {
                const char *meaning = NULL;
                void *fixture;
                Fixture *f;

                assert_int_equal(unit_job_result_check(cases[i].result, &meaning), cases[i].error);
                assert_non_null(meaning);

                assert_int_equal(setup(&fixture), 0);
                f = fixture;
                f->result = cases[i].result;
                expect(f, "StartUnit", LONG, cases[i].error, cases[i].result, meaning);
                assert_int_equal(f->subscribed, 1);
                teardown(&fixture);
        }
        assert_int_equal(unit_job_result_check(NULL, &(const char *){ NULL }), -EPROTO);
}

static void test_manners(void **state) {
        static const struct {
                Manner manner;
                int error;
                const char *word;
                uint64_t timeout;
        } cases[] = {
                { ANSWER_THEN_END, -EIO, "failed", LONG },
                { END_THEN_ANSWER, -EIO, "failed", LONG },
                { OTHERS_END_FIRST, -EIO, "failed", LONG },
                { MANY_OTHERS_END_FIRST, -EIO, "failed", LONG },
                { FORGED_END_FIRST, -EIO, "failed", LONG },
                { ANSWER_ONLY, -ETIMEDOUT, "timeout", 50 * USEC_PER_MSEC },
                { NOTHING, -ETIMEDOUT, "timeout", 50 * USEC_PER_MSEC },
                { HANG_UP, -ECONNRESET, NULL, LONG },
                { HANG_UP_AT_ONCE, -ECONNRESET, NULL, LONG },
        };

        for (size_t i = 0; i < ELEMENTSOF(cases); i++) {
                void *fixture;
                Fixture *f;

                assert_int_equal(setup(&fixture), 0);
                f = fixture;
                f->manner = cases[i].manner;
                f->result = "failed";
                expect(f, "StartUnit", cases[i].timeout, cases[i].error, cases[i].word,
                       cases[i].word ? UNIT : "the result of " UNIT " is unknown");
                teardown(&fixture);
        }
}

static void test_errors(void **state) {
        static const struct {
                const char *name;
                int error;
        } cases[] = {
                { "org.freedesktop.systemd1.UnitExists", -EEXIST },
                { "org.freedesktop.systemd1.NoSuchUnit", -ENOENT },
                { "org.freedesktop.systemd1.NoSuchJob", -ENXIO },
                { "org.freedesktop.systemd1.UnitMasked", -ERFKILL },
                { SD_BUS_ERROR_ACCESS_DENIED, -EACCES },
                { "org.example.Unheard", -EIO },
        };

        for (size_t i = 0; i < ELEMENTSOF(cases); i++) {
                void *fixture;
                Fixture *f;

                assert_int_equal(setup(&fixture), 0);
                f = fixture;
                f->manner = ERROR;
                f->error_name = cases[i].name;
                expect(f, "GetJob", LONG, cases[i].error, NULL, "as the test wants it");
                teardown(&fixture);
        }
}

static void test_inferred_results(void **state) {
        static const struct {
                const char *method;
                bool accepted;
                const char *load, *active, *result, *type, *expected;
        } cases[] = {
                { "StartTransientUnit", true, "not-found", "inactive", "success", "", NULL },
                { "StartTransientUnit", false, "loaded", "active", "success", "oneshot", "done" },
                { "StartTransientUnit", true, "loaded", "inactive", "success", "oneshot", "done" },
                { "StartTransientUnit", true, "loaded", "failed", "timeout", "oneshot", "failed" },
                { "RestartUnit", true, "loaded", "active", "success", "notify", "done" },
                { "RestartUnit", false, "loaded", "active", "success", "notify", NULL },
                { "StartUnit", true, "loaded", "activating", "exit-code", "notify", "failed" },
                { "StartUnit", true, "loaded", "inactive", "success", "notify", "canceled" },
                { "StopUnit", false, "not-found", "inactive", "success", "", "done" },
                { "StopUnit", true, "loaded", "active", "success", "notify", NULL },
        };

        for (size_t i = 0; i < ELEMENTSOF(cases); i++) {
                const UnitState unit = {
                        .load_state = (char *) cases[i].load,
                        .active_state = (char *) cases[i].active,
                        .result = (char *) cases[i].result,
                        .type = (char *) cases[i].type,
                        .exec_main_code = CLD_EXITED,
                };

                assert_string_equal(unit_infer_job_result(cases[i].method, cases[i].accepted, &unit) ?: "unknown",
                                    cases[i].expected ?: "unknown");
        }
}

/* The other job has started the unit. Its success says nothing about the request that was lost. */
static void test_lost_stop(void **state) {
        Fixture *f = *state;

        f->manner = LOSE_REQUEST;
        expect(f, "StopUnit", LONG, -ECONNRESET, /* word= */ NULL, "is unknown");
        assert_true(f->other_job_has_ended);
}

static void test_lost_reply_for_transient_unit(void **state) {
        const TransientUnit u = { .name = UNIT, .argv = (const char *const[]){ "/bin/true", NULL } };
        Fixture *f = *state;

        f->manner = LOSE_REQUEST;
        assert_int_equal(transient_unit_run(f->client, &u, LONG, NULL, NULL), 0);
        assert_int_equal(f->referenced, 1);
}

static void test_failed_queries_are_repeated(void **state) {
        const TransientUnit u = { .name = UNIT, .argv = (const char *const[]){ "/bin/true", NULL } };
        Fixture *f = *state;

        f->manner = LOSE_REQUEST;
        f->failing_queries = 2;
        f->failing_attachments = 1;
        assert_int_equal(transient_unit_run(f->client, &u, LONG, NULL, NULL), 0);
        assert_int_equal(f->failing_queries + f->failing_attachments, 0);
        assert_int_equal(f->referenced, 1);
}

static void test_failed_queries_have_a_deadline(void **state) {
        Fixture *f = *state;

        f->manner = LOSE_REQUEST;
        f->failing_queries = UINT_MAX;
        expect(f, "StartUnit", USEC_PER_SEC, -ECONNRESET, /* word= */ NULL, "is unknown");
}

static void test_name_is_taken(void **state) {
        const TransientUnit u = { .name = UNIT, .argv = (const char *const[]){ "/bin/true", NULL } };
        Fixture *f = *state;

        f->manner = NAME_IS_STALE;
        assert_int_equal(transient_unit_run(f->client, &u, LONG, NULL, NULL), 0);

        f->manner = ERROR;
        f->error_name = "org.freedesktop.systemd1.UnitExists";
        assert_int_equal(transient_unit_run(f->client, &u, LONG, NULL, NULL), -EEXIST);
        assert_int_equal(f->referenced, f->released);
}

static void test_attach(void **state) {
        Fixture *f = *state;

        assert_int_equal(unit_run_attach(f->client, 7, UNIT, LONG, NULL), 0);
        assert_int_equal(unit_run_verb(f->client, "StartUnit", UNIT, LONG, NULL), 0);
}

static void test_transient(void **state) {
        const TransientUnit u = { .name = UNIT, .argv = (const char *const[]){ "/bin/true", NULL } };
        Fixture *f = *state;

        assert_int_equal(transient_unit_run(f->client, &u, LONG, NULL, NULL), 0);
}

static void test_enable_reloads(void **state) {
        Fixture *f = *state;

        assert_int_equal(unit_run_enable(f->client, true, UNIT, LONG, NULL), 0);
        assert_int_equal(f->reloaded, 1);
}

static void test_enable_fails(void **state) {
        Fixture *f = *state;

        f->manner = ERROR;
        f->error_name = SD_BUS_ERROR_FILE_NOT_FOUND;
        assert_int_equal(unit_run_enable(f->client, true, UNIT, LONG, NULL), -ENOENT);
        assert_int_equal(f->reloaded, 0);
}

/* What ends after a wait was given up is not taken for the end of the next. */
static void test_late_end(void **state) {
        Fixture *f = *state;

        f->manner = ANSWER_ONLY;
        expect(f, "StartUnit", 50 * USEC_PER_MSEC, -ETIMEDOUT, "timeout", UNIT);
        f->manner = ANSWER_THEN_END; /* the end of the other job comes first */
        expect(f, "StartUnit", LONG, 0, "done", NULL);
}

int main(void) {
        const struct CMUnitTest tests[] = {
                cmocka_unit_test(test_result_strings),
                cmocka_unit_test(test_manners),
                cmocka_unit_test(test_errors),
                cmocka_unit_test(test_inferred_results),
                cmocka_unit_test_setup_teardown(test_lost_stop, setup, teardown),
                cmocka_unit_test_setup_teardown(test_lost_reply_for_transient_unit, setup, teardown),
                cmocka_unit_test_setup_teardown(test_failed_queries_are_repeated, setup, teardown),
                cmocka_unit_test_setup_teardown(test_failed_queries_have_a_deadline, setup, teardown),
                cmocka_unit_test_setup_teardown(test_name_is_taken, setup, teardown),
                cmocka_unit_test_setup_teardown(test_attach, setup, teardown),
                cmocka_unit_test_setup_teardown(test_transient, setup, teardown),
                cmocka_unit_test_setup_teardown(test_enable_reloads, setup, teardown),
                cmocka_unit_test_setup_teardown(test_enable_fails, setup, teardown),
                cmocka_unit_test_setup_teardown(test_late_end, setup, teardown),
        };

        return cmocka_run_group_tests(tests, NULL, NULL);
}
