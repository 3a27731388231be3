/* SPDX-License-Identifier: LGPL-2.1-or-later */

/* dhetcd list. */

#include "basic/string-util.h"
#include "cli/cli.h"
#include "cli/pager.h"
#include "cli/table.h"
#include "verb-schedule.h"

static const Column columns[] = {
        { "JOB", "job" },
        { "STATE", "state" },
        { "KIND", "kind", .spare = true },
        { "PLACE", "place", .right = true, .spare = true },
        { "ENDED OR QUEUED", "when", CELL_TIME, .spare = true },
        { "NODES", "nodes" },
        { "TEXT", "text" },
};

/* What is still to come, below the jobs. */
static int print_schedules_section(sd_bus *bus) {
        _cleanup_json_ json_t *schedules = NULL;
        int k = args.legend ? schedules_read(bus, &schedules) : EXIT_DONE;

        if (k != EXIT_DONE || json_array_size(schedules) == 0)
                return k;
        printf("\n");
        return schedules_print(schedules);
}

static int print_jobs(json_t *jobs) {
        size_t i, n = json_array_size(jobs);
        json_t *job;
        int k;

        json_array_foreach (jobs, i, job) {
                bool ended = json_get_integer(job, "ended_usec", 0) > 0;

                (void) json_object_set(job, "when", json_object_get(job, ended ? "ended_usec" : "queued_usec"));
                if (json_get_integer(job, "position", 0) > 0)
                        (void) json_object_set(job, "place", json_object_get(job, "position"));
        }
        k = table_show(columns, ELEMENTSOF(columns), jobs);
        if (args.legend)
                printf("\n%zu job%s.%s\n", n, n == 1 ? "" : "s", n > 0 ? " For details: dhetcd show JOB" : "");
        return k;
}

int verb_list(int argc, char **argv) {
        _cleanup_(sd_bus_flush_close_unrefp) sd_bus *bus = NULL;
        _cleanup_json_ json_t *jobs = NULL;
        int k;

        k = client_open(&bus);
        if (k == EXIT_DONE)
                k = client_list_jobs(bus, &jobs);
        if (k != EXIT_DONE)
                return k;
        pager_open();
        if (args.json != JSON_OFF)
                return print_json(jobs);
        k = print_jobs(jobs);
        return k == EXIT_DONE ? print_schedules_section(bus) : k;
}
