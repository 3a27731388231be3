/* SPDX-License-Identifier: LGPL-2.1-or-later */

#include "basic/string-util.h"
#include "disk/notify-conf.h"
#include "test-util.h"

static void test_lines(void **state) {
        static const struct {
                const char *text;
                bool has_recipient;
                const char *ignored;
        } cases[] = {
                { "", false },
                { "#MAIL_TO=secret\n;WEBHOOK=secret\nMAIL_TO=\"\"\n", false },
                { " MAIL_TO = 'secret' \r\nhttps_proxy=a\r\nhttps_proxy=b", true },
                { "MAIL_TO=secret\nMAIL_TO=\"secret\"\n", true },
                { "MAIL_TO=\nMAIL_TO=secret\n", true },
                { "MAIL_TO=\"a\nMAIL_TO=b\"\nWEBHOOK=c\\\nWEBHOOK=d\n", true },
                { "\xEF\xBB\xBF# caf\xE9\nWEBHOOK=secret\n", true },
                { "MAIL_TO=secret\r\n\r\nMAIL_TO=b\r\n", true, ":3: MAIL_TO= is set twice, and the value of line 1" },
                { "WEBHOOK=secret\rWEBHOOK=b", true, ":2: WEBHOOK= is set twice" },
                { "MAIL_TO=secret\nMAIL_TO=\n", false, ":2: MAIL_TO= is set twice" },
                { "\xEF\xBB\xBFMAIL_TO=secret\n", false, ":1: MAIL_TO= is ignored, because a byte order mark" },
                { "export MAIL_TO=secret\n", false, "must begin with MAIL_TO=" },
                { "MAILTO=secret\n", false, "must begin with MAIL_TO=" },
                { "MAIL_TO=a\nwebhook: secret\n", true, ":2: the line is ignored; it must begin with WEBHOOK=" },
                { "NOTIFY_ON='all\nMAIL_TO=secret\n", false, ":1: a quote is not closed" },
                { "WEBHOOK=secret\nMAIL_TO=J\xFCrgen <a@b>\n", false, ":2: the value is not UTF-8" },
        };

        for (size_t i = 0; i < ELEMENTSOF(cases); i++) {
                _cleanup_(notify_conf_done) NotifyConf conf = {};
                const char *said;

                conf = notify_conf_parse(cases[i].text, strlen(cases[i].text));
                said = conf.ignored ? conf.ignored[0] : "";
                if (conf.has_recipient != cases[i].has_recipient ||
                    strv_length(conf.ignored) != (cases[i].ignored ? 1U : 0U) || !strstr(said, cases[i].ignored ?: ""))
                        fail_msg("%s: \"%s\"", cases[i].text, said);
                assert_null(strstr(said, "secret"));
        }
}

static void test_utf16(void **state) {
        static const char text[] = "\xFF\xFEM\0A\0I\0L\0_\0T\0O\0=\0x\0";
        _cleanup_(notify_conf_done) NotifyConf conf = {};

        conf = notify_conf_parse(text, sizeof(text) - 1);
        assert_false(conf.has_recipient);
        assert_non_null(strstr(conf.ignored[0], "UTF-16"));
}

int main(void) {
        const struct CMUnitTest tests[] = { cmocka_unit_test(test_lines), cmocka_unit_test(test_utf16) };

        return cmocka_run_group_tests(tests, NULL, NULL);
}
