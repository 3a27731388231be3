/* SPDX-License-Identifier: LGPL-2.1-or-later */

/* dhetcd doctor: what is wrong with the cluster and its hosts, and the command that fixes it. */

#include "basic/string-util.h"
#include "cli/cli.h"
#include "cli/follow.h"
#include "cli/pager.h"
#include <inttypes.h>

#include "cli/table.h"

static const Column columns[] = {
        { "SEVERITY", "severity" },
        { "FINDING", "id" },
        { "HOST", "host" },
        { "CAUSE", "cause", .spare = true },
};

static bool is_note(const json_t *finding) {
        return streq(json_get_string(finding, "severity"), "note");
}

static void print_prefixed(const char *before, const char *text) {
        fputs(before, stdout);
        print_clean(stdout, text);
        putchar('\n');
}

static void print_finding_details(const json_t *findings) {
        json_t *f;
        size_t i;

        json_array_foreach ((json_t *) findings, i, f) {
                const char *host = json_get_string(f, "host"), *where = json_get_string(f, "where");

                printf("\n%s%s%s%s%s: ",
                       colour_on(STDOUT_FILENO, word_colour(json_get_string(f, "severity"), COLOUR_NONE)),
                       json_get_string(f, "id") ?: "?", colour_off(STDOUT_FILENO), host ? " on " : "", host ?: "");
                print_prefixed("", json_get_string(f, "cause") ?: "?");
                print_prefixed("  seen: ", json_get_string(f, "evidence") ?: "?");
                if (json_get_string(f, "command")) {
                        printf("  fix%s%s", where ? " on " : "", where ?: "");
                        print_prefixed(": ", json_get_string(f, "command"));
                }
        }
}

static size_t count(const json_t *findings, bool fixable) {
        size_t i, n = 0;
        json_t *f;

        json_array_foreach ((json_t *) findings, i, f)
                n += fixable ? json_is_true(json_object_get(f, "fixable")) : !is_note(f);
        return n;
}

static size_t count_unchecked(const json_t *findings) {
        size_t i, n = 0;
        json_t *f;

        json_array_foreach (findings, i, f)
                n += streq(json_get_string(f, "id"), "not-checked");
        return n;
}

static void print_findings_summary(const json_t *findings) {
        size_t unchecked = count_unchecked(findings), n = count(findings, false) - unchecked;
        size_t fixable = count(findings, true);

        if (n == 0 && unchecked == 0)
                puts("Nothing is wrong.");
        if (n > 0)
                printf("%zu thing%s wrong.\n", n, n == 1 ? " is" : "s are");
        if (unchecked > 0)
                printf("%zu thing%s could not be checked.\n", unchecked, unchecked == 1 ? "" : "s");
        if (fixable > 0)
                printf("\"dhetcd doctor --fix\" fixes %zu of them in one job, which is rolled back if it fails.\n",
                       fixable);
}

static int print_findings(const json_t *findings) {
        bool any = json_array_size(findings) > 0;
        int k = any ? table_show(columns, ELEMENTSOF(columns), findings) : EXIT_DONE;

        print_finding_details(findings);
        if (any)
                putchar('\n');
        print_findings_summary(findings);
        return k;
}

static void print_backup_age(const json_t *backup) {
        uint64_t made = (uint64_t) json_get_integer(backup, "usec", 0), now = now_real();
        uint64_t minutes = now > made ? (now - made) / (60 * USEC_PER_SEC) : 0;

        if (!backup || args.json != JSON_OFF || !args.legend) /* an older dhetcdd does not say */
                return;
        if (made == 0) {
                puts("No examined host has a backup; create one: dhetcd backup");
                return;
        }

        printf("The last good backup is %" PRIu64 " h %" PRIu64 " min old%s: job ", minutes / 60, minutes % 60,
               json_is_true(json_object_get(backup, "verified")) ? ", and verified" : "");
        print_clean(stdout, json_get_string(backup, "job") ?: "?");
        print_prefixed(" on ", json_get_string(backup, "host") ?: "?");
}

static int request_findings(sd_bus *bus, json_t **ret) {
        int k = client_ask(bus, "Examine", NULL, ret);

        if (k == EXIT_DONE && !json_is_array(json_object_get(*ret, "findings"))) {
                fputs("dhetcd: ", stderr);
                print_clean(stderr, json_get_string(*ret, "error")
                                            ?: "the daemon's answer is invalid: it has no list of findings");
                fputc('\n', stderr);
                k = EXIT_FAILED;
        }
        return k;
}

static int show_findings(const json_t *findings) {
        int k = args.json != JSON_OFF ? print_json(findings) : print_findings(findings);

        return k == EXIT_DONE && count(findings, false) > 0 ? EXIT_FOUND : k;
}

/* What is found first, then the job, then what is left; the job's end where it is a bad one. */
static int fix(sd_bus *bus, const json_t *findings) {
        _cleanup_json_ json_t *after = NULL;
        int k;

        if (count(findings, true) == 0)
                return show_findings(findings);
        if (args.json == JSON_OFF && !args.quiet)
                (void) print_findings(findings);
        k = start_job(bus, "repair", NULL);
        if (k != EXIT_DONE || args.json != JSON_OFF || !args.block)
                return k;
        k = request_findings(bus, &after);
        return k == EXIT_DONE ? show_findings(json_object_get(after, "findings")) : k;
}

int verb_doctor(int argc, char **argv) {
        _cleanup_(sd_bus_flush_close_unrefp) sd_bus *bus = NULL;
        _cleanup_json_ json_t *v = NULL;
        const json_t *findings;
        int k;

        password_agent_open();
        k = client_open(&bus);
        if (k == EXIT_DONE)
                k = request_findings(bus, &v);
        if (k != EXIT_DONE)
                return k;
        findings = json_object_get(v, "findings");
        if (args.fix)
                return fix(bus, findings);
        pager_open();
        print_backup_age(json_object_get(v, "backup"));
        return show_findings(findings);
}
