/* SPDX-License-Identifier: LGPL-2.1-or-later */

/* dhetcd plan, dhetcd check: what a job would do, or why it would be refused. Nothing is changed. */

#include "backup-verbs.h"
#include "basic/names.h"
#include "basic/string-util.h"
#include "cli/command-line.h"
#include "cli/pager.h"
#include "cli/table.h"
#include "kinds/kinds.h"
#include "protocol/job-kind.h"
#include "verb-cluster.h"
#include "verb-plan.h"

/* What a narrow terminal cuts comes last. */
static const Column columns[] = {
        { "#", "index", .right = true },
        { "STEP", "step" },
        { "TIME", "time", .right = true },
        { "OUTAGE", "outage", .right = true, .colour = COLOUR_RED },
        { "RESTARTS", "restarts", .colour = COLOUR_YELLOW },
        { "HOSTS", "hosts" },
};

/* How many hosts there are at most in one step. */
static size_t count_hosts(const json_t *steps) {
        size_t most = 0, i;
        json_t *s;

        json_array_foreach ((json_t *) steps, i, s)
                if (json_array_size(json_object_get(s, "hosts")) > most)
                        most = json_array_size(json_object_get(s, "hosts"));
        return most;
}

/* "10.0.0.1", "3 members", "perhaps 3", "all": as short as that for the columns after it. */
static json_t *step_to_row(const json_t *s, size_t n_hosts) {
        json_t *hosts = json_object_get(s, "hosts"), *restarts = json_object_get(s, "restarts");
        json_int_t down = json_get_integer(s, "outage_seconds", 0);
        bool perhaps = json_is_true(json_object_get(s, "perhaps"));
        size_t n = json_array_size(restarts);

        return json_pack(
                "{sO sO so so so so}", "index", json_object_get(s, "index"), "step", json_object_get(s, "step"), "time",
                json_is_true(json_object_get(s, "skipped"))
                        ? json_string("skipped")
                        : json_sprintf("%llds", (long long) json_get_integer(s, "seconds", 0)),
                "outage",
                down > 0 ? json_sprintf("%s%llds", perhaps ? "0.." : "", (long long) down) : json_string("none"),
                "restarts",
                n == 0    ? json_string("none")
                : perhaps ? json_sprintf("perhaps %zu", n)
                : n == 1  ? json_incref(restarts)
                          : json_sprintf("%zu members", n),
                "hosts", json_array_size(hosts) == n_hosts ? json_string("all") : json_incref(hosts));
}

/* Text is wrapped at words. */
static void print_wrapped(const char *label, const char *text) {
        size_t width = terminal_width(STDOUT_FILENO), column = 6 + text_width(label);

        width = width >= 40 ? width : 100;
        printf("      %s%s%s", colour_on(1, COLOUR_GREY), label, colour_off(1));
        while (*text) {
                _cleanup_free_ char *word = strndup(text, strcspn(text, " "));
                size_t w = text_width(word ?: "");

                if (column + 1 + w > width) {
                        fputs("\n        ", stdout);
                        column = 8;
                }
                putchar(' ');
                print_clean(stdout, word ?: "");
                column += 1 + w;
                text += strcspn(text, " ");
                text += strspn(text, " ");
        }
        putchar('\n');
}

/* What is done for each node is shown for the first. */
static void print_step_details(const json_t *steps, const char *first_node) {
        size_t i;
        json_t *s;

        json_array_foreach ((json_t *) steps, i, s) {
                const char *why = json_get_string(s, "why"), *rollback = json_get_string(s, "rollback"),
                           *node = json_get_string(s, "node");

                if (node && !streq(node, first_node))
                        continue;
                printf("%4lld  %s%s%s (%s)\n", (long long) json_get_integer(s, "index", 0), colour_on(1, COLOUR_BOLD),
                       json_get_string(s, "title") ?: "?", colour_off(1), json_get_string(s, "step") ?: "?");
                if (why)
                        print_wrapped("-", why);
                if (rollback)
                        print_wrapped("Rollback:", rollback);
        }
}

/* The outage, where all that is "perhaps" comes to pass. */
static json_int_t outage_at_most(const json_t *steps) {
        json_int_t sum = 0;
        json_t *s;
        size_t i;

        json_array_foreach ((json_t *) steps, i, s)
                sum += json_get_integer(s, "outage_seconds", 0);
        return sum;
}

static void print_totals(const json_t *v) {
        json_int_t outage = json_get_integer(v, "outage_seconds", 0);
        json_int_t most = outage_at_most(json_object_get(v, "steps"));

        printf("\nAbout %lld s in total; ", (long long) json_get_integer(v, "seconds", 0));
        if (outage > 0 && most > outage)
                printf("the cluster takes no writes for about %lld s, or %lld s if the generator creates a new CA.\n",
                       (long long) outage, (long long) most);
        else if (outage > 0)
                printf("the cluster takes no writes for about %lld s.\n", (long long) outage);
        else if (most > 0)
                printf("if the generator creates a new CA, the cluster takes no writes for about %lld s.\n",
                       (long long) most);
        else
                puts("no outage is expected.");
        printf("Afterwards: %lld voting members.\n", (long long) json_get_integer(v, "members_after", 0));
}

static int print_planned_steps(const json_t *v) {
        const char *first_node = json_string_value(json_array_get(json_object_get(v, "nodes"), 0));
        const json_t *steps = json_object_get(v, "steps");
        _cleanup_json_ json_t *rows = json_array();
        json_t *s;
        size_t i;
        int k;

        json_array_foreach ((json_t *) steps, i, s)
                if (json_array_append_new(rows, step_to_row(s, count_hosts(steps))) < 0)
                        return client_fail(-ENOMEM);
        k = table_show(columns, ELEMENTSOF(columns), rows);
        putchar('\n');
        print_step_details(steps, first_node);
        print_totals(v);
        return k;
}

static void print_hazards(const json_t *hazards) {
        json_t *text;
        size_t i;

        json_array_foreach ((json_t *) hazards, i, text) {
                printf("%sNote:%s ", colour_on(1, COLOUR_YELLOW), colour_off(1));
                print_clean(stdout, json_string_value(text) ?: "?");
                putchar('\n');
        }
}

/* As it was requested, with its options. */
static void print_command(const char *kind, const json_t *v) {
        _cleanup_free_ char *nodes = json_join(json_object_get(v, "nodes"), " "), *given = strv_join(args.request, " ");

        if (job_kind_from_string(kind)->nodes_max == 0) {
                printf("Nothing was changed. To do it: dhetcd %s%s%s\n", kind, args.request ? " " : "", given ?: "");
                return;
        }

        printf("Nothing was changed. To do it: dhetcd %s %s%s%s%s%s\n", kind, given ?: "", args.request ? " " : "",
               args.old ?: "", args.old ? " " : "", nodes ?: "NODE");
}

/* While another job runs; all others are refused then. */
static bool would_wait(const char *kind) {
        return args.wait && job_kind_from_string(kind)->queues;
}

static int print_plan(const char *kind, const json_t *v, const char *running, PlanUse use) {
        const json_t *cluster = json_object_get(v, "cluster");
        int k = EXIT_DONE;

        if (json_is_object(cluster))
                k = cluster_print(cluster);
        putchar('\n');
        if (k == EXIT_DONE && !json_is_true(json_object_get(v, "refused")))
                k = print_planned_steps(v);
        print_hazards(json_object_get(v, "hazards"));
        if (*running)
                printf("Job %s is running, so this one would %s.\n", running,
                       would_wait(kind) ? "wait for its turn" : "be refused (exit code 75)");
        if (use == PLAN_SHOW && args.legend && !json_is_true(json_object_get(v, "refused")))
                print_command(kind, v);
        return k;
}

static int show_plan(const char *kind, const json_t *v, const char *running, PlanUse use) {
        bool refused = json_is_true(json_object_get(v, "refused"));
        int k;

        if (use != PLAN_ASK)
                pager_open();
        k = args.json != JSON_OFF ? print_json(v) : args.quiet ? EXIT_DONE : print_plan(kind, v, running, use);

        if (k != EXIT_DONE)
                return k;
        if (refused && args.json == JSON_OFF) {
                fflush(stdout);
                fputs("dhetcd: Preflight failed; nothing was changed: ", stderr);
                print_clean(stderr, json_get_string(v, "cause") ?: "?");
                fputc('\n', stderr);
        }
        return refused ? EXIT_FAILED : *running && !would_wait(kind) ? EXIT_BUSY : EXIT_DONE;
}

int plan_job(const char *kind, char **nodes, uint64_t window, PlanUse use) {
        _cleanup_(sd_bus_flush_close_unrefp) sd_bus *bus = NULL;
        _cleanup_(sd_bus_message_unrefp) sd_bus_message *call = NULL;
        _cleanup_free_ char *running = NULL;
        _cleanup_json_ json_t *v = NULL;
        int k, r;

        k = client_begin("Plan", &bus, &call);
        if (k != EXIT_DONE)
                return k;
        r = sd_bus_message_append_basic(call, 's', kind);
        if (r >= 0)
                r = client_append_request(call, nodes, window);
        if (r < 0)
                return client_fail(r);
        k = client_call_json(bus, call, &v);
        if (k != EXIT_DONE)
                return k;
        if (json_get_string(v, "error")) {
                fprintf(stderr, "dhetcd: ");
                print_clean(stderr, json_get_string(v, "error"));
                fputc('\n', stderr);
                return EXIT_FAILED;
        }
        r = sd_bus_get_property_string(bus, DHETCD_SERVICE, DHETCD_PATH, DHETCD_MANAGER, "RunningJob", NULL, &running);
        if (use == PLAN_REFUSAL && !json_is_true(json_object_get(v, "refused")))
                return EXIT_DONE;
        return show_plan(kind, v, r >= 0 ? running : "", use);
}

static int plan_usage(void) {
        fputs("dhetcd: Usage: dhetcd plan [" DEFAULT_KIND "] NODE...", stderr);
        FOREACH_JOB_KIND (kind)
                if (kind->previews && kind->synopsis)
                        fprintf(stderr, ", plan %s", kind->synopsis);
        fputc('\n', stderr);
        return EXIT_USAGE;
}

int verb_plan(int argc, char **argv) {
        const JobKind *named = job_kind_from_string(argv[1]), *kind = named ?: job_kind_from_string(DEFAULT_KIND);
        char **words = argv + (named ? 2 : 1);

        if (!kind->previews)
                return plan_usage();

        if (kind->takes_backup) {
                int k = request_backup_and_job(kind->name, words);
                if (k != EXIT_DONE)
                        return k;

                return plan_job(kind->name, NULL, 0, PLAN_SHOW);
        }

        if (job_find_option(kind, "old")) {
                if (strv_length(words) != 2)
                        return plan_usage();

                args.old = *words++;
                request_set("old", json_string(args.old));
        }
        if ((kind->nodes_max > 0) != (words[0] != NULL))
                return plan_usage();

        return plan_job(kind->name, words, 0, PLAN_SHOW);
}
