/* SPDX-License-Identifier: LGPL-2.1-or-later */

/* Renders each stored job in tests/unit/summaries with the code of dhetcdd, "dhetcd show" and dhetcd-notify, and
 * compares the result with the expected files beside the job. With --update, it rewrites those files instead. */

#include "test-util.h"

#include <glob.h>
#include <pwd.h>
#include <spawn.h>
#include <sys/mman.h>
#include <sys/wait.h>
#include <time.h>

#include "basic/string-util.h"
#include "cli/cli.h"
#include "dhetcdd/account-headline.h"
#include "dhetcdd/job-account.h"
#include "dhetcdd/job-view.h"
#include "dhetcdd/old-formats/v0-records.h"
#include "guidance/next-steps-text.h"

#define FIXTURES SOURCE_DIR "/tests/unit/summaries"
#define JOBS_DIR "." /* The test changes into each fixture, so that no path of this machine reaches the output. */
#define OUTPUT_SIZE_MAX (1024U * 1024U)

Args args; /* of dhetcd.c */

static bool update;

/* The state of the fixture that is being rendered. */
static struct {
        Job *job; /* NULL for a job of 0.1.0 */
        json_t *reply;
        time_t now;
        bool may_inspect;
} fixture;

/* ---- replacements for the clock and the user database ---- */

time_t __wrap_time(time_t *ret);
int __wrap_clock_gettime(clockid_t clock, struct timespec *ret);
struct passwd *__wrap_getpwuid(uid_t uid);

time_t __wrap_time(time_t *ret) {
        if (ret)
                *ret = fixture.now;
        return fixture.now;
}

int __wrap_clock_gettime(clockid_t clock, struct timespec *ret) {
        *ret = (struct timespec){ .tv_sec = fixture.now };
        return 0;
}

struct passwd *__wrap_getpwuid(uid_t uid) {
        static char name[] = "root";
        static struct passwd root = { .pw_name = name };

        return uid == 0 ? &root : NULL;
}

/* ---- replacements for the bus ---- */

/* Builds the view as GetJob does, but does not look for snapshots in this machine's /var/lib/dhetcd. */
static void build_view(const char *id, JobView *ret) {
        if (fixture.job)
                job_view_build(fixture.job, JOBS_DIR, ret);
        else
                assert_int_equal(v0_job_view(JOBS_DIR, id, ret), 0);
        assert_string_equal(ret->unreadable ?: "", "");

        /* The job is shown at the moment of its end, like the mail. */
        fixture.now = (time_t) ((ret->record.ended_usec ?: ret->record.order.queued_usec) / USEC_PER_SEC);
        job_view_add_account(ret, fixture.may_inspect);
}

int client_open(sd_bus **ret) {
        *ret = NULL;
        return EXIT_DONE;
}

int client_get_job(sd_bus *bus, const char *job, JobView *ret, json_t **ret_json) {
        _cleanup_(job_view_done) JobView view = {};
        _cleanup_json_ json_t *json = NULL;

        build_view(job, &view);
        json = job_view_to_json(&view);

        json_decref(fixture.reply);
        fixture.reply = json_deep_copy(json);
        assert_int_equal(job_view_read(fixture.reply, ret, NULL), 0);
        *ret_json = fixture.reply;
        return EXIT_DONE;
}

json_t *client_get_changes(sd_bus *bus, const JobView *job) {
        _cleanup_free_ char *text = fixture.job ? job_changes(fixture.job, JOBS_DIR) : strdup("{}");

        return json_loads(text, 0, NULL);
}

/* ---- capturing output ---- */

static int new_output(void) {
        int fd = memfd_create("output", MFD_CLOEXEC);

        assert_true(fd >= 0);
        return fd;
}

static char *read_output(int fd) {
        off_t size = lseek(fd, 0, SEEK_END);
        char *text;

        assert_in_range(size, 0, OUTPUT_SIZE_MAX);
        text = calloc(1, (size_t) size + 1);
        assert_int_equal(pread(fd, text, (size_t) size, 0), size);
        return text;
}

/* Runs a program with `input` on its standard input, and returns its exit status. */
static int run(const char *const *argv, const char *input, char **ret_output) {
        _cleanup_close_ int in = new_output(), out = new_output();
        posix_spawn_file_actions_t actions;
        int status;
        pid_t pid;

        assert_int_equal(pwrite(in, input, strlen(input), 0), strlen(input));
        assert_int_equal(posix_spawn_file_actions_init(&actions), 0);
        assert_int_equal(posix_spawn_file_actions_adddup2(&actions, in, STDIN_FILENO), 0);
        assert_int_equal(posix_spawn_file_actions_adddup2(&actions, out, STDOUT_FILENO), 0);
        assert_int_equal(posix_spawnp(&pid, argv[0], &actions, NULL, (char *const *) argv, environ), 0);
        posix_spawn_file_actions_destroy(&actions);

        assert_int_equal(waitpid(pid, &status, 0), pid);
        assert_true(WIFEXITED(status));
        *ret_output = read_output(out);
        return WEXITSTATUS(status);
}

/* Returns the output of "dhetcd show". An empty `columns` means that lines are not wrapped. */
static char *show(char *id, const Args *options, const char *columns) {
        _cleanup_close_ int out = new_output(), saved = dup(STDOUT_FILENO);
        int code;

        args = *options;
        args.legend = true;
        assert_int_equal(setenv("COLUMNS", columns, 1), 0);

        fflush(stdout);
        assert_true(dup2(out, STDOUT_FILENO) >= 0);
        code = verb_show(2, (char *[]){ NULL, id, NULL });
        fflush(stdout);
        assert_true(dup2(saved, STDOUT_FILENO) >= 0);

        assert_int_equal(code, EXIT_DONE);
        return read_output(out);
}

/* ---- rendering ---- */

static void write_subject(FILE *f, char *id, const char *body) {
        _cleanup_free_ char *json = show(id, &(Args){ .json = JSON_SHORT }, ""), *subject = NULL;
        const char *argv[] = { "sh", SOURCE_DIR "/tests/unit/mail-subject", id, json, NULL };

        assert_int_equal(run(argv, body, &subject), 0);
        fprintf(f, "==== mail\n%s\n", subject);
}

/* Writes the parts from which job_end() makes its journal messages. */
static void write_journal(FILE *f, const char *id) {
        _cleanup_(job_view_done) JobView view = {};
        _cleanup_free_ char *summary = NULL, *end = NULL;

        build_view(id, &view);
        summary = job_view_account_text(&view);
        end = job_describe_end(id, fixture.job->state, &view);
        fprintf(f, "==== journal\n%s%s: %s\n\n", summary, end, view.cause ?: view.record.text);
}

static char *render_summary(char *id) {
        _cleanup_free_ char *brief = NULL, *full = NULL, *unprivileged = NULL;
        char *text = NULL;
        size_t size;
        FILE *f;

        fixture.may_inspect = false;
        unprivileged = show(id, &(Args){ .brief = true }, "78");
        fixture.may_inspect = true;
        brief = show(id, &(Args){ .brief = true }, "78");
        full = show(id, &(Args){}, "");

        f = open_memstream(&text, &size);
        assert_non_null(f);
        if (fixture.job && !job_state_is_open(fixture.job->state)) {
                write_journal(f, id);
                write_subject(f, id, brief);
        }
        fprintf(f, "==== dhetcd show --brief\n%s", brief);
        if (!streq(unprivileged, brief))
                fprintf(f, "\n==== dhetcd show --brief, for a user who may not inspect jobs\n%s", unprivileged);
        fprintf(f, "\n==== dhetcd show\n%s", full);
        assert_int_equal(fclose(f), 0);
        return text;
}

/* Returns whether the file has this content. If not, prints the differences. */
static bool compare(const char *directory, const char *name, const char *actual) {
        _cleanup_free_ char *path = format("%s/%s", directory, name), *diff = NULL;
        FILE *f;

        if (update) {
                f = fopen(path, "we");
                assert_non_null(f);
                fputs(actual, f);
                assert_int_equal(fclose(f), 0);
        }

        if (run((const char *[]){ "diff", "-uN", "--label", path, "--label", "actual", path, "-", NULL }, actual,
                &diff) == 0)
                return true;

        fputs(diff, stderr);
        return false;
}

/* ---- the tests ---- */

/* Takes the path NAME/ID/job.json, relative to FIXTURES. */
static void test_fixture(void **state) {
        _cleanup_free_ char *directory = format(FIXTURES "/%s", (const char *) *state), *summary = NULL, *json = NULL;
        _cleanup_free_ Error *why = NULL;
        bool same_summary, same_json;
        char *id;

        *strrchr(directory, '/') = '\0';
        id = strrchr(directory, '/');
        *id++ = '\0';
        assert_int_equal(chdir(directory), 0);

        if (!v0_is_job(JOBS_DIR, id) && job_load(JOBS_DIR, id, &fixture.job, &why) < 0)
                fail_msg("%s", text_of(why));

        summary = render_summary(id);
        json = show(id, &(Args){ .json = JSON_PRETTY }, "");
        same_summary = compare(directory, "summary.txt", summary);
        same_json = access("show.json", F_OK) < 0 || compare(directory, "show.json", json);
        if (!same_summary || !same_json)
                fail_msg("If the change is intended, run: meson test -C build summaries --test-args=--update");
}

static int forget_fixture(void **state) {
        fixture.job = job_free(fixture.job);
        json_decref(TAKE_PTR(fixture.reply));
        return 0;
}

static void test_every_state_has_a_fixture(void **state) {
        const glob_t *jobs = *state;
        bool seen[_JOB_STATE_MAX] = {};

        for (size_t i = 0; i < jobs->gl_pathc; i++) {
                _cleanup_json_ json_t *record = json_load_file(jobs->gl_pathv[i], 0, NULL);
                JobState found = job_state_from_string(json_get_string(record, "state"));

                if (found >= 0)
                        seen[found] = true;
        }

        for (JobState s = 0; s < _JOB_STATE_MAX; s++)
                if (!seen[s])
                        fail_msg("No fixture has the state %s", job_state_to_string(s));
}

int main(int argc, char **argv) {
        _cleanup_(globfree) glob_t jobs = {};
        _cleanup_free_ struct CMUnitTest *tests = NULL;

        update = argc > 1 && streq(argv[1], "--update");
        if (setenv("TZ", "UTC0", 1) < 0 || setenv("LC_ALL", "C", 1) < 0)
                return EXIT_FAILURE;
        tzset();

        if (chdir(FIXTURES) < 0 || glob("*/*/job.json", 0, NULL, &jobs) != 0) {
                fputs("No stored jobs were found in " FIXTURES "\n", stderr);
                return EXIT_FAILURE;
        }

        tests = calloc(jobs.gl_pathc + 1, sizeof(*tests));
        if (!tests)
                return EXIT_FAILURE;

        tests[0] = (struct CMUnitTest) cmocka_unit_test_prestate(test_every_state_has_a_fixture, &jobs);
        for (size_t i = 0; i < jobs.gl_pathc; i++)
                tests[i + 1] = (struct CMUnitTest){ .name = jobs.gl_pathv[i],
                                                    .test_func = test_fixture,
                                                    .teardown_func = forget_fixture,
                                                    .initial_state = jobs.gl_pathv[i] };

        return _cmocka_run_group_tests("summaries", tests, jobs.gl_pathc + 1, NULL, NULL);
}
