/* SPDX-License-Identifier: LGPL-2.1-or-later */

/* dhetcd cancel, dhetcd rollback, dhetcd watch, dhetcd recover: verbs about a job that is there. */

#include "basic/advice.h"
#include "basic/string-util.h"
#include "cli/cli.h"
#include "cli/follow.h"
#include "kinds/kinds.h"

/* `types` is of what the method takes after the job. */
static int call_with_job(const char *method, const char *job, const char *types, ...) {
        _cleanup_(sd_bus_flush_close_unrefp) sd_bus *bus = NULL;
        _cleanup_(sd_bus_message_unrefp) sd_bus_message *call = NULL;
        va_list others;
        int k, r;

        k = client_begin(method, &bus, &call);
        if (k != EXIT_DONE)
                return k;
        r = sd_bus_message_append_basic(call, 's', job);
        va_start(others, types);
        if (r >= 0)
                r = sd_bus_message_appendv(call, types, others);
        va_end(others);
        return r < 0 ? client_fail(r) : client_call(bus, call, NULL);
}

/* Finds the job with this ID, or without an ID the first that runs. *ret points into `jobs`, or is NULL. */
static int find_job(const char *id, JobList *jobs, const JobEntry **ret) {
        int k;

        *ret = NULL;
        k = client_list_jobs(/* bus= */ NULL, jobs, NULL);
        if (k != EXIT_DONE)
                return k;

        FOREACH_ITEM (job, jobs, items)
                if (id ? streq(job->job, id) : streq(job->state, "running")) {
                        *ret = job;
                        break;
                }
        return EXIT_DONE;
}

/* Returns what the recorded cancel request does to a job that is still running. */
static const char *describe_cancellation(const JobRecord *job) {
        const JobKind *kind = job_kind_from_string(job->order.kind);

        if (!kind || !kind->runs_installer)
                return "It will be rolled back, or completed if it has passed its point of no return.";
        if (!job->spare_installer)
                return "A running installer is terminated, and no further run starts, so Deephaven may stay down. "
                       "Changes made by the Deephaven installer are not undone.";
        if (!kind->adds)
                return "The installer will not be started. If it has already run, the job still waits for Deephaven, "
                       "unless you cancel it again.";
        return "It will be rolled back, unless all nodes have already joined. If they have, they stay, and the "
               "installer runs only if an earlier run may have left Deephaven stopped. "
               "Changes made by the Deephaven installer are not undone. "
               "Canceling the job a second time may leave Deephaven down.";
}

static int print_canceled(const char *id) {
        _cleanup_(job_view_done) JobView job = {};
        int k;

        if (args.json != JSON_OFF)
                return print_json_string("job", id);
        if (args.quiet)
                return EXIT_DONE;

        k = client_get_job(/* bus= */ NULL, id, &job, NULL);
        if (k != EXIT_DONE)
                return k;

        if (state_exit_code(job.record.state) < 0) {
                printf("Job %s is being canceled. %s To follow it: dhetcd watch %s\n", id,
                       describe_cancellation(&job.record), id);
                return EXIT_DONE;
        }

        print_clean_line(stdout, "Job %s is %s: %s", id, job.record.state, job.record.text);
        return EXIT_DONE;
}

int verb_cancel(int argc, char **argv) {
        _cleanup_(job_view_done) JobView job = {};
        const char *id = argv[1];
        int k;

        k = client_get_job(/* bus= */ NULL, id, &job, NULL);
        if (k != EXIT_DONE)
                return k;
        if (job.record.repeated_by && !job.record.revert)
                return verb_cancel(2, (char *[]){ argv[0], (char *) job.record.repeated_by, NULL });
        if (streq(job.record.state, "canceled") || streq(job.record.state, "rolled-back"))
                return print_canceled(id);

        k = call_with_job("CancelJob", id, "");
        if (k != EXIT_DONE)
                return k;

        return print_canceled(id);
}

/* With --no-block: the job continues in the background. */
static int print_requested(const char *job) {
        return args.json != JSON_OFF ? print_json_string("job", job) : EXIT_DONE;
}

static int request_rollback(const char *job) {
        const char *reason = args.options.request_reason;

        if (reason)
                return call_with_job("RollbackJobWithReason", job, "bs", (int) args.options.force, reason);
        return call_with_job("RollbackJob", job, "b", (int) args.options.force);
}

/* Here a job that was rolled back is what was requested. */
int verb_rollback(int argc, char **argv) {
        _cleanup_free_ char *nodes = NULL, *what = NULL;
        _cleanup_(job_list_done) JobList jobs = {};
        const JobEntry *job = NULL;
        uint64_t since = now_real();
        int k = find_job(argv[1], &jobs, &job);

        if (k == EXIT_DONE && job && streq(job->state, "rolled-back"))
                return print_canceled(argv[1]);
        if (k == EXIT_DONE && job) {
                nodes = strv_join(job->nodes, ", ");
                what = format("%s will be removed from the etcd cluster, and the etcd configuration that job %s "
                              "changed will be restored on every host.%s",
                              nodes, argv[1],
                              streq(job->kind, "grow") ? " The edit of cluster.cnf and the changes made by the "
                                                         "Deephaven installer are not undone."
                                                       : "");
                k = confirm(what);
        }
        if (k == EXIT_DONE)
                k = request_rollback(argv[1]);
        if (k != EXIT_DONE)
                return k;
        if (!args.block)
                return print_requested(argv[1]);
        k = follow_job(argv[1], since, FOLLOW_WATCH);
        return k == EXIT_ROLLED_BACK ? EXIT_DONE : k == EXIT_DONE ? EXIT_FAILED : k;
}

int verb_watch(int argc, char **argv) {
        _cleanup_(job_list_done) JobList jobs = {};
        const JobEntry *running = NULL;
        int k;

        /* follow_job() retries a failed connection forever, so a remote host must answer once before it starts. */
        if (argc <= 1 || args.host) {
                k = find_job(NULL, &jobs, &running);
                if (k != EXIT_DONE)
                        return k;
        }
        if (argc > 1)
                return follow_job(argv[1], 0, FOLLOW_WATCH);
        if (!running) {
                say_note("No job is running", advise("To list finished jobs, run", "dhetcd list"));
                return args.json != JSON_OFF ? print_json(json_null()) : EXIT_DONE;
        }
        return follow_job(running->job, 0, FOLLOW_WATCH);
}

#define RECOVER_TRIES 10U

/* Runs at boot and from the timer. Any request makes the daemon recover interrupted jobs; this waits for their end. */
static int recover_all(void) {
        _cleanup_json_ json_t *open = NULL, *jobs = json_array();
        uint64_t since = now_real();
        bool stuck = false;
        json_t *id;
        size_t i;
        int k;

        password_agent_open();
        k = client_ask(/* bus= */ NULL, "RecoverAll", NULL, &open);
        for (unsigned tries = 1; k == EXIT_FAILED && args.unit && tries < RECOVER_TRIES; tries++) {
                (void) sleep(1); /* dhetcdd may just have died, and the request can be repeated */
                k = client_ask(/* bus= */ NULL, "RecoverAll", NULL, &open);
        }
        /* A job that was rolled back, or refused, is no failure here: nothing is left open. */
        json_array_foreach (open, i, id) {
                int end = follow_job(json_string_value(id), since, FOLLOW_SILENT);
                json_t *job = NULL;

                if (end > EXIT_SIGNAL)
                        return end;
                stuck = end == EXIT_STUCK || stuck;
                if (k == EXIT_DONE && args.json != JSON_OFF)
                        k = client_ask(/* bus= */ NULL, "GetJob", json_string_value(id), &job);
                if (job)
                        json_array_append_new(jobs, job);
        }
        if (k == EXIT_DONE && args.json != JSON_OFF)
                k = print_json(jobs);
        return k == EXIT_DONE && stuck ? EXIT_STUCK : k;
}

int verb_recover(int argc, char **argv) {
        uint64_t since = now_real();
        int k;

        if (args.all != (argc == 1) || args.all + args.takeover + (args.without != NULL) > 1) {
                fprintf(stderr, "dhetcd: Name the job to recover, or use --all. The options --all, --takeover and "
                                "--without= exclude each other\n");
                return EXIT_USAGE;
        }
        if (args.all)
                return recover_all();
        k = args.takeover ? call_with_job("TakeOver", argv[1], "")
                          : call_with_job("RecoverJob", argv[1], "s", args.without ?: "");
        if (k != EXIT_DONE)
                return k;
        if (!args.block)
                return print_requested(argv[1]);
        return follow_job(argv[1], since, FOLLOW_WATCH);
}
