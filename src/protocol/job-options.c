/* SPDX-License-Identifier: LGPL-2.1-or-later */

#include "job-options.h"

#include <assert.h>

DECLARE_RECORD_PART(JobOptions, known_options);

static int parse_after_reading(void *record, Pool **pool) {
        JobOptions *options = record;

        *options = job_options_parse(options->json);
        return 0;
}

/* clang-format off */
DEFINE_UPGRADED_RECORD(JobOptions, job_options, parse_after_reading,
        FIELD(json, .flat = true));

DEFINE_RECORD(JobOptions, known_options,
        FIELD(request_reason, .key = OPTION_REQUEST_REASON),
        FIELD(wait_timeout, .key = "wait-timeout", .absent = -1),
        FIELD(until),
        FIELD(window),
        FIELD(deadline),
        FIELD(gather),
        FIELD(retry),
        FIELD(instance),
        FIELD(timer),
        FIELD(scheduled_for, .key = "scheduled-for"),
        FIELD(repeats),
        FIELD(after_boot, .key = OPTION_AFTER_BOOT),
        FIELD(missed),
        FIELD(idle),
        FIELD(incomplete),
        FIELD(restart),
        FIELD(overrides_restart, .key = "overrides-restart"),
        FIELD(move_data_aside, .key = "move-data-aside"),
        FIELD(require_odd, .key = "require-odd"),
        FIELD(old),
        FIELD(old_id, .key = "old-id"),
        FIELD(installer_dir, .key = "installer-dir"),
        FIELD(ssh_agent, .key = "ssh-agent"),
        FIELD(expect),
        FIELD(announced_version, .key = "announced-version"),
        FIELD(scheduled_cnf, .key = OPTION_SCHEDULED_CNF),
        FIELD(downgrade),
        FIELD(no_ssh_check, .key = "no-ssh-check"),
        FIELD(all_roles, .key = "all-roles"),
        FIELD(reason),
        FIELD(backup, .key = "from-snapshot"),
        FIELD(ends_job, .key = "job"),
        FIELD(leave_out, .key = "leave-out"),
        FIELD(others_are_off, .key = "others-are-off"),
        FIELD(without_auth, .key = "without-authentication"),
        FIELD(confirmed, .key = "yes-i-lose-quorum"),
        FIELD(pauses, .key = "first-phase"),
        FIELD(resumes, .key = "continue"),
        FIELD(starts_over, .key = "start-over"),
        FIELD(drops_names, .key = "drop-names"),
        FIELD(partial),
        FIELD(force),
        FIELD(compact),
        FIELD(of_job, .key = "of-job"));
/* clang-format on */

static const json_t *find_option(const void *json, const char *key) {
        return json_object_get(json, key);
}

JobOptions job_options_parse(const json_t *json) {
        JobOptions options;
        Pool *pool = NULL;

        record_read_members(known_options_type(), find_option, json, &pool, &options);
        assert(!pool);

        options.json = json;
        options.no_wait = json_is_false(find_option(json, "wait"));
        return options;
}

JobOptions job_options_copy(const JobOptions *options) {
        return job_options_parse(options->json ? json_deep_copy(options->json) : json_object());
}

void job_options_done(JobOptions *options) {
        json_decref((json_t *) options->json);
        *options = (JobOptions){};
}

void job_options_set(JobOptions *options, const char *name, json_t *value) {
        json_t *json = (json_t *) options->json ?: json_object();

        json_object_set_new(json, name, value);
        *options = job_options_parse(json);
}

void job_options_remove(JobOptions *options, const char *name) {
        (void) json_object_del((json_t *) options->json, name);
        *options = job_options_parse(options->json);
}
