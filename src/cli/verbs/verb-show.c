/* SPDX-License-Identifier: LGPL-2.1-or-later */

/* dhetcd show: one job and its steps. */

#include "basic/string-util.h"
#include "cli/job-text.h"
#include "cli/pager.h"
#include "cli/table.h"

static void print_field(void *userdata, const char *name, const char *value) {
        printf("%14s: ", name);
        print_clean(stdout, value);
        putchar('\n');
}

static const Column columns[] = {
        { "STEP", "step" },
        { "STATE", "state" },
        { "STARTED", "started_usec", CELL_CLOCK },
        { "TOOK", "took_usec", CELL_SPAN, .right = true },
        { "UNDO", "undo_took_usec", CELL_SPAN, .right = true },
        { "HOSTS", "on" },
};

/* From one of its times to another, where there are both. */
static void set_span(json_t *step, const char *name, const char *from, const char *to) {
        json_int_t begun = json_get_integer(step, from, 0), ended = json_get_integer(step, to, 0);

        if (begun > 0 && ended >= begun)
                (void) json_object_set_new(step, name, json_integer(ended - begun));
}

static void print_job_steps(const json_t *job) {
        const json_t *steps = json_object_get(job, "steps"), *backup = json_object_get(job, "backup");
        const char *address;
        json_t *step, *digest;
        size_t i;

        if (json_array_size(steps) == 0)
                return;
        json_array_foreach ((json_t *) steps, i, step) {
                json_t *on = json_array();

                set_span(step, "took_usec", "started_usec", "ended_usec");
                set_span(step, "undo_took_usec", "undo_usec", "undone_usec");
                json_object_foreach (json_object_get(step, "hosts"), address, digest) {
                        _cleanup_free_ char *host = job_host(job, address);

                        (void) json_array_append_new(on, json_string(host ?: address));
                }
                (void) json_object_set_new(step, "on", on);
        }
        putchar('\n');
        (void) table_show(columns, ELEMENTSOF(columns), steps);
        if (json_get_string(backup, "sha256"))
                printf("\nBackup of etcd's data: %s, revision %" JSON_INTEGER_FORMAT ", SHA-256 %s\n",
                       json_get_string(backup, "path") ?: "?", json_get_integer(backup, "revision", 0),
                       json_get_string(backup, "sha256"));
}

static void print_change(const json_t *change) {
        _cleanup_free_ char *title = job_change(change);
        json_t *path;
        size_t i;

        putchar('\n');
        print_clean(stdout, title ?: "?");
        puts(":");
        json_array_foreach (json_object_get(change, "paths"), i, path) {
                fputs("  ", stdout);
                print_clean(stdout, json_string_value(path) ?: "?");
                putchar('\n');
        }
        print_diff(json_get_string(change, "diff") ?: "");
}

static void print_changes(const json_t *job, const json_t *changes) {
        const char *address;
        json_t *list, *change;
        size_t i;

        if (!changes)
                puts("\nOnly root and operators can see which files were changed.");
        json_object_foreach ((json_t *) changes, address, list) {
                _cleanup_free_ char *host = job_host(job, address);

                printf("\nFiles on %s\n", host ?: address);
                json_array_foreach (list, i, change)
                        print_change(change);
        }
}

int verb_show(int argc, char **argv) {
        _cleanup_(sd_bus_flush_close_unrefp) sd_bus *bus = NULL;
        _cleanup_json_ json_t *v = NULL, *changes = NULL;
        const char *state;
        int k;

        k = client_open(&bus);
        if (k == EXIT_DONE)
                k = client_get_job(bus, argv[1], &v);
        if (k != EXIT_DONE)
                return k;
        changes = client_get_changes(bus, v);
        pager_open();
        if (args.json != JSON_OFF)
                return json_object_set(v, "changes", changes ?: json_null()) < 0 ? client_fail(-ENOMEM) : print_json(v);

        state = json_get_string(v, "state") ?: "?";
        print_field(NULL, "Job", argv[1]);
        printf("%14s: %s%s%s\n", "State", colour_on(1, word_colour(state, COLOUR_NONE)), state, colour_off(1));
        job_fields(v, print_field, NULL);
        print_job_steps(v);
        print_changes(v, changes);
        if (args.legend && json_get_string(v, "host"))
                printf("\nThis host's part: journalctl DHETCD_JOB=%s. The full log is on the job's host.\n", argv[1]);
        else if (args.legend)
                printf("\nFull log: journalctl DHETCD_JOB=%s\n", argv[1]);
        return EXIT_DONE;
}
