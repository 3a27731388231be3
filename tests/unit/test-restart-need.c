/* SPDX-License-Identifier: LGPL-2.1-or-later */

/* Which running processes need a restart, and what the summary of a job reports about them. */

#include "test-util.h"

#include "dhetcdd/account-deephaven.h"
#include "services/restarts.h"
#include "inspect/client-ca.h"
#include "inspect/running-clients.h"
#include "view-fixture.h"

#define A "10.0.0.1" /* runs the jobs */
#define B "10.0.0.2"
#define OUTSIDE "10.0.0.9"
#define PRESENT 100000U
#define ENTRIES_MAX 4U

/* clang-format off */
/* All times are in seconds. */
#define SEC(n) #n "000000"
#define MEMBER(address) "{'address':'" address "','member':true}"
#define BOTH "'hosts':[" MEMBER(A) "," MEMBER(B) "]"
#define ONLY(address) "'hosts':[" MEMBER(address) "]"
#define ENTRY(job, kind, time, rest)                                                                                   \
        "{'job':'0000000" #job "','kind':'" kind "','host':'" A "','outcome':'succeeded','usec':" SEC(time) "," rest "}"
#define PAUSED(job) ",'unfinished':{'job':'0000000" #job "','what':'','resume':'','restart':''}"

#define RESTORE ENTRY(1, "restore", 1000, BOTH)
#define RESCUE ENTRY(1, "rescue", 1000, ONLY(A))
#define ONE_SHOT ENTRY(1, "renew", 1030, BOTH ",'ca':'new','ca_usec':" SEC(1000))
#define FIRST_PHASE ENTRY(1, "renew", 1030, BOTH ",'ca':'new','ca_usec':" SEC(1000) PAUSED(1))
#define SECOND_PHASE ENTRY(2, "renew", 2000, BOTH ",'ca':'first-phase'")
#define OLD_FIRST_PHASE ENTRY(1, "renew", 1000, BOTH PAUSED(1))
#define ADDITION ENTRY(1, "add", 1000, BOTH ",'nodes':['" B "']")
#define REMOVAL ENTRY(2, "remove", 2000, ONLY(B))
#define ABANDON                                                                                                        \
        ENTRY(1, "abandon", 1000, "'hosts':[" MEMBER(A) ",{'address':'" B "','abandoned':true,'left_by':'00000001'}]")
/* clang-format on */

typedef struct Scenario {
        const char *history[ENTRIES_MAX];
        const char *host;      /* of the process */
        unsigned began, files; /* the true times of its start and of the host's client files; 0: unknown */
        int skew;              /* how far the clock of that host is ahead */
        bool old_release;      /* That host does not report its time. */
        bool source_silent;    /* The host of the jobs does not answer. */
        bool stopped, program, reinstalled, generates;
        const char *job;                                       /* that is ending */
        enum { CA_UNCHECKED, CA_PRESENT, CA_MISSING } content; /* of the host's client files */
} Scenario;

static void read_history(const Scenario *s, View *v) {
        _cleanup_(history_done) History history = {};

        for (size_t i = 0; i < ENTRIES_MAX && s->history[i]; i++) {
                _cleanup_json_ json_t *json = fixture_parse(s->history[i]);
                _cleanup_(history_entry_done) HistoryEntry entry = {};

                assert_int_equal(history_entry_read(json, &entry, NULL), 0);
                assert_int_equal(history_append(&history, &entry, NULL), 0);
        }

        FOREACH_ITEM (host, &history.last, hosts) {
                _cleanup_free_ char *url = format("https://%s:2380", host->address);

                if (host->member)
                        view_assume_member(v, "etcd", url, NULL);
        }
        view_follow_history(v, &history);
}

static uint64_t local_time(const Scenario *s, unsigned seconds) {
        return seconds > 0 ? (uint64_t) ((int64_t) seconds + s->skew) * USEC_PER_SEC : 0;
}

/* The first node has the process. There is room for one more process, and one more node. */
static DeephavenFacts *make_view(const Scenario *s, View *v) {
        DeephavenFacts *nodes = pool_calloc(&v->pool, 3, sizeof(DeephavenFacts));
        DeephavenProcess *process = pool_calloc(&v->pool, 2, sizeof(DeephavenProcess));

        assert_true(nodes && process);
        *process = (DeephavenProcess){
                .name = "db_dis",
                .running = !s->stopped,
                .stopped = s->stopped,
                .other_type = s->program,
                .reinstalled = s->reinstalled,
                .began_usec = local_time(s, s->began),
                .dated = s->began > 0,
                .outdated = s->began > 0 && s->began < s->files,
        };
        nodes[0] = (DeephavenFacts){ .host = s->host, .answered = true, .processes = process, .n_processes = 1 };
        if (!s->old_release) {
                nodes->now_usec = local_time(s, PRESENT);
                nodes->clock_offset = s->skew * (int64_t) USEC_PER_SEC;
                nodes->clients_changed_usec = local_time(s, s->files);
        }

        if (s->content != CA_UNCHECKED) {
                static char *const directories[] = { "schema-ro", NULL };
                static const CaCheck present = {}, missing = { .lacking = directories };

                nodes->serving_ca = nodes->coming_ca = s->content == CA_PRESENT ? &present : &missing;
        }

        v->further_nodes = nodes;
        v->n_further_nodes = 1;
        if (!streq(s->host, A) && !s->source_silent)
                nodes[v->n_further_nodes++] =
                        (DeephavenFacts){ .host = A, .answered = true, .now_usec = PRESENT * USEC_PER_SEC };

        v->job.id = s->job;
        v->job.generates_certificates = s->generates;
        read_history(s, v);
        return nodes;
}

typedef struct Row {
        const char *what;
        unsigned certain, only_possible;
        Scenario situation;
} Row;

static void check_rows(const Row *rows, size_t n, unsigned considered) {
        for (const Row *row = rows; row < rows + n; row++) {
                _cleanup_(view_done) View v = {};
                const DeephavenFacts *node = make_view(&row->situation, &v);
                RestartNeed need = process_needs_restart(&v, node, node->processes);

                if ((need.certain & considered) != row->certain ||
                    (need.possible & considered) != (row->certain | row->only_possible))
                        fail_msg("%s: certain %#x, possible %#x", row->what, need.certain, need.possible);
        }
}

#define ABOUT_MEMBERS ((unsigned) (RESTART_ADDITION | RESTART_NO_MEMBER))

static void test_restore_and_rescue(void **state) {
        /* clang-format off */
        static const Row rows[] = {
                { "no history", 0, 0, { {}, A, 999, 1 } },
                { "before a restore", RESTART_RESTORE, 0, { { RESTORE }, A, 999, 1 } },
                { "a second after it", 0, 0, { { RESTORE }, A, 1001, 1 } },
                { "before a rescue", RESTART_RESCUE, 0, { { RESCUE }, A, 999, 1 } },
                { "between the decision and the end", 0, 0,
                  { { RESTORE, ENTRY(1, "restore", 1020, BOTH) }, A, 1010, 1 } },
                { "rolled back", 0, 0, { { ENTRY(1, "restore", 1000, BOTH ",'back':true") }, A, 999, 1 } },
                { "undone after its decision", 0, 0,
                  { { RESCUE, ENTRY(1, "rescue", 1020, BOTH ",'back':true") }, A, 999, 1 } },
                { "a later job changes nothing", RESTART_RESTORE, 0,
                  { { RESTORE, ENTRY(2, "defrag", 2000, BOTH) }, A, 999, 1 } },
                { "restarted between two jobs", RESTART_RESCUE, 0,
                  { { RESTORE, ENTRY(2, "rescue", 2000, ONLY(A)) }, A, 1500, 1 } },
                { "stopped", 0, 0, { { RESTORE }, A, 999, 1, .stopped = true } },
                { "started by the installer", 0, 0, { { RESTORE }, A, .reinstalled = true } },
                { "unknown start", 0, RESTART_RESTORE, { { RESTORE }, A } },
                { "unknown start, at the end of the job", RESTART_RESTORE, 0, { { RESTORE }, A, .job = "00000001" } },
                { "watched through a program", 0, RESTART_RESTORE, { { RESTORE }, A, .program = true } },
                { "on the abandoned side", RESTART_ABANDON, 0, { { ABANDON }, B, 900, 1 } },
                { "on the side that stays", 0, RESTART_ABANDON, { { ABANDON }, A, 900, 1 } },
                { "no side was abandoned", 0, 0, { { ENTRY(1, "abandon", 1000, BOTH) }, A, 900, 1 } },
        };
        /* clang-format on */

        check_rows(rows, ELEMENTSOF(rows), ~ABOUT_MEMBERS);
}

static void test_clocks(void **state) {
        /* clang-format off */
        static const Row rows[] = {
                { "clock ahead, started before", RESTART_RESTORE, 0, { { RESTORE }, B, 995, 1, .skew = 600 } },
                { "clock behind, restarted at once", 0, 0, { { RESTORE }, B, 1005, 700, .skew = -600 } },
                { "too close to tell", 0, RESTART_RESTORE, { { RESTORE }, B, 999, 1 } },
                { "1.7.0, long before", RESTART_RESTORE, 0, { { RESTORE }, B, 900, 1, .old_release = true } },
                { "1.7.0, shortly before", 0, RESTART_RESTORE, { { RESTORE }, B, 990, 1, .old_release = true } },
                { "1.7.0, long after", 0, 0, { { RESTORE }, B, 1100, 1, .old_release = true } },
                { "1.7.0 on the job's host", 0, 0, { { RESTORE }, A, 1001, 1, .old_release = true } },
                { "the job's host is off", 0, RESTART_RESTORE,
                  { { RESTORE }, B, 1005, 700, .skew = -30, .source_silent = true } },
                { "the entry is in the future", 0, RESTART_RESTORE,
                  { { ENTRY(1, "restore", 200000, BOTH) }, A, 1005, 1 } },
                { "the entry has no time", 0, RESTART_RESTORE,
                  { { "{'job':'00000001','kind':'restore','outcome':'succeeded'}" }, A, 1005, 1 } },
        };
        /* clang-format on */

        check_rows(rows, ELEMENTSOF(rows), ~ABOUT_MEMBERS);
}

static void test_renewal(void **state) {
        /* clang-format off */
        static const Row rows[] = {
                { "plan", 0, RESTART_COMING_CA, { {}, A, 900, 1, .generates = true } },
                { "one shot", RESTART_NEW_CA, 0, { { ONE_SHOT }, A, 900, 1040 } },
                { "restarted during the job", 0, 0, { { ONE_SHOT }, A, 1010, 1040 } },
                { "the CA is kept", 0, 0, { { ENTRY(1, "renew", 1000, BOTH ",'ca':'kept'") }, A, 900, 1000 } },
                { "first phase", RESTART_COMING_CA, 0, { { FIRST_PHASE }, B, 900, 1000 } },
                { "first phase, restart", 0, 0, { { FIRST_PHASE }, B, 1031, 1000 } },
                { "first phase, restart, second phase", 0, 0, { { FIRST_PHASE, SECOND_PHASE }, B, 1031, 2010 } },
                { "both phases", RESTART_NEW_CA, 0, { { FIRST_PHASE, SECOND_PHASE }, B, 900, 2010 } },
                { "unknown start at the end of the second phase", 0, RESTART_NEW_CA,
                  { { FIRST_PHASE, SECOND_PHASE }, B, .job = "00000002" } },
                { "a job between the phases", RESTART_COMING_CA, 0,
                  { { FIRST_PHASE, ENTRY(2, "defrag", 1500, BOTH PAUSED(1)) }, A, 900, 1000 } },
                { "the first phase was given up", 0, 0, { { FIRST_PHASE, REMOVAL }, B, 900, 1000 } },
                { "started over", RESTART_COMING_CA, 0,
                  { { FIRST_PHASE, ENTRY(2, "renew", 2000, BOTH ",'ca':'new'" PAUSED(2)) }, A, 1500, 1990 } },
                { "a first phase does not hide a renewal", RESTART_NEW_CA | RESTART_COMING_CA, 0,
                  { { ONE_SHOT, ENTRY(2, "renew", 2000, BOTH ",'ca':'new'" PAUSED(2)) }, A, 900, 1990 } },
                { "the CA was distributed again", 0, RESTART_NEW_CA,
                  { { FIRST_PHASE, ENTRY(2, "renew", 2000, BOTH ",'ca':'first-phase','ca_usec':" SEC(1990)) },
                    A, 1500, 2010 } },

                { "outside, old files", RESTART_COMING_CA, 0, { { FIRST_PHASE }, OUTSIDE, 900, 1 } },
                { "outside, restarted with old files", RESTART_COMING_CA, 0, { { FIRST_PHASE }, OUTSIDE, 1100, 1 } },
                { "outside, new files", RESTART_COMING_CA, 0, { { FIRST_PHASE }, OUTSIDE, 900, 1100 } },
                { "outside, new files, restart", 0, 0,
                  { { FIRST_PHASE, SECOND_PHASE }, OUTSIDE, 1101, 1100, .content = CA_PRESENT } },
                { "outside, rewritten files of unknown content", 0, RESTART_NEW_CA,
                  { { FIRST_PHASE, SECOND_PHASE }, OUTSIDE, 1101, 1100 } },
                { "outside, old package unpacked", RESTART_COMING_CA, 0,
                  { { FIRST_PHASE }, OUTSIDE, 1101, 1100, .content = CA_MISSING } },
                { "outside, old package unpacked, second phase", RESTART_NEW_CA, 0,
                  { { FIRST_PHASE, SECOND_PHASE }, OUTSIDE, 1101, 1100, .content = CA_MISSING } },
                { "outside, old files that had the CA already", 0, 0,
                  { { FIRST_PHASE }, OUTSIDE, 900, 1, .content = CA_PRESENT } },
                { "a member whose files were put back", RESTART_COMING_CA, 0,
                  { { FIRST_PHASE }, B, 1101, 1100, .content = CA_MISSING } },
                { "outside, restart, new files", 0, RESTART_COMING_CA, { { FIRST_PHASE }, OUTSIDE, 1100, 1200 } },
                { "outside, 1.7.0", 0, RESTART_COMING_CA,
                  { { FIRST_PHASE }, OUTSIDE, 1200, 1100, .old_release = true } },

                { "first phase of 1.7.0", 0, RESTART_COMING_CA, { { OLD_FIRST_PHASE }, A, 900, 990 } },
                { "first phase of 1.7.0, same files", 0, 0, { { OLD_FIRST_PHASE }, A, 900, 1 } },
                { "first phase of 1.7.0, completed", RESTART_NEW_CA, 0,
                  { { OLD_FIRST_PHASE, SECOND_PHASE }, A, 900, 2010 } },
                { "first phase of 1.7.0, restart, completed", 0, 0,
                  { { OLD_FIRST_PHASE, SECOND_PHASE }, A, 1010, 2010 } },
                { "first phase of 1.7.0, the CA is kept", 0, 0,
                  { { OLD_FIRST_PHASE, ENTRY(2, "renew", 2000, BOTH ",'ca':'kept'") }, A, 900, 990 } },
                { "both phases of 1.7.0, restart between", 0, 0,
                  { { OLD_FIRST_PHASE, ENTRY(2, "renew", 2000, BOTH) }, A, 1010, 2010 } },
                { "one shot of 1.7.0", 0, RESTART_NEW_CA, { { ENTRY(1, "renew", 1000, BOTH) }, A, 900, 1010 } },
        };
        /* clang-format on */

        check_rows(rows, ELEMENTSOF(rows), ~ABOUT_MEMBERS);
}

static void test_members(void **state) {
        /* clang-format off */
        static const Row rows[] = {
                { "no member list", 0, RESTART_NO_MEMBER, { {}, A, 900, 1 } },
                { "before an addition", RESTART_ADDITION, RESTART_NO_MEMBER, { { ADDITION }, A, 900, 990 } },
                { "restarted at once", 0, 0, { { ADDITION }, A, 1001, 990 } },
                { "restarted at once, clock behind", 0, 0, { { ADDITION }, B, 1005, 5000, .skew = -600 } },
                { "the only known member has left", ABOUT_MEMBERS, 0, { { ADDITION, REMOVAL }, B, 900, 1990 } },
                { "restarted before it left", 0, 0, { { ADDITION, REMOVAL }, B, 1005, 1990 } },
                { "outside", RESTART_ADDITION, 0, { { ADDITION }, OUTSIDE, 900, 1 } },
                { "outside, restarted", 0, RESTART_ADDITION, { { ADDITION }, OUTSIDE, 1100, 1 } },
                { "replaced at the same address", 0, RESTART_ADDITION,
                  { { ADDITION, ENTRY(2, "replace", 2000, BOTH ",'nodes':['" B "']") }, A, 1500, 1990 } },
                { "unknown start", 0, ABOUT_MEMBERS, { { ADDITION }, A } },
        };
        /* clang-format on */

        check_rows(rows, ELEMENTSOF(rows), ~0U);
}

/* ---- the summary ---- */

static char *describe_report(const View *v, bool changed_members) {
        _cleanup_(restart_report_done) RestartReport report = {};
        _cleanup_strv_ char **lines = NULL;
        _cleanup_free_ char *warning = NULL;

        restart_report_build(v, changed_members, /* gone= */ NULL, &report);
        warning = job_describe_warning(
                &(JobView){ .notes.deephaven = &(DeephavenNote){ .needs_restart = report.urgent,
                                                                 .n_needs_restart = report.n_urgent } });
        if (warning)
                strv_append(&lines, warning);

        FOREACH_TASK (task, &report.tasks) {
                _cleanup_free_ char *line = format("%s: %s [%s]", task->id, task->text, task->command ?: "");

                strv_append(&lines, line);
        }
        return strv_join(lines, "\n");
}

#define ALARM "Deephaven needs a restart\n"
#define RESTART_ALL " [" DH_MONIT " restart all]"
#define RESTART_ON(host, why)                                                                                          \
        "restart: Restart the Deephaven processes on " host ": db_dis started before " why RESTART_ALL

/* No member of these views has a package. */
#define UPDATE(files) "clients: On " OUTSIDE ", " files " lack the new CA. " CLIENT_UPDATE_BY_HAND " []"

static void test_summary(void **state) {
        /* clang-format off */
        static const struct {
                Scenario situation;
                bool changed_members;
                const char *text;
        } rows[] = {
                { { { RESTORE }, A, 900, 1, .job = "00000001" }, false, ALARM RESTART_ON(A, "the restore") },
                { { { RESCUE }, A, 900, 990, .job = "00000001" }, true, ALARM RESTART_ON(A, "the rescue") },
                { { { RESTORE }, A, 900, 1, .stopped = true, .job = "00000001" }, false, "" },
                /* A later job repeats the task without the alarm. */
                { { { RESTORE }, A, 900, 1, .job = "00000002" }, false, RESTART_ON(A, "the restore") },
                { { { FIRST_PHASE }, A, 900, 1000, .job = "00000001" }, false,
                  RESTART_ON(A, "the host had the new CA, and would be cut off by the second phase") },
                { { { FIRST_PHASE, SECOND_PHASE }, A, 1031, 2010, .job = "00000002" }, false, "" },
                { { { FIRST_PHASE, SECOND_PHASE }, A, .job = "00000002" }, false,
                  "restart-check: If these processes use etcd, they may have to be restarted to load the new CA: "
                  "db_dis on " A " []" },
                { { { FIRST_PHASE, SECOND_PHASE }, OUTSIDE, 1100, 1, .job = "00000002" }, false,
                  ALARM UPDATE("the client files") "\n"
                  RESTART_ON(OUTSIDE, "the host had the new CA, and cannot reconnect to etcd") },
                { { { FIRST_PHASE, SECOND_PHASE }, OUTSIDE, 0, 1100, .stopped = true, .job = "00000002",
                    .content = CA_MISSING }, false, UPDATE("the client files of schema-ro") },
                { { { ADDITION }, A, 900, 990, .job = "00000001" }, true,
                  "restart: Some processes started before a member was added. Restart them at your next maintenance, "
                  "so that they see the new list of members: db_dis on " A " []" },
                { { { ADDITION, REMOVAL }, B, 900, 1990, .job = "00000002" }, true,
                  ALARM RESTART_ON(B, "any of the current members was added, and cannot reach etcd") },
        };
        /* clang-format on */

        for (size_t i = 0; i < ELEMENTSOF(rows); i++) {
                _cleanup_(view_done) View v = {};
                _cleanup_free_ char *text = NULL;

                make_view(&rows[i].situation, &v);
                text = describe_report(&v, rows[i].changed_members);
                assert_string_equal(text, rows[i].text);
        }
}

static void test_unknowns_raise_no_alarm(void **state) {
        _cleanup_(view_done) View v = {};
        DeephavenFacts *nodes = make_view(&(Scenario){ { RESTORE }, A, 900, 1, .job = "00000001" }, &v);
        _cleanup_free_ char *text = NULL;

        nodes->processes->name = "sshd";
        nodes[v.n_further_nodes++] = (DeephavenFacts){ .host = OUTSIDE, .outside = true };
        text = describe_report(&v, /* changed_members= */ false);
        assert_string_equal(text, "restart: If these processes use etcd, they may have to be restarted to use the "
                                  "restored data: sshd on " A " []\n"
                                  "restart: Restart the Deephaven processes on " OUTSIDE
                                  ", which could not be checked, to use the restored data []");
}

static void test_later_job_repeats_unchecked_hosts(void **state) {
        for (unsigned began = 900; began <= 1100; began += 200) {
                _cleanup_(view_done) View v = {};
                DeephavenFacts *nodes = make_view(&(Scenario){ { RESTORE }, A, began, 1, .job = "00000002" }, &v);
                _cleanup_free_ char *text = NULL;

                nodes[v.n_further_nodes++] = (DeephavenFacts){ .host = OUTSIDE, .outside = true };
                text = describe_report(&v, /* changed_members= */ false);
                assert_int_equal(strstr(text, OUTSIDE) != NULL, began < 1000);
        }
}

static void test_gone_host_is_left_out(void **state) {
        _cleanup_(restart_report_done) RestartReport report = {};
        _cleanup_(view_done) View v = {};
        DeephavenFacts *nodes = make_view(&(Scenario){ { ADDITION }, A, .reinstalled = true, .job = "00000001" }, &v);

        nodes[v.n_further_nodes++] = (DeephavenFacts){ .host = OUTSIDE, .silent = true };
        restart_report_build(&v, true, (char *[]){ OUTSIDE, NULL }, &report);
        assert_int_equal(report.tasks.n, 0);

        restart_report_done(&report);
        restart_report_build(&v, true, (char *[]){ B, NULL }, &report);
        assert_true(tasks_have_id(&report.tasks, "restart"));
}

static void test_renewal_pauses_for_running_processes(void **state) {
        _cleanup_(view_done) View v = {};
        DeephavenFacts *node = make_view(&(Scenario){ {}, A, 999, 1 }, &v);

        assert_true(node_may_run_clients(node));
        node->processes->name = "sshd";
        assert_false(node_may_run_clients(node));
        *node->processes = (DeephavenProcess){ .name = "db_dis", .stopped = true };
        assert_false(node_may_run_clients(node));

        assert_false(node_may_run_clients(&(DeephavenFacts){})); /* The host has no dh_monit. */
        assert_true(node_may_run_clients(&(DeephavenFacts){ .monit_down = true, .error = "monit does not answer" }));
}

static bool second_phase_is_refused(const Scenario *s) {
        _cleanup_(restart_group_done) RestartGroup group = {};
        _cleanup_(view_done) View v = {};
        const DeephavenFacts *node = make_view(s, &v);

        return restart_group_before_renewal(&v, node, &group) && group.certain;
}

static void test_only_certainty_refuses_second_phase(void **state) {
        assert_true(second_phase_is_refused(&(Scenario){ { FIRST_PHASE }, B, 900, 1000 }));
        assert_true(second_phase_is_refused(&(Scenario){ { FIRST_PHASE }, OUTSIDE, 1500, 1 }));

        assert_false(second_phase_is_refused(&(Scenario){ { FIRST_PHASE }, B, 1500, 1000 }));
        assert_false(second_phase_is_refused(&(Scenario){ { FIRST_PHASE }, B, 0, 1000 }));
        assert_false(second_phase_is_refused(&(Scenario){ { FIRST_PHASE }, B, 900, 1000, .stopped = true }));
        assert_false(second_phase_is_refused(&(Scenario){ { FIRST_PHASE }, B, 900, 1000, .program = true }));
        assert_false(second_phase_is_refused(&(Scenario){ { OLD_FIRST_PHASE }, B, 900, 1000 }));
}

static bool waiting_is_enough(const Scenario *s, bool starting) {
        _cleanup_(restart_group_done) RestartGroup group = {};
        _cleanup_(view_done) View v = {};
        DeephavenFacts *node = make_view(s, &v);

        node->processes->starting = starting;
        assert_true(restart_group_before_renewal(&v, node, &group));
        return group.pending;
}

static void test_pending_restart_needs_no_other(void **state) {
        const Scenario updated = { { FIRST_PHASE }, B, 900, 1000 };
        const Scenario without_ca = { { FIRST_PHASE }, OUTSIDE, 900, 1 };

        assert_true(waiting_is_enough(&updated, /* starting= */ true));
        assert_false(waiting_is_enough(&updated, /* starting= */ false));
        assert_false(waiting_is_enough(&without_ca, /* starting= */ true));
}

int main(void) {
        const struct CMUnitTest tests[] = {
                cmocka_unit_test(test_restore_and_rescue),
                cmocka_unit_test(test_clocks),
                cmocka_unit_test(test_renewal),
                cmocka_unit_test(test_renewal_pauses_for_running_processes),
                cmocka_unit_test(test_only_certainty_refuses_second_phase),
                cmocka_unit_test(test_pending_restart_needs_no_other),
                cmocka_unit_test(test_members),
                cmocka_unit_test(test_summary),
                cmocka_unit_test(test_unknowns_raise_no_alarm),
                cmocka_unit_test(test_later_job_repeats_unchecked_hosts),
                cmocka_unit_test(test_gone_host_is_left_out),
        };

        return cmocka_run_group_tests(tests, NULL, NULL);
}
