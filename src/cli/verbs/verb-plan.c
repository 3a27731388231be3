/* SPDX-License-Identifier: LGPL-2.1-or-later */

/* dhetcd plan, dhetcd check: what a job would do, or why it would be refused. Nothing is changed. */

#include "backup-verbs.h"
#include "basic/names.h"
#include "basic/string-util.h"
#include "cli/command-line.h"
#include "cli/pager.h"
#include "cli/table.h"
#include "kinds/kinds.h"
#include "guidance/job-command.h"
#include "protocol/job-kind.h"
#include "request-paths.h"
#include "verb-cluster.h"
#include "verb-plan.h"

/* What a narrow terminal cuts comes last. */
static const Column columns[] = {
        { "#", "index", .right = true },
        { "STEP", "step" },
        { "TIME", "time", .right = true },
        { "OUTAGE", "outage", .right = true, .colour = COLOUR_RED },
        { "RESTARTS", "restarts", .colour = COLOUR_YELLOW },
        { "HOSTS", "hosts", .spare = true },
        { "DESCRIPTION", "title" },
};

/* How many hosts there are at most in one step. */
static size_t count_hosts(const Forecast *forecast) {
        size_t most = 0;

        FOREACH_ITEM (s, forecast, steps)
                if (strv_length(s->hosts) > most)
                        most = strv_length(s->hosts);
        return most;
}

/* "10.0.0.1", "3 members", "perhaps 3": as short as that for the columns after it. */
static json_t *restarts_to_cell(const ForecastStep *s) {
        size_t n = strv_length(s->restarts);

        if (s->runs_installer)
                return json_string("unknown");
        if (n == 0)
                return json_string("none");
        if (s->perhaps)
                return json_sprintf("up to %zu", n);
        return n == 1 ? json_string(s->restarts[0]) : json_sprintf("%zu members", n);
}

static json_t *outage_to_cell(const ForecastStep *s) {
        if (s->runs_installer)
                return json_string("Deephaven");
        if (s->outage_seconds == 0)
                return json_string("none");
        return json_sprintf("%s%us", s->perhaps ? "0.." : "", s->outage_seconds);
}

static json_t *time_to_cell(const ForecastStep *s) {
        if (s->skipped)
                return json_string("skipped");
        return s->runs_installer ? json_string("unknown") : json_sprintf("%us", s->seconds);
}

static json_t *step_to_row(const ForecastStep *s, size_t n_hosts) {
        json_t *hosts = strv_length(s->hosts) == n_hosts ? json_string("all") : json_from_strv(s->hosts);

        return json_pack("{sI ss? so so so so ss?}", "index", (json_int_t) s->index, "step", s->step, "time",
                         time_to_cell(s), "outage", outage_to_cell(s), "restarts", restarts_to_cell(s), "hosts", hosts,
                         "title", s->skipped && s->why ? s->why : s->title);
}

/* Only the steps that interrupt something are explained. The totals give the condition of a pause that may not
 * occur. */
static bool needs_footnote(const ForecastStep *s) {
        if (s->skipped || !s->why)
                return false;
        if (s->outage_seconds > 0)
                return !s->perhaps;
        return s->runs_installer || strv_length(s->restarts) > 0;
}

/* A reason that several steps share is printed for the first of them. */
static void print_footnotes(const Forecast *forecast) {
        _cleanup_strv_ char **printed = NULL;

        FOREACH_ITEM (s, forecast, steps) {
                if (s->point_of_no_return && !s->skipped)
                        printf("Step %u is the point of no return: later steps are not rolled back.\n", s->index);
                if (!needs_footnote(s) || strv_contains(printed, s->why))
                        continue;

                print_clean_line(stdout, "Step %u: %s", s->index, s->why);
                strv_append(&printed, s->why);
        }
}

/* The outage, where all that is "perhaps" comes to pass. */
static unsigned outage_at_most(const Forecast *forecast) {
        unsigned sum = 0;

        FOREACH_ITEM (s, forecast, steps)
                sum += s->outage_seconds;
        return sum;
}

static unsigned seconds_without_skipped(const Forecast *forecast) {
        unsigned sum = 0;

        FOREACH_ITEM (s, forecast, steps)
                sum += s->skipped ? 0 : s->seconds;
        return sum;
}

static void print_totals(const Forecast *forecast) {
        unsigned outage = forecast->outage_seconds;
        unsigned most = outage_at_most(forecast);

        printf("Estimated duration: %u s%s. ", seconds_without_skipped(forecast),
               args.installer_dir ? ", plus the installer" : "");
        if (outage > 0 && most > outage)
                printf("Writes pause for up to %u s, or %u s if the generator creates a new CA.\n", outage, most);
        else if (outage > 0)
                printf("Writes pause for up to %u s.\n", outage);
        else if (most > 0)
                printf("Writes pause for up to %u s if the generator creates a new CA.\n", most);
        else
                puts("No etcd outage is expected.");
        if (forecast->members_after > 0) /* Some jobs do not count the members. */
                printf("Afterwards: %u voting member%s.\n", forecast->members_after,
                       forecast->members_after == 1 ? "" : "s");
}

static void print_planned_steps(const PlanAnswer *v) {
        const Forecast *forecast = v->forecast;
        _cleanup_json_ json_t *rows = json_array();

        FOREACH_ITEM (s, forecast, steps)
                json_array_append_new(rows, step_to_row(s, count_hosts(forecast)));
        table_show(columns, ELEMENTSOF(columns), rows);
        putchar('\n');
        print_footnotes(forecast);
        print_totals(forecast);
}

void print_pending_changes(const CnfChange *changes, size_t n) {
        static const Column change_columns[] = {
                { "NODE", "node" },
                { "SETTING", "setting" },
                { "INSTALLED", "from" },
                { "NEW", "to" },
        };
        _cleanup_json_ json_t *rows = json_array();

        if (n == 0)
                return;

        for (size_t i = 0; i < n; i++)
                (void) json_array_append_new(rows, record_write(cnf_change_type(), changes + i));

        puts("The installer will deploy these changes of cluster.cnf:");
        table_print(change_columns, ELEMENTSOF(change_columns), rows, stdout, STDOUT_FILENO, /* width= */ 0,
                    args.legend);
        putchar('\n');
}

static void print_hazards(const PlanAnswer *v) {
        FieldLayout layout = field_layout(stdout, 0);

        layout.commands = v->hazard_commands;
        STRV_FOREACH (text, v->hazards)
                if (!strv_contains(v->remarks, *text))
                        field_print(&layout, "Note", *text, NULL);
}

static void warn_of_script_trial(const PlanAnswer *v) {
        STRV_FOREACH (text, v->hazards)
                if (strncmp(*text, SCRIPT_TRIAL, strlen(SCRIPT_TRIAL)) == 0)
                        print_clean_line(stderr, "dhetcd: warning: %s", *text);
}

/* Returns the command that starts a job of this kind with the plan's options and nodes. Caller frees. */
static char *command_like_plan(const char *kind, const PlanAnswer *v) {
        JobCommand command = { kind, args.options, job_kind_from_string(kind)->nodes_max > 0 ? v->nodes : NULL };

        /* These options were typed just now, so neither is a default or has expired. */
        command.options.overrides_restart = true;
        command.options.until = args.until;
        command.options.deadline = UINT64_MAX;

        return job_command(&command);
}

static bool runs_scripts(const Forecast *forecast) {
        FOREACH_ITEM (s, forecast, steps)
                if (streq(s->step, "generate") && !s->skipped)
                        return true;
        return false;
}

static void print_untested_scripts(const char *kind, const PlanAnswer *v) {
        _cleanup_free_ char *command = NULL;

        if (!runs_scripts(v->forecast))
                return;

        if (!job_kind_from_string(kind)->adds || job_is_replacement(kind)) {
                puts("The plan has not run the Deephaven scripts.");
                return;
        }

        command = command_like_plan("rehearse", v);
        printf("The plan has not run the Deephaven scripts. To test them, run: %s\n", command);
}

static void print_command(const char *kind, const PlanAnswer *v) {
        _cleanup_free_ char *command = command_like_plan(kind, v);

        printf("Nothing was changed. To start the job, run: %s\n", command);
}

/* While another job runs; all others are refused then. */
static bool would_wait(const char *kind) {
        return !args.options.no_wait && job_kind_from_string(kind)->queues;
}

static void print_plan(const char *kind, const PlanAnswer *v, const char *running, PlanUse use) {
        const ClusterStatus *cluster = v->cluster;

        if (cluster)
                cluster_print(cluster, /* brief= */ true);
        putchar('\n');
        print_pending_changes(v->pending_changes, v->n_pending_changes);
        if (!v->refused)
                print_planned_steps(v);
        print_hazards(v);
        if (!v->refused)
                print_untested_scripts(kind, v);
        if (*running)
                printf("Job %s is running, so this one would %s.\n", running,
                       would_wait(kind) ? "wait for its turn" : "be refused (exit code 75)");
        if (use == PLAN_SHOW && args.legend && !v->refused)
                print_command(kind, v);
}

static int show_plan(const char *kind, const PlanAnswer *v, const json_t *json, const char *running, PlanUse use) {
        bool refused = v->refused;
        int k = EXIT_DONE;

        if (use != PLAN_ASK)
                pager_open();
        if (args.json != JSON_OFF)
                k = print_json(json);
        else if (!args.quiet)
                print_plan(kind, v, running, use);
        if (k != EXIT_DONE)
                return k;
        if (refused && args.json == JSON_OFF) {
                fflush(stdout);
                fputs("dhetcd: The job would be refused. Nothing was changed.\n", stderr);
                print_explanation("Cause", v->problem ?: PLAIN(""));
        }
        return refused ? EXIT_FAILED : *running && !would_wait(kind) ? EXIT_BUSY : EXIT_DONE;
}

/* Returns the sentence that the confirmation adds for what the job may cost the site, or NULL. Caller frees. */
static char *describe_loss(const PlanAnswer *plan) {
        _cleanup_free_ char *roles = strv_join(plan->lost_roles, ", ");

        if (strv_length(plan->lost_roles) == 0)
                return copy_or_null(plan->cuts_off);
        return format("The old host will be deleted from cluster.cnf, and the site loses its other roles (%s)", roles);
}

static uint64_t plan_flags(PlanUse use) {
        if (use != PLAN_REFUSAL)
                return 0;
        if (args.rehearse) /* The rehearsal has just run the scripts. */
                return PLAN_BRIEF;
        return PLAN_BRIEF | PLAN_TRY_SCRIPTS;
}

/* If `ret_loss` is not NULL, it receives the result of describe_loss(). */
static int request_plan(const char *kind, char **nodes, uint64_t window, PlanUse use, char **ret_loss) {
        _cleanup_(sd_bus_flush_close_unrefp) sd_bus *bus = NULL;
        _cleanup_(sd_bus_message_unrefp) sd_bus_message *call = NULL;
        _cleanup_free_ char *running = NULL;
        _cleanup_(plan_answer_done) PlanAnswer plan = {};
        _cleanup_json_ json_t *json = NULL;
        int k, r;

        k = client_begin("Plan", &bus, &call);
        if (k != EXIT_DONE)
                return k;
        r = sd_bus_message_append_basic(call, 's', kind);
        if (r >= 0)
                r = client_append_flagged_request(call, nodes, window, plan_flags(use));
        if (r < 0)
                return client_fail(r);
        k = client_call_json(bus, call, &json);
        if (k != EXIT_DONE)
                return k;
        k = client_read_record(json, plan_answer_type(), &plan);
        if (k != EXIT_DONE)
                return k;

        if (ret_loss)
                *ret_loss = describe_loss(&plan);

        r = sd_bus_get_property_string(bus, DHETCD_SERVICE, DHETCD_PATH, DHETCD_MANAGER, "RunningJob", NULL, &running);
        if (use != PLAN_REFUSAL || plan.refused)
                return show_plan(kind, &plan, json, r >= 0 ? running : "", use);

        if (args.installer_dir)
                request_set("announced-version", json_string(plan.installs ?: ""));

        /* A schedule shows no plan, so the installer's warnings would be seen only at night. */
        if (args.installer_dir && args.json == JSON_OFF && !args.quiet) {
                print_pending_changes(plan.pending_changes, plan.n_pending_changes);
                print_hazards(&plan);
        } else
                warn_of_script_trial(&plan);
        return EXIT_DONE;
}

int plan_job(const char *kind, char **nodes, uint64_t window, PlanUse use) {
        return request_plan(kind, nodes, window, use, /* ret_loss= */ NULL);
}

int plan_and_confirm(const char *kind, char **nodes, const char *what) {
        _cleanup_free_ char *loss = NULL, *question = NULL;
        int k;

        if (args.yes || !args.check || !isatty(STDIN_FILENO))
                return confirm(what);

        k = request_plan(kind, nodes, 0, PLAN_ASK, &loss);
        if (k != EXIT_DONE)
                return k;
        if (!loss)
                return confirm(what);

        text_make_printable(loss);
        question = format("%s\n%s.", what, loss);
        return confirm(question);
}

/* Returns the sentences before the confirmation prompt. `successor` may be NULL. Caller frees. */
static char *describe_removal(const char *node, const char *successor) {
        const char *downtime = args.installer_dir ? " Deephaven may be down on every node from the start of the first "
                                                    "installer run until the end of the last one."
                                                  : "";

        if (streq(node, successor))
                return format(
                        "The etcd member on %s will be permanently removed, and the host will join as a new member.%s",
                        node, downtime);

        return format("%s will be permanently removed from the etcd cluster%s%s. If %s is reachable, its etcd will be "
                      "stopped and disabled, and its data moved aside.%s",
                      node, successor ? ", and replaced with " : "", successor ?: "", node, downtime);
}

int confirm_removal(const char *kind, const char *old, char **nodes) {
        _cleanup_free_ char *what = describe_removal(old, job_is_replacement(kind) ? nodes[0] : NULL);

        return plan_and_confirm(kind, nodes, what);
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
        const char *default_kind = args.installer_dir ? "grow" : DEFAULT_KIND;
        const JobKind *named = job_kind_from_string(argv[1]), *kind = named ?: job_kind_from_string(default_kind);
        char **words = argv + (named ? 2 : 1);
        int k;

        if (!kind->previews || kind->variant_of)
                return plan_usage();

        k = request_select_kind(&kind);
        if (k != EXIT_DONE)
                return k;

        if (args.installer_dir && !job_find_option(kind, "installer-dir"))
                return plan_usage();
        if (job_find_option(kind, "installer-dir")) {
                k = request_installer(kind);
                if (k != EXIT_DONE)
                        return k;
        }

        if (kind->takes_backup) {
                k = request_backup_and_job(kind->name, words);
                if (k != EXIT_DONE)
                        return k;

                return plan_job(kind->name, NULL, 0, PLAN_SHOW);
        }

        if (job_find_option(kind, "old")) {
                if (strv_length(words) != 2)
                        return plan_usage();

                request_set("old", json_string(*words++));
        }
        if ((kind->nodes_max > 0) != (words[0] != NULL))
                return plan_usage();

        if (streq(kind->name, DEFAULT_KIND))
                note_unused_installer();
        return plan_job(kind->name, words, 0, PLAN_SHOW);
}
