/* SPDX-License-Identifier: LGPL-2.1-or-later */

/* What a plan will do: its restarts, its outage, and the units that stop with etcd. */

#include "engine/forecast.h"
#include "engine/member-stop.h"
#include "work-fixture.h"

#define NEW "10.9.0.9"
#define REPLACE_FIRST "{\"old\":\"10.9.0.1\"}"

static Work *make_job(const char *kind, const char *node, const char *options, unsigned members) {
        Work *w = work_fixture(kind, NODES(node), options, "/nonexistent");

        for (unsigned i = 1; i <= members; i++) {
                _cleanup_free_ char *address = format("10.9.0.%u", i);

                work_add_host(w, address, "etcd", i, NULL, NULL, /* member_id= */ i);
        }
        if (w->request->kind->adds)
                work_add_host(w, node, "etcd", members + 1, NULL, NULL, 0);
        return w;
}

static const ForecastStep *find_step(const Forecast *forecast, const char *name) {
        FOREACH_ITEM (step, forecast, steps)
                if (streq(step->step, name))
                        return step;
        fail_msg("no step %s", name);
        return NULL;
}

static void test_restarts_and_outage(void **state) {
        static const struct {
                const char *kind, *options;
                unsigned members;
                bool first_is_dead;
                const char *step;
                bool skipped;
                unsigned restarts;
                bool outage;
        } table[] = {
                { "add", "{}", 1, false, "trust-new-ca", false, 1, true },
                { "add", "{}", 2, false, "add-early", true, 0, false },
                { "add", "{}", 3, false, "trust-new-ca", false, 3, false },
                { "add", "{}", 1, false, "restart", true, 0, false },
                { "add", "{\"restart\":\"always\"}", 1, false, "restart", false, 2, true },
                { "add", "{\"restart\":\"always\"}", 2, false, "restart", false, 3, false },
                { "replace", REPLACE_FIRST, 3, false, "remove-dead", true, 0, false },
                { "replace", REPLACE_FIRST, 3, true, "trust-new-ca", false, 2, true },
                { "replace", REPLACE_FIRST, 4, true, "remove-dead-early", false, 0, false },
                { "replace", REPLACE_FIRST, 4, true, "trust-new-ca", false, 3, false },
                { "replace", REPLACE_FIRST, 5, true, "remove-dead-early", true, 0, false },
                { "defrag", "{}", 2, false, "defrag", false, 2, true },
                { "defrag", "{}", 3, false, "defrag", false, 3, false },
                { "defrag", "{}", 3, false, "compact", true, 0, false },
                { "defrag", "{\"compact\":true}", 3, false, "compact", false, 0, false },
                { "renew", "{}", 3, false, "renew-restart", true, 0, false },
                { "renew", "{\"first-phase\":true}", 3, false, "renew-members", true, 0, false },
                { "renew", "{\"continue\":true}", 3, false, "renew-trust", false, 0, false },
        };

        for (size_t i = 0; i < ELEMENTSOF(table); i++) {
                _cleanup_(work_freep) Work *w = make_job(table[i].kind, NEW, table[i].options, table[i].members);
                _cleanup_(forecast_done) Forecast forecast = {};
                const ForecastStep *step;

                if (table[i].first_is_dead)
                        w->roster.hosts[0].role = ROLE_LEFT;
                forecast_job(w, &w->steps, &forecast);
                step = find_step(&forecast, table[i].step);
                if (step->skipped != table[i].skipped || strv_length(step->restarts) != table[i].restarts ||
                    (step->outage_seconds > 0) != table[i].outage)
                        fail_msg("wrong forecast in row %zu", i);
        }
}

static void test_pause_of_the_hash(void **state) {
        static const struct {
                const char *kind;
                unsigned members, mib;
                const char *words;
        } table[] = {
                { "add", 1, 1024, "writes for roughly 1 to 8 s" },
                { "add", 3, 2049, "writes for roughly 3 to 17 s" },
                { "add", 3, 128, NULL },
                { "defrag", 1, 1024, NULL }, /* A single member is not compared. */
        };

        for (size_t i = 0; i < ELEMENTSOF(table); i++) {
                _cleanup_(work_freep) Work *w = make_job(table[i].kind, NEW, "{}", table[i].members);
                _cleanup_(forecast_done) Forecast forecast = {};
                _cleanup_free_ char *said = NULL;

                w->db_size = (uint64_t) table[i].mib << 20;
                forecast_job(w, &w->steps, &forecast);
                said = json_join(w->reporter.warnings, "\n");
                if (table[i].words)
                        assert_non_null(strstr(said, table[i].words));
                else
                        assert_null(strstr(said, "compare the data"));
        }
}

static unsigned outage_with(const char *kind, const char *name, unsigned members, const char *timeout, bool early) {
        _cleanup_json_ json_t *settings = json_pack("{ss}", "election-timeout", timeout);
        _cleanup_(work_freep) Work *w = make_job(kind, NEW, "{}", members);
        _cleanup_(forecast_done) Forecast forecast = {};

        w->roster.hosts[0].facts.config.all_settings = settings;
        w->elects_early = early;
        w->stops_at_once = true;
        forecast_job(w, &w->steps, &forecast);
        return find_step(&forecast, name)->outage_seconds;
}

static void test_the_outage_follows_the_settings(void **state) {
        assert_int_equal(outage_with("add", "trust-new-ca", 1, "1000", false), 4);
        assert_int_equal(outage_with("add", "trust-new-ca", 1, "10000", false), 22);
        assert_int_equal(outage_with("add", "trust-new-ca", 1, "5000", false), 12);
        assert_int_equal(outage_with("add", "trust-new-ca", 1, "10000", true), 2);
        assert_int_equal(outage_with("add", "trust-new-ca", 3, "10000", false), 0);
        assert_int_equal(outage_with("defrag", "defrag", 1, "10000", true),
                         outage_with("defrag", "defrag", 1, "1000", true) + 18);
}

/* Every member runs this version; "" stands for members that give no status. */
static Work *make_job_on(const char *kind, unsigned members, const char *version, uint64_t db_size) {
        ViewMember all[3] = {};
        Work *w = make_job(kind, NEW, "{}", members);

        for (unsigned i = 0; i < members; i++) {
                all[i].health = MEMBER_HEALTHY;
                all[i].status.db_size = db_size;
                strcpy(all[i].status.version, version);
        }
        forecast_learn(w, &(View){ .cluster = { .members = all, .n_members = members } });
        return w;
}

static void test_the_pause_follows_version_and_size(void **state) {
        static const struct {
                const char *version;
                unsigned mib, pause;
        } table[] = {
                { "3.5.16", 1, 4 },  { "3.5.8", 1, 4 },  { "3.5.17", 1, 4 }, { "3.5.7", 1, 11 },   { "3.5.18", 1, 11 },
                { "3.4.23", 1, 11 }, { "3.7.5", 1, 11 }, { "", 1, 11 },      { "3.5.37", 50, 16 },
        };

        for (size_t i = 0; i < ELEMENTSOF(table); i++) {
                _cleanup_(work_freep) Work *w = make_job_on("add", 1, table[i].version, table[i].mib << 20);

                assert_int_equal(forecast_pause_seconds(w), table[i].pause);
        }
}

static void test_a_port_for_grpc_alone_makes_every_version_wait(void **state) {
        _cleanup_json_ json_t *settings = json_pack("{ss}", "listen-client-http-urls", "https://10.9.0.1:2381");
        _cleanup_(work_freep) Work *w = make_job_on("add", 1, "3.5.16", 0);

        w->roster.hosts[0].facts.outline = settings;
        assert_int_equal(forecast_pause_seconds(w), 11);
}

static void test_what_a_restart_can_cost(void **state) {
        static const struct {
                const char *kind;
                unsigned members;
                const char *version;
                bool by_pause, by_endpoint, by_token;
        } table[] = {
                { "add", 1, "3.5.16", true, false, false },    { "add", 1, "3.5.28", true, false, true },
                { "defrag", 3, "3.5.27", false, true, false }, { "defrag", 3, "3.5.28", false, true, true },
                { "renew", 3, "3.6.8", false, true, false },   { "renew", 3, "3.7.5", false, true, true },
                { "remove", 3, "3.7.5", false, false, false },
        };

        for (size_t i = 0; i < ELEMENTSOF(table); i++) {
                _cleanup_(work_freep) Work *w = make_job_on(table[i].kind, table[i].members, table[i].version, 0);
                _cleanup_(forecast_done) Forecast forecast = {};
                const char *note;

                forecast_job(w, &w->steps, &forecast);
                note = json_string_value(json_array_get(w->reporter.warnings, 0)) ?: "";
                assert_int_equal(!!strstr(note, "lease expires"), table[i].by_pause);
                assert_int_equal(!!strstr(note, "knows no other member"), table[i].by_endpoint);
                assert_int_equal(!!strstr(note, "only renews"), table[i].by_token);
                assert_int_equal(!!strstr(note, "terminates its workers"), table[i].by_pause || table[i].by_endpoint);
        }
}

static void test_only_an_addition_is_undone_after_its_decision(void **state) {
        _cleanup_(work_freep) Work *add = make_job("add", NEW, "{}", 3);
        _cleanup_(work_freep) Work *replace = make_job("replace", NEW, REPLACE_FIRST, 3);
        _cleanup_(forecast_done) Forecast of_add = {}, of_replace = {};

        forecast_job(add, &add->steps, &of_add);
        forecast_job(replace, &replace->steps, &of_replace);
        assert_non_null(find_step(&of_add, "finish")->rollback);
        assert_null(find_step(&of_replace, "finish")->rollback);
        assert_non_null(find_step(&of_add, "promote")->rollback);
        FOREACH_ITEM (step, &of_replace, steps)
                assert_null(strstr(step->rollback ?: "", "dhetcd rollback"));
        assert_int_equal(of_add.members_after, 4);
        assert_int_equal(of_replace.members_after, 3);
}

static void test_a_needless_job_still_runs_the_installer(void **state) {
        _cleanup_(work_freep) Work *w = work_fixture("grow", NODES(NEW), "{}", "/nonexistent");
        _cleanup_(forecast_done) Forecast forecast = {};

        w->needless = "the nodes are members";
        forecast_job(w, &w->steps, &forecast);
        FOREACH_ITEM (step, &forecast, steps)
                assert_int_equal(step->skipped, !streq(step->step, "install"));
}

/* Both of two members have a dependent unit. Returns the only note on them. */
static const char *only_note(Work *w) {
        static char *const units[] = { (char *) "site-app.service", NULL };

        FOREACH_HOST (h, w, HOSTS_ALL)
                h->facts.unit.dependents = units;
        member_announce_dependents(w);
        assert_int_equal(json_array_size(w->reporter.warnings), 1);
        return json_string_value(json_array_get(w->reporter.warnings, 0));
}

static void test_dependents_are_named_where_etcd_stops(void **state) {
        _cleanup_(work_freep) Work *defrag = make_job("defrag", NEW, "{}", 2);
        _cleanup_(work_freep) Work *remove = make_job("remove", "10.9.0.2", "{}", 2);

        defrag->roster.hosts[0].spared = true;
        assert_string_equal(only_note(defrag), "10.9.0.2: These units are stopped whenever dh-etcd.service is, and "
                                               "started again after it: site-app.service");
        assert_non_null(strstr(only_note(remove), "stay stopped once the member is removed: site-app.service"));
}

int main(void) {
        const struct CMUnitTest tests[] = {
                cmocka_unit_test(test_restarts_and_outage),
                cmocka_unit_test(test_pause_of_the_hash),
                cmocka_unit_test(test_the_outage_follows_the_settings),
                cmocka_unit_test(test_the_pause_follows_version_and_size),
                cmocka_unit_test(test_a_port_for_grpc_alone_makes_every_version_wait),
                cmocka_unit_test(test_what_a_restart_can_cost),
                cmocka_unit_test(test_only_an_addition_is_undone_after_its_decision),
                cmocka_unit_test(test_a_needless_job_still_runs_the_installer),
                cmocka_unit_test(test_dependents_are_named_where_etcd_stops),
        };

        return cmocka_run_group_tests(tests, NULL, NULL);
}
