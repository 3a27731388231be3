/* SPDX-License-Identifier: LGPL-2.1-or-later */

/* dhetcd list. */

#include "basic/string-util.h"
#include "cli/cli.h"
#include "cli/pager.h"
#include "cli/table.h"
#include "kinds/kinds.h"
#include "verb-schedule.h"

static const Column columns[] = {
        { "JOB", "job" },
        { "STATE", "state" },
        { "KIND", "kind" },
        { "PLACE", "place", .right = true, .spare = true },
        { "ENDED OR QUEUED", "when", CELL_TIME, .spare = true },
        { "NODES", "nodes" },
        { "TEXT", "text" },
};

/* What is still to come, below the jobs. */
static int print_schedules_section(sd_bus *bus) {
        _cleanup_(schedule_list_done) ScheduleList schedules = {};
        int k = args.legend ? schedules_read(bus, &schedules, NULL) : EXIT_DONE;

        if (k != EXIT_DONE || schedules.n_items == 0)
                return k;
        printf("\n");
        schedules_print(&schedules);
        return EXIT_DONE;
}

static json_t *job_to_row(const JobEntry *job) {
        bool only_added = job->host && job_outcome_precedes_installer(job->kind, job->state);

        return json_pack("{ss ss ss? so sI so ss?}", "job", job->job, "state", only_added ? OUTCOME_ADDED : job->state,
                         "kind", job->kind, "place", job->position > 0 ? json_integer(job->position) : json_null(),
                         "when", (json_int_t) (job->ended_usec ?: job->queued_usec), "nodes",
                         json_from_strv(job->nodes), "text", job->cause ?: job->text);
}

static void print_jobs(const JobList *jobs) {
        _cleanup_json_ json_t *rows = json_array();
        size_t n = jobs->n_items;

        FOREACH_ITEM (job, jobs, items)
                json_array_append_new(rows, job_to_row(job));

        table_show(columns, ELEMENTSOF(columns), rows);
        if (args.legend)
                printf("\n%zu job%s.%s\n", n, n == 1 ? "" : "s", n > 0 ? " For details: dhetcd show JOB" : "");
}

int verb_list(int argc, char **argv) {
        _cleanup_(sd_bus_flush_close_unrefp) sd_bus *bus = NULL;
        _cleanup_(job_list_done) JobList jobs = {};
        json_t *json;
        int k;

        k = client_open(&bus);
        if (k != EXIT_DONE)
                return k;
        k = client_list_jobs(bus, &jobs, &json);
        if (k != EXIT_DONE)
                return k;
        pager_open();
        if (args.json != JSON_OFF)
                return print_json(json);
        print_jobs(&jobs);
        return print_schedules_section(bus);
}
