/* SPDX-License-Identifier: LGPL-2.1-or-later */

/* The plan of a node addition: its steps in order, its hosts from the member list, and what it will take. */

#include "basic/fs.h"
#include "engine/forecast.h"
#include "engine/hosts.h"
#include "engine/window.h"
#include "kinds/add/add.h"
#include "kinds/plans.h"
#include "test-util.h"
#include "txn/txn-internal.h"
#include "work-fixture.h"

#define GIB ((uint64_t) 1 << 30)
#define URL(n) "https://10.9.0." #n ":2380"

/* ---- the steps ---- */

static const char *const names[] = {
        "preflight", "lock", "backup",  "generate", "add-early", "trust-new-ca", "unpack", "add-learner",
        "start",     "sync", "promote", "finish",   "restart",   "verify",       "unlock",
};

/* With their names in a job of one node, and of two. */
static void test_expand(void **state) {
        static const char *const second[] = { "add-learner-2", "start-2", "sync-2", "promote-2" };
        _cleanup_(step_list_done) StepList one = {}, two = {};
        size_t first = 0, commits = 0;

        plan_expand(&plan_add, 1, &one);
        assert_int_equal(one.n, plan_add.n);
        for (size_t i = 0; i < one.n; i++) {
                assert_string_equal(one.steps[i]->name, names[i]);
                assert_true(step_is(one.steps[i], plan_add.steps[i]));
                assert_int_equal(one.steps[i]->node, plan_add.steps[i]->each_node);
                assert_int_equal(one.steps[i]->point_of_no_return, plan_add.steps[i]->point_of_no_return);
        }

        plan_expand(&plan_add, 2, &two);
        assert_int_equal(two.n, plan_add.n + ELEMENTSOF(second));
        while (!streq(two.steps[first]->name, second[0]))
                first++;
        assert_string_equal(two.steps[first - 1]->name, "promote");
        assert_string_equal(two.steps[first + ELEMENTSOF(second)]->name, "finish");
        for (size_t i = 0; i < ELEMENTSOF(second); i++) {
                assert_string_equal(two.steps[first + i]->name, second[i]);
                assert_int_equal(two.steps[first + i]->node, 2);
        }
        /* Only the last vote is the point of no return. */
        for (size_t i = 0; i < two.n; i++)
                commits += two.steps[i]->point_of_no_return;
        assert_int_equal(commits, 1);
        assert_true(two.steps[first + 3]->point_of_no_return);
}

static void test_steps(void **state) {
        assert_int_equal(plan_add.n, ELEMENTSOF(names));
        for (size_t i = 0; i < plan_add.n; i++) {
                const Step *s = plan_add.steps[i];

                assert_string_equal(s->name, names[i]);
                assert_non_null(s->title);
                assert_int_equal(s->refuses, s->apply == examine_apply || s->apply == lock_apply);
                assert_int_equal(s->point_of_no_return, s == &step_promote);
                assert_int_equal(s->happened != NULL, s->point_of_no_return);
        }
}

/* What changes something before the promotion says what the undo comes to. */
static void test_undo(void **state) {
        for (size_t i = 0; !plan_add.steps[i]->point_of_no_return; i++) {
                const Step *s = plan_add.steps[i];
                bool changes =
                        s->changes != 0 || s->apply == lock_apply || s == &step_add_early || s == &step_add_learner;

                assert_int_equal(s->undoes != NULL, changes);
        }
}

/* Each kind of job that locks other hosts knows by that whether they may have been asked. */
static void test_others_were_asked(void **state) {
        static const char *const locks[][2] = { { "add", "lock" },
                                                { "remove", "remove-lock" },
                                                { "repair", "repair-lock" } };

        for (size_t i = 0; i < ELEMENTSOF(locks); i++) {
                char dir[] = "/tmp/test-plan-XXXXXX";
                _cleanup_(work_freep) Work *w = NULL;
                TxnLog *log = NULL;

                assert_non_null(mkdtemp(dir));
                w = work_fixture(locks[i][0], NODES("10.9.0.2"), "{}", dir);
                assert_return_code(txn_log_open(dir, /* create= */ true, &log, NULL), 0);
                assert_return_code(txn_log_append(log, TXN_RECORD_INTENT, &(TxnRecord){ .step = locks[i][1] }, NULL),
                                   0);
                txn_log_free(log);
                assert_return_code(
                        txn_new(dir, w->steps.steps, w->steps.n, &work_ops, &(TxnLimits){}, w, &w->transaction, NULL),
                        0);
                assert_true(others_were_asked(w));
                assert_return_code(remove_tree(dir), 0);
        }
}

/* ---- the hosts ---- */

static void add_url(char ***urls, const char *address, size_t n, unsigned port) {
        _cleanup_free_ char *url = format("https://%.*s:%u", (int) n, address, port);

        assert_non_null(url);
        strv_append(urls, url);
}

/* "NAME ADDRESS…", a learner's with a '+' before it; a name of "" is one that has never started. */
static void read_member(const char *text, EtcdMember *m) {
        const char *name = text + (*text == '+'), *rest = strchr(name, ' ');

        m->learner = *text == '+';
        m->name = strndup(name, (size_t) (rest - name));
        assert_non_null(m->name);
        while (*rest) {
                size_t n = strcspn(++rest, " ");

                add_url(&m->peer_urls, rest, n, 2380);
                add_url(&m->client_urls, rest, n, 2379);
                rest += n;
        }
}

static EtcdMembers *make_members(const char *const *list) {
        EtcdMembers *m = calloc(1, sizeof(EtcdMembers));

        assert_non_null(m);
        m->items = calloc(4, sizeof(EtcdMember));
        assert_non_null(m->items);
        for (; list[m->n]; m->n++) {
                m->items[m->n].id = 0xa1 + m->n;
                read_member(list[m->n], m->items + m->n);
        }
        return m;
}

static Work *make_addition(const char *const *nodes, const char *options) {
        return work_fixture("add", nodes, options, "/nonexistent");
}

static char *joined_nodes(const Work *w) {
        _cleanup_strv_ char **nodes = NULL;

        FOREACH_HOST (h, w, HOSTS_ALL)
                strv_append(&nodes, h->address);
        return strv_join(nodes, " ");
}

static const Host *find_new(const Work *w, unsigned place) {
        FOREACH_HOST (h, w, HOSTS_ALL)
                if (h->joins == place)
                        return h;
        return NULL;
}

static void test_hosts(void **state) {
        static const struct {
                const char *members[4], *nodes[4];
                const char *new, *first, *last, *all; /* initial-cluster with the first new node, and with the last */
        } table[] = {
                { { "etcd-1 10.9.0.1" },
                  { "10.9.0.2" },
                  "etcd-2",
                  "etcd-1=" URL(1) ",etcd-2=" URL(2),
                  "etcd-1=" URL(1) ",etcd-2=" URL(2),
                  "10.9.0.1 10.9.0.2" },
                /* By number, whatever order etcd lists them in; a node that is added later has no part in it yet. */
                { { "etcd-2 10.9.0.2", "etcd-1 10.9.0.1" },
                  { "10.9.0.9", "10.9.0.5" },
                  "etcd-3",
                  "etcd-1=" URL(1) ",etcd-2=" URL(2) ",etcd-3=" URL(9),
                  "etcd-1=" URL(1) ",etcd-2=" URL(2) ",etcd-3=" URL(9) ",etcd-4=" URL(5),
                  "10.9.0.1 10.9.0.2 10.9.0.9 10.9.0.5" },
                /* A lost member's number is taken again, its prefix is everyone's. */
                { { "my-etcd-1 10.9.0.1", "my-etcd-3 10.9.0.3" },
                  { "10.9.0.7" },
                  "my-etcd-2",
                  "my-etcd-1=" URL(1) ",my-etcd-2=" URL(7) ",my-etcd-3=" URL(3),
                  "my-etcd-1=" URL(1) ",my-etcd-2=" URL(7) ",my-etcd-3=" URL(3),
                  "10.9.0.1 10.9.0.7 10.9.0.3" },
                /* Two gaps and two nodes, or one; and one gap, two nodes. */
                { { "etcd-1 10.9.0.1", "etcd-4 10.9.0.4" },
                  { "10.9.0.7", "10.9.0.6" },
                  "etcd-2",
                  "etcd-1=" URL(1) ",etcd-2=" URL(7) ",etcd-4=" URL(4),
                  "etcd-1=" URL(1) ",etcd-2=" URL(7) ",etcd-3=" URL(6) ",etcd-4=" URL(4),
                  "10.9.0.1 10.9.0.7 10.9.0.6 10.9.0.4" },
                { { "etcd-1 10.9.0.1", "etcd-4 10.9.0.4" },
                  { "10.9.0.7" },
                  "etcd-2",
                  "etcd-1=" URL(1) ",etcd-2=" URL(7) ",etcd-4=" URL(4),
                  "etcd-1=" URL(1) ",etcd-2=" URL(7) ",etcd-4=" URL(4),
                  "10.9.0.1 10.9.0.7 10.9.0.4" },
                { { "etcd-2 10.9.0.2" },
                  { "10.9.0.7", "10.9.0.6" },
                  "etcd-1",
                  "etcd-1=" URL(7) ",etcd-2=" URL(2),
                  "etcd-1=" URL(7) ",etcd-2=" URL(2) ",etcd-3=" URL(6),
                  "10.9.0.7 10.9.0.2 10.9.0.6" },
                { { "etcd-1 10.9.0.1" },
                  { "2001:db8::2" },
                  "etcd-2",
                  "etcd-1=" URL(1) ",etcd-2=https://[2001:db8::2]:2380",
                  "etcd-1=" URL(1) ",etcd-2=https://[2001:db8::2]:2380",
                  "10.9.0.1 2001:db8::2" },
        };

        for (size_t i = 0; i < ELEMENTSOF(table); i++) {
                _cleanup_(etcd_members_freep) EtcdMembers *members = make_members(table[i].members);
                _cleanup_(work_freep) Work *w = make_addition(table[i].nodes, "{}");
                _cleanup_free_ char *first = NULL, *last = NULL, *all = NULL;
                _cleanup_free_ Error *why = NULL;
                const Host *new;
                unsigned number = 0;

                if (preflight_plan_hosts(w, members, &why) < 0)
                        fail_msg("row %zu: %s", i, text_of(why));
                new = find_new(w, 1);
                first = work_initial_cluster(w, new);
                last = work_initial_cluster(w, NULL);
                all = joined_nodes(w);
                assert_string_equal(first, table[i].first);
                assert_string_equal(last, table[i].last);
                assert_string_equal(all, table[i].all);
                assert_int_equal(work_members(w), members->n);
                assert_string_equal(new->name, table[i].new);
                assert_string_equal(new->address, table[i].nodes[0]);
                assert_false(host_is_member(new));
                FOREACH_HOST (h, w, HOSTS_PRESENT) {
                        assert_true(h->number > number);
                        number = h->number;
                        assert_int_equal(h->joins > 0, !host_is_member(h));
                        assert_int_equal(h->member_id != 0, host_is_member(h));
                }
        }
}

static void test_hosts_refused(void **state) {
        static const struct {
                const char *members[4], *nodes[4];
                int error;
                const char *words;
        } table[] = {
                { { "etcd-1 10.9.0.1", "etcd-1 10.9.0.4" }, { "10.9.0.7" }, -EUCLEAN, "the same node number" },
                { { "etcd-1 10.9.0.1", "+etcd-2 10.9.0.2" }, { "10.9.0.7" }, -EBUSY, "member a2 is already a learner" },
                { { "etcd-1 10.9.0.1", " 10.9.0.2" }, { "10.9.0.7" }, -EHOSTDOWN, "etcdctl.sh member remove a2" },
                { { "etcd-1 10.9.0.1", "etcd-two 10.9.0.2" },
                  { "10.9.0.7" },
                  -EUCLEAN,
                  "'etcd-two' has no node number" },
                { { "etcd-1 10.9.0.1", "etcd-2x 10.9.0.2" }, { "10.9.0.7" }, -EUCLEAN, "'etcd-2x' has no node number" },
                { { "etcd-1 10.9.0.1", "etcd-2 10.9.0.2 10.9.0.3" }, { "10.9.0.7" }, -EUCLEAN, "exactly one peer URL" },
                { { "etcd-1 10.9.0.1", "etcd-2 name" }, { "10.9.0.7" }, -EUCLEAN, "exactly one peer URL" },
                { { "etcd-1 10.9.0.1", "etcd-2 10.9.0.2" },
                  { "10.9.0.2" },
                  -EEXIST,
                  "10.9.0.2 is already a member of the cluster" },
        };

        for (size_t i = 0; i < ELEMENTSOF(table); i++) {
                _cleanup_(etcd_members_freep) EtcdMembers *members = make_members(table[i].members);
                _cleanup_(work_freep) Work *w = make_addition(table[i].nodes, "{}");
                _cleanup_free_ Error *why = NULL;

                assert_int_equal(preflight_plan_hosts(w, members, &why), table[i].error);
                if (!strstr(text_of(why), table[i].words))
                        fail_msg("row %zu: %s", i, text_of(why));
        }
}

/* ---- the time ---- */

static Work *planned(const char *const *nodes, const char *options) {
        _cleanup_(etcd_members_freep) EtcdMembers *members =
                make_members((const char *const[]){ "etcd-1 10.9.0.1", NULL });
        Work *w = make_addition(nodes, options);

        assert_return_code(preflight_plan_hosts(w, members, NULL), 0);
        return w;
}

static const char *const one_node[] = { "10.9.0.2", NULL }, *const two_nodes[] = { "10.9.0.2", "10.9.0.3", NULL };

static void test_seconds(void **state) {
        _cleanup_(work_freep) Work *w = planned(one_node, "{}");
        unsigned backup = forecast_seconds(w, &step_backup), sync = forecast_seconds(w, &step_sync), slow;
        unsigned unpack = forecast_seconds(w, &step_unpack);

        w->db_size = 4 * GIB;
        assert_true(forecast_seconds(w, &step_backup) > backup);
        assert_true(forecast_seconds(w, &step_sync) > sync);
        assert_int_equal(forecast_seconds(w, &step_unpack), unpack);

        w->copy_rate = GIB / 64; /* as the backup has measured it */
        slow = forecast_seconds(w, &step_sync);
        assert_in_range(slow, 4 * 64, 4 * 64 + 5);
        w->copy_rate = GIB;
        assert_in_range(forecast_seconds(w, &step_sync), 4, 9);
}

/* From a step to the last promotion; what comes after it no window ends. */
static void test_window(void **state) {
        const char *const *const jobs[] = { one_node, two_nodes };
        uint64_t all[ELEMENTSOF(jobs)];

        for (size_t k = 0; k < ELEMENTSOF(jobs); k++) {
                _cleanup_(work_freep) Work *w = planned(jobs[k], "{}");
                uint64_t left = 0;
                size_t commit = 0;

                while (!w->steps.steps[commit]->point_of_no_return)
                        commit++;
                for (size_t i = w->steps.n; i > 0; i--) {
                        if (i - 1 <= commit)
                                left += forecast_seconds(w, w->steps.steps[i - 1]) * USEC_PER_SEC;
                        assert_int_equal(window_needed(w, w->steps.steps[i - 1]->name), left);
                }
                all[k] = left;
                w->db_size = 4 * GIB;
                assert_true(window_needed(w, "preflight") > left);
        }
        assert_true(all[1] > all[0]);
}

/* The deadline in these requests has passed, as if the checks had taken longer than the window. */
static void test_plan_for_future_window(void **state) {
        _cleanup_(work_freep) Work *hour = planned(one_node, "{\"window\":3600000000,\"deadline\":1}");
        _cleanup_(work_freep) Work *second = planned(one_node, "{\"window\":1000000,\"deadline\":1}");
        _cleanup_free_ Error *why = NULL;
        Txn running = {};

        hour->transaction = &running;
        assert_int_equal(window_check(hour, "lock", NULL), -ETIME);
        hour->transaction = NULL;

        assert_int_equal(window_check(hour, "lock", NULL), 0);
        assert_int_equal(window_check(second, "lock", &why), -ETIME);
        assert_non_null(strstr(error_text(why, -ETIME), "the maintenance window is too short"));
}

static void test_forecast(void **state) {
        _cleanup_(work_freep) Work *w = planned(two_nodes, "{\"restart\":\"always\"}");
        _cleanup_(forecast_done) Forecast forecast = {};
        _cleanup_json_ json_t *job = NULL;
        const json_t *steps;
        json_int_t seconds = 0;

        forecast_job(w, &w->steps, &forecast);
        job = forecast_write(&forecast);
        steps = json_object_get(job, "steps");

        assert_int_equal(json_array_size(steps), w->steps.n);
        for (size_t i = 0; i < w->steps.n; i++) {
                const json_t *s = json_array_get(steps, i), *hosts = json_object_get(s, "hosts");
                unsigned node = w->steps.steps[i]->node;

                assert_string_equal(json_get_string(s, "step"), w->steps.steps[i]->name);
                assert_int_equal(json_get_integer(s, "index", 0), i + 1);
                seconds += json_get_integer(s, "seconds", 0);
                if (step_is(w->steps.steps[i], &step_restart))
                        assert_int_equal(json_array_size(json_object_get(s, "restarts")), 3);
                if (step_is(w->steps.steps[i], &step_unpack))
                        assert_int_equal(json_array_size(hosts), 3);
                if (step_is(w->steps.steps[i], &step_start)) {
                        assert_int_equal(json_array_size(hosts), 1);
                        assert_string_equal(json_string_value(json_array_get(hosts, 0)), two_nodes[node - 1]);
                }
                if (node > 0)
                        assert_string_equal(json_get_string(s, "node"), two_nodes[node - 1]);
        }
        assert_int_equal(json_get_integer(job, "seconds", 0), seconds);
        assert_int_equal(json_get_integer(job, "members_after", 0), 3);
}

int main(void) {
        const struct CMUnitTest tests[] = {
                cmocka_unit_test(test_steps),    cmocka_unit_test(test_expand),
                cmocka_unit_test(test_undo),     cmocka_unit_test(test_others_were_asked),
                cmocka_unit_test(test_hosts),    cmocka_unit_test(test_hosts_refused),
                cmocka_unit_test(test_seconds),  cmocka_unit_test(test_window),
                cmocka_unit_test(test_forecast), cmocka_unit_test(test_plan_for_future_window),
        };

        return cmocka_run_group_tests(tests, NULL, NULL);
}
