/* SPDX-License-Identifier: LGPL-2.1-or-later */

/* dhetcd show: one job and its steps. */

#include <inttypes.h>

#include "basic/record-array.h"
#include "basic/string-util.h"
#include "cli/job-text.h"
#include "cli/pager.h"
#include "cli/table.h"
#include "guidance/next-steps-text.h"
#include "kinds/kinds.h"

static void print_field(void *userdata, const char *name, const char *value, const char *command) {
        FieldLayout layout = field_layout(stdout, JOB_LABEL_WIDTH);

        field_print(&layout, name, value, command);
}

static void print_next_steps(const JobView *job) {
        if (!job_has_next_steps(job))
                return;

        putchar('\n');
        next_steps_print(stdout, job, field_layout(stdout, JOB_LABEL_WIDTH).width);
}

static const Column columns[] = {
        { "STEP", "step" },
        { "STATE", "state" },
        { "STARTED", "started_usec", CELL_CLOCK },
        { "TOOK", "took_usec", CELL_SPAN, .right = true },
        { "UNDO", "undo_took_usec", CELL_SPAN, .right = true },
        { "HOSTS", "on" },
};

static json_t *span_to_cell(int64_t begun, int64_t ended) {
        return begun > 0 && ended >= begun ? json_integer(ended - begun) : json_null();
}

static json_t *step_to_row(const JobView *job, const JobStep *step) {
        json_t *on = json_array(), *digest;
        const char *address;

        json_object_foreach ((json_t *) step->hosts, address, digest) {
                _cleanup_free_ char *host = job_host(job, address);

                (void) json_array_append_new(on, json_string(host));
        }
        return json_pack("{ss? ss? sI so so so}", "step", step->step, "state", step->state, "started_usec",
                         (json_int_t) step->started_usec, "took_usec",
                         span_to_cell(step->started_usec, step->ended_usec), "undo_took_usec",
                         span_to_cell(step->undo_usec, step->undone_usec), "on", on);
}

static void print_job_steps(const JobView *job) {
        _cleanup_json_ json_t *rows = json_array();
        const BackupNote *backup = job->notes.backup;

        if (job->n_steps == 0)
                return;

        FOREACH_ITEM (step, job, steps)
                (void) json_array_append_new(rows, step_to_row(job, step));
        putchar('\n');
        table_show(columns, ELEMENTSOF(columns), rows);
        if (backup && backup->sha256)
                printf("\nBackup of etcd's data: %s, revision %" PRId64 ", SHA-256 %s\n", backup->path ?: "?",
                       backup->revision, backup->sha256);
}

static void print_path(const char *title, const char *path) {
        printf("%s:\n", title);
        print_clean_line(stdout, "  %s", path);
}

static void print_snapshots(const JobView *job) {
        const JobSnapshots *s = job->snapshots;

        if (!s)
                return;

        puts("\nSnapshots of the configuration (one before each step that changed the host):");
        STRV_FOREACH (address, s->hosts) {
                _cleanup_free_ char *host = job_host(job, *address);

                printf("  %s on %s\n", s->directory, host);
        }
        if (strv_length(s->hosts) == 0)
                printf("  %s on this host\n", s->directory);

        print_path("This host's original files", s->first);
        if (s->package)
                print_path("The original tarball", s->package);
}

static void print_change(const FileChange *change) {
        _cleanup_free_ char *title = job_change(change);

        putchar('\n');
        print_clean_line(stdout, "%s:", title);
        STRV_FOREACH (path, change->paths)
                print_clean_line(stdout, "  %s", *path);
        print_diff(change->diff ?: "");
}

static void print_changes(const JobView *job, const json_t *changes) {
        const char *address;
        json_t *list;

        if (!changes)
                puts("\nOnly root and operators can see which files were changed.");
        json_object_foreach ((json_t *) changes, address, list) {
                _cleanup_(file_changes_done) FileChanges files = {};
                _cleanup_free_ char *host = job_host(job, address);

                printf("\nFiles on %s%s\n", host, job_changes_remark(job));
                if (record_read_array(file_changes_type(), list, &files, NULL) < 0)
                        continue;
                FOREACH_ITEM (change, &files, items)
                        print_change(change);
        }
}

static bool asks_for_commands(const JobView *job) {
        if (!streq(job->record.state, "succeeded") || job_has_next_steps(job) || job->notes.n_remains > 0 ||
            error_advises(job->record.problem, /* command= */ ""))
                return true;
        return job->notes.etcd_trouble ||
               (job->notes.deephaven && job->notes.deephaven->n_down + job->notes.deephaven->n_unchecked > 0);
}

static void print_state(const char *id, const JobView *job) {
        const char *state = job->record.state ?: "?";

        if (job->host && job_outcome_precedes_installer(job->record.order.kind, state))
                state = OUTCOME_ADDED;

        print_field(NULL, "Job", id, NULL);
        printf("%14s: %s%s%s\n", "State", colour_on(1, word_colour(state, COLOUR_NONE)), state, colour_off(1));
}

/* This is the body of a mail. Its headline has the job's ID and its state. */
static void print_brief(const char *id, const JobView *job) {
        if (!job->headline || !args.legend)
                print_state(id, job);
        if (args.legend && asks_for_commands(job))
                print_field(NULL, "Commands", JOB_COMMANDS_NEED_ROOT, NULL);

        job_fields(job, /* brief= */ true, print_field, NULL);
        if (args.legend)
                printf("%14s: dhetcd show %s\n", "Details", id);
        print_next_steps(job);
}

int verb_show(int argc, char **argv) {
        _cleanup_(sd_bus_flush_close_unrefp) sd_bus *bus = NULL;
        _cleanup_(job_view_done) JobView job = {};
        _cleanup_json_ json_t *changes = NULL;
        json_t *v;
        int k;

        k = client_open(&bus);
        if (k != EXIT_DONE)
                return k;
        k = client_get_job(bus, argv[1], &job, &v);
        if (k != EXIT_DONE)
                return k;
        changes = client_get_changes(bus, &job);
        pager_open();
        if (args.json != JSON_OFF) {
                json_object_set(v, "changes", changes ?: json_null());
                return print_json(v);
        }

        if (job.headline && args.legend) {
                print_clean(stdout, job.headline);
                fputs("\n\n", stdout);
        }
        if (args.brief) {
                print_brief(argv[1], &job);
                return EXIT_DONE;
        }

        print_state(argv[1], &job);
        job_fields(&job, /* brief= */ false, print_field, NULL);
        print_next_steps(&job);
        print_job_steps(&job);
        print_snapshots(&job);
        print_changes(&job, changes);
        if (args.legend && job.host)
                printf("\nThis host's part: journalctl DHETCD_JOB=%s. The full log is on the job's host.\n", argv[1]);
        else if (args.legend)
                printf("\nFull log: journalctl DHETCD_JOB=%s\n", argv[1]);
        return EXIT_DONE;
}
