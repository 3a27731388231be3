/* SPDX-License-Identifier: LGPL-2.1-or-later */

#include "verdict.h"

#include "basic/advice.h"
#include "basic/fs.h"
#include "cli/cli.h"
#include "deephaven/downgrade.h"
#include "deephaven/installer.h"
#include "deephaven/vendor-scripts.h"
#include "protocol/probe.h"
#include "script-owner.h"

#define PLAN_SECONDS 300U
#define PLACEHOLDER "INSTALLER-FOLDER"
#define EXAMPLE_DATE "--on 'Sat 02:00' --until 05:00"

/* The job for which the nodes were set up. */
typedef struct NextJob {
        const char *sudo;
        const char *old; /* the dead member that the node replaces, or NULL */
        char **nodes, **bare;
        const char *missing; /* what the bare nodes lack */
        char *words;         /* the job's arguments */
} NextJob;

static void next_job_done(NextJob *j) {
        strv_free(j->nodes);
        strv_free(j->bare);
        free(j->words);
}

static void find_next_job(Site *site, NextJob *ret) {
        FOREACH_SITE_HOST (h, site)
                if (h->dead && !ret->old)
                        ret->old = h->address;

        FOREACH_SITE_HOST (h, site) {
                if (!h->named || h->member || (ret->old && ret->nodes))
                        continue;
                strv_append(&ret->nodes, h->address);
                if (!h->identity.has_deephaven)
                        strv_append(&ret->bare, h->address);
        }
        if (!ret->nodes)
                return;

        ret->sudo = site->login.operator.name || geteuid() != 0 ? "sudo " : "";
        ret->words = ret->old ? format("%s %s", ret->old, *ret->nodes) : strv_join(ret->nodes, " ");
}

/* Returns the exit code of "dhetcd plan", and its JSON. */
static int ask_for_plan(const Site *site, const NextJob *j, json_t **ret, Error **reterr) {
        _cleanup_free_ char *line = format("%s%s\n", j->old ? "replace " : "", j->words), *output = NULL;
        int r;

        r = session_run(site->here, "plan", line, strlen(line), PLAN_SECONDS, &output, reterr);
        if (r < 0)
                return r;

        *ret = json_loads(strchrnul(output, '{'), JSON_DISABLE_EOF_CHECK, NULL);
        if (!*ret)
                return fail(reterr, -EBADMSG, "it exited with status %d and printed no plan", r);
        return r;
}

static void print_forecast(const NextJob *j, const PlanAnswer *plan) {
        unsigned outage = 0;

        FOREACH_ITEM (step, plan->forecast, steps)
                outage += step->outage_seconds;

        printf("The %s would take about %u s, ", j->old ? "replacement" : "addition", plan->forecast->seconds);
        if (outage > 0)
                printf("and writes to etcd would pause for up to %u s.\n", outage);
        else
                puts("and no outage is expected.");
        if (!j->old)
                puts("The Deephaven installer may stop Deephaven; that outage is not included.");
        printf("Afterwards: %u voting members.\n", plan->forecast->members_after);
        fflush(stdout);
}

/* Returns the folder from which Deephaven was installed, if that is on this host. Caller frees. */
static char *find_installer(void) {
        _cleanup_(cluster_cnf_freep) ClusterCnf *cnf = NULL;
        const char *dir;

        if (cluster_cnf_read(CNF_INSTALLED, &cnf, NULL) < 0)
                return NULL;

        dir = cluster_cnf_local_dir(cnf);
        return dir && path_exists(dir) != 0 ? xstrdup(dir) : NULL;
}

static void print_next_command(const NextJob *j) {
        _cleanup_free_ char *configured = installer_dir_unless_older(installer_configured_dir()),
                            *installer = copy_or_null(configured) ?: installer_dir_unless_older(find_installer());
        const char *dir = installer ? shell_word(installer, SHELL_QUOTED(installer)) : PLACEHOLDER;

        if (j->old && installer && !streq(j->old, *j->nodes))
                fprintf(stderr,
                        "To replace the member that is down and run the installer, which may stop Deephaven, run:\n  "
                        "%sdhetcd replace --installer-dir=%s %s\n",
                        j->sudo, SHELL_QUOTED(installer), j->words);
        else if (j->old && j->bare)
                fprintf(stderr, "For the commands that install it, run:\n  %sdhetcd plan replace %s\n", j->sudo,
                        j->words);
        else if (j->old)
                fprintf(stderr, "To replace the member that is down, run:\n  %sdhetcd replace %s\n", j->sudo, j->words);
        else if (j->bare || installer)
                fprintf(stderr,
                        "Rehearse, and then schedule the addition with the installer, which may stop Deephaven:\n  "
                        "%sdhetcd rehearse --installer-dir=%s %s\n  %sdhetcd schedule --installer-dir=%s "
                        "%s " EXAMPLE_DATE "\n",
                        j->sudo, dir, j->words, j->sudo, dir, j->words);
        else
                fprintf(stderr,
                        "To schedule it (add --installer-dir= to run the Deephaven installer too), run:\n  %sdhetcd "
                        "schedule %s " EXAMPLE_DATE "\n",
                        j->sudo, j->words);

        if (configured && !j->old) {
                fprintf(stderr, "Or add the nodes now:\n  %ssystemctl start", j->sudo);
                STRV_FOREACH (node, j->nodes)
                        fprintf(stderr, " dhetcd-add@%s", *node);
                fputc('\n', stderr);
        }
}

/* The plan cannot succeed before the vendor's installer has run, and that is the next step. */
static int report_bare(const NextJob *j) {
        _cleanup_free_ char *bare = strv_join(j->bare, ", ");

        if (args.quiet)
                return EXIT_DONE;

        fprintf(stderr, "%s is not installed on %s yet.\n", j->missing, bare);
        print_next_command(j);
        return EXIT_DONE;
}

static int report_plan(const NextJob *j, const json_t *json) {
        _cleanup_(plan_answer_done) PlanAnswer plan = {};
        int k;

        k = client_read_record(json, plan_answer_type(), &plan);
        if (k != EXIT_DONE)
                return k;

        if (plan.refused) {
                fprintf(stderr, "dhetcd: The %s would be refused.\n", j->old ? "replacement" : "addition");
                print_explanation("Cause", plan.problem ?: PLAIN(""));
                return EXIT_FAILED;
        }
        if (args.quiet)
                return EXIT_DONE;

        print_forecast(j, &plan);
        print_next_command(j);
        return EXIT_DONE;
}

/* The command names the same nodes as this one did, so that it also reaches those with a manual login. */
static void report_untrusted_scripts(Site *site, const SiteHost *found) {
        _cleanup_strv_ char **nodes = NULL;

        FOREACH_SITE_HOST (h, site)
                if (h->named && !h->member)
                        strv_append(&nodes, shell_word(h->destination ?: h->address, h->address));

        say_error("Jobs that run the Deephaven scripts will be refused. On %s, %s", found->address,
                  found->identity.script_writer, advise_script_trust(/* member= */ NULL, nodes));
}

int verdict_print(Site *site) {
        _cleanup_(next_job_done) NextJob job = { .missing = "Deephaven" };
        _cleanup_(plan_answer_done) PlanAnswer plan = {};
        _cleanup_json_ json_t *json = NULL;
        _cleanup_free_ Error *why = NULL;
        const SiteHost *untrusted = script_owner_find_untrusted(site);
        int r;

        find_next_job(site, &job);
        if (untrusted && args.json == JSON_OFF) {
                report_untrusted_scripts(site, untrusted);
                return job.nodes && !job.bare ? EXIT_FAILED : EXIT_DONE;
        }
        if (!job.nodes)
                return args.json != JSON_OFF ? print_json_string("result", "done") : EXIT_DONE;
        if (job.bare && args.json == JSON_OFF)
                return report_bare(&job);

        r = ask_for_plan(site, &job, &json, &why);
        if (r < 0) {
                (void) fail_prefix(&why, r, "The plan cannot be made");
                return site_report(NULL, why, r);
        }
        if (!job.bare && plan_answer_read(json, &plan, NULL) >= 0 && strv_length(plan.without_etcd) > 0) {
                job.bare = strv_copy(plan.without_etcd);
                job.missing = "etcd";
        }
        if (job.bare && args.json == JSON_OFF)
                return report_bare(&job);
        if (args.json == JSON_OFF)
                return report_plan(&job, json);
        if (print_json(json) != EXIT_DONE)
                return EXIT_FAILED;

        return r == EXIT_FAILED && job.bare ? EXIT_DONE : r;
}
