/* SPDX-License-Identifier: LGPL-2.1-or-later */

#include "test-util.h"

#include "basic/string-util.h"
#include "cli/cli.h"
#include "cli/job-text.h"
#include "cli/report/report.h"

Args args; /* of dhetcd.c */

static char *escaped(const char *text) {
        char *html = NULL;
        size_t size;
        FILE *f = open_memstream(&html, &size);

        html_escape(f, text);
        fclose(f);
        return html;
}

static void test_escape(void **state) {
        static const char *const cases[][2] = {
                { "plain ü", "plain ü" },
                { "<script>alert('1')&\"", "&lt;script&gt;alert(&#39;1&#39;)&amp;&quot;" },
                { "a\033[2J\nb\x7f", "a [2J b " },
                { "", "" },
        };

        for (size_t i = 0; i < ELEMENTSOF(cases); i++) {
                _cleanup_free_ char *html = escaped(cases[i][0]);

                assert_string_equal(html, cases[i][1]);
        }
}

static char *html_of(const json_t *data) {
        _cleanup_(report_done) Report report = {};

        assert_int_equal(report_read(data, &report, NULL), 0);
        return report_html(&report);
}

#define EVIL "\"'><script>x</script>"

/* Every text that comes from elsewhere is hostile. */
static void test_nothing_gets_out(void **state) {
        _cleanup_json_ json_t *data =
                json_pack("{s{ss ss ss s{ss} ss s[{ss ss ss sb sb}] s[{ss ss sI sI ss s{ss}}]} s{s[{ss s[s] ss}]} "
                          "s[{sI si ss ss ss ss sI sI}]}",
                          "job", "job", EVIL, "state", EVIL, "text", EVIL, "options", EVIL, EVIL, "user", EVIL, "hosts",
                          "address", EVIL, "hostname", EVIL, "name", EVIL, "before", 1, "after", 1, "steps", "step",
                          EVIL, "state", EVIL, "started_usec", (json_int_t) 1000000, "ended_usec", (json_int_t) 3000000,
                          "why", EVIL, "hosts", EVIL, EVIL, "changes", EVIL, "what", EVIL, "paths", EVIL, "diff", EVIL,
                          "lines", "usec", (json_int_t) 2000000, "priority", 99, "message", EVIL, "host", EVIL, "phase",
                          "restarting", "what", "entries", "done", (json_int_t) 1, "total", (json_int_t) 9);
        _cleanup_free_ char *html = NULL;

        assert_non_null(data);
        html = html_of(data);
        assert_non_null(html);
        assert_null(strstr(html, "<script"));
        assert_null(strstr(html, "\"'"));
        assert_non_null(strstr(html, "&lt;script&gt;"));
        assert_non_null(strstr(html, "<svg"));
        assert_non_null(strstr(html, "class=\"restart\""));
        assert_non_null(strstr(html, "at most 8 entries"));
        assert_null(strstr(html, "nan"));
        assert_null(strstr(html, "inf"));
}

static void append_field(void *userdata, const char *name, const char *value, const char *command) {
        FILE *f = userdata;

        fprintf(f, "%s=%s\n", name, value);
}

static void test_fields(void **state) {
        static const char job[] =
                "{\"text\": \"done\", \"nodes\": [\"10.0.0.2\"], \"user\": \"alice\","
                "\"options\": {\"wait\": true, \"require-odd\": false, \"restart\": \"needed\", \"wait-timeout\": "
                "90000000},"
                "\"hosts\": [{\"address\": \"10.0.0.1\", \"hostname\": \"dh1\", \"name\": \"etcd-1\", \"before\": true,"
                "\"after\": null}, {\"address\": \"10.0.0.2\", \"name\": \"etcd-2\", \"before\": false, \"after\": "
                "null}]}";
        _cleanup_json_ json_t *v = json_loads(job, 0, NULL);
        _cleanup_(job_view_done) JobView view = {};
        _cleanup_free_ char *text = NULL;
        size_t size;
        FILE *f = open_memstream(&text, &size);

        assert_int_equal(job_view_read(v, &view, NULL), 0);
        job_fields(&view, /* brief= */ false, append_field, f);
        fclose(f);
        assert_string_equal(text, "Now=done\nNodes=10.0.0.2\nRequested by=alice\nQueued=-\nEnded=-\n"
                                  "Options=wait: yes, restart: needed, wait-timeout: 1min 30s\n"
                                  "Members before=etcd-1 on dh1 (10.0.0.1)\n"); /* after: not known yet */
}

static void append_restart(json_t *lines, size_t host, json_int_t usec) {
        static const char *const phases[] = { "restarting", "restarted" };

        for (size_t i = 0; i < ELEMENTSOF(phases); i++)
                json_array_append_new(lines, json_pack("{sI so ss}", "usec", usec + (json_int_t) (4 * i), "host",
                                                       json_sprintf("host%zu", host), "phase", phases[i]));
}

/* Every member restarts for the new CA, and each voter in the step "restart", from 1000 on: a gap where there are at
 * most two voters. */
static void test_gaps(void **state) {
        static const size_t expected[] = { 0, 1 + 2, 2 + 0, 0 + 0 }; /* by the number of members before */

        for (size_t members = 1; members < ELEMENTSOF(expected); members++) {
                _cleanup_(report_done) Report report = {};
                _cleanup_json_ json_t *data = NULL;
                json_t *hosts = json_object(), *lines = json_array();

                for (size_t i = 0; i < members; i++) {
                        _cleanup_free_ char *name = format("host%zu", i);

                        json_object_set_new(hosts, name, json_string("digest"));
                        append_restart(lines, i, 10 * (json_int_t) (i + 1));
                }
                for (size_t i = 0; i <= members; i++)
                        append_restart(lines, i, 1000 + 10 * (json_int_t) i);
                data = json_pack("{s{s[{ss so} {ss sI}]} so}", "job", "steps", "step", "trust-new-ca", "hosts", hosts,
                                 "step", "restart", "started_usec", (json_int_t) 1000, "lines", lines);
                assert_non_null(data);
                assert_int_equal(report_read(data, &report, NULL), 0);
                report_find_gaps(&report);
                assert_int_equal(report.n_gaps, expected[members]);
                if (expected[members] > 0) {
                        assert_int_equal(report.gaps[0].from_usec, 10);
                        assert_int_equal(report.gaps[0].until_usec, 14);
                }
        }
}

static size_t count(const char *text, const char *what) {
        size_t n = 0;

        while ((text = strstr(text, what))) {
                text += strlen(what);
                n++;
        }
        return n;
}

/* Two learners are two lines; an address that would not fit beside the picture is pressed. */
static void test_picture(void **state) {
        static const char text[] =
                "{\"job\": {\"steps\": [{\"step\": \"sync\", \"started_usec\": 1000, \"ended_usec\": 9000}]}, "
                "\"lines\": ["
                "{\"usec\": 1500, \"host\": \"fd00:1234:5678:9abc:def0:1234:5678:9abc\", \"message\": \"x\"},"
                "{\"usec\": 2000, \"node\": \"10.0.0.2\", \"what\": \"entries\", \"done\": 1, \"total\": 9},"
                "{\"usec\": 3000, \"node\": \"10.0.0.2\", \"what\": \"entries\", \"done\": 9, \"total\": 9},"
                "{\"usec\": 7000, \"node\": \"10.0.0.3\", \"what\": \"entries\", \"done\": 1, \"total\": 9}]}";
        _cleanup_json_ json_t *data = json_loads(text, 0, NULL);
        _cleanup_free_ char *html = NULL;

        assert_non_null(data);
        html = html_of(data);
        assert_non_null(html);
        assert_int_equal(count(html, "<polyline"), 2);
        assert_int_equal(count(html, "textLength="), 1);
}

static void test_the_wait_before_a_step_is_drawn(void **state) {
        static const char text[] = "{\"job\": {\"steps\": ["
                                   "{\"step\": \"start\", \"started_usec\": 1000, \"ended_usec\": 2000},"
                                   "{\"step\": \"sync\", \"started_usec\": 2001, \"ended_usec\": 3000},"
                                   "{\"step\": \"promote\", \"started_usec\": 8000, \"ended_usec\": 9000}]}}";
        _cleanup_json_ json_t *data = json_loads(text, 0, NULL);
        _cleanup_free_ char *html = html_of(data);

        assert_int_equal(count(html, "<rect class=\"waiting\""), 1);
        assert_int_equal(count(html, "<rect class=\"waiting\" x=\"390.0\" y=\"67.0\" width=\"500.0\""), 1);
}

/* Three voters, of which one restarts; then a fourth and a fifth are promoted. */
static void test_tolerance(void **state) {
        static const char text[] =
                "{\"job\": {\"ended_usec\": 9000000, \"steps\": [{\"started_usec\": 1, \"ended_usec\": 9000000}],"
                "\"restarts\": [{\"from_usec\": 2000000, \"until_usec\": 3000000}], \"voters\": ["
                "{\"usec\": 1000000, \"voters\": 3}, {\"usec\": 5000000, \"voters\": 4},"
                "{\"usec\": 5800000, \"voters\": 5}]}}";
        static const json_int_t expected[][2] = { { 3, 1 }, { 3, 0 }, { 3, 1 }, { 4, 1 }, { 5, 2 } };
        _cleanup_json_ json_t *data = json_loads(text, 0, NULL);
        _cleanup_(report_done) Report report = {};
        _cleanup_free_ char *html = NULL;

        assert_int_equal(report_read(data, &report, NULL), 0);
        report_find_tolerance(&report);
        assert_int_equal(report.n_tolerance, ELEMENTSOF(expected));
        for (size_t i = 0; i < ELEMENTSOF(expected); i++) {
                assert_int_equal(report.tolerance[i].voters, expected[i][0]);
                assert_int_equal(report.tolerance[i].tolerance, expected[i][1]);
        }
        html = report_html(&report);
        assert_non_null(strstr(html, "an even number of voters for 800ms"));
        assert_non_null(strstr(html, ">2 of 5<"));
}

static void test_nothing_is_known(void **state) {
        _cleanup_json_ json_t *data = json_object();
        _cleanup_free_ char *html = html_of(data);

        assert_non_null(html);
        assert_null(strstr(html, "<svg"));
}

int main(void) {
        const struct CMUnitTest tests[] = {
                cmocka_unit_test(test_escape),
                cmocka_unit_test(test_nothing_gets_out),
                cmocka_unit_test(test_gaps),
                cmocka_unit_test(test_picture),
                cmocka_unit_test(test_the_wait_before_a_step_is_drawn),
                cmocka_unit_test(test_nothing_is_known),
                cmocka_unit_test(test_fields),
                cmocka_unit_test(test_tolerance),
        };

        return cmocka_run_group_tests(tests, NULL, NULL);
}
