/* SPDX-License-Identifier: LGPL-2.1-or-later */

#include "task.h"

#include <assert.h>
#include <grp.h>
#include <linux/capability.h>
#include <pwd.h>
#include <sys/mman.h>
#include <sys/stat.h>
#include <sys/syscall.h>
#include <sys/wait.h>
#include <time.h>

#include "basic/error.h"
#include "basic/fs.h"
#include "protocol/survey.h"

#define ERROR_SIZE_MAX 400U
#define WAIT_NSEC 2000000

const char *error_line(SurveyAnswer *answer, int error, const Error *why) {
        if (error >= 0)
                return NULL;

        return pool_take(&answer->pool, text_limit(error_text(why, error), ERROR_SIZE_MAX, /* printable= */ true));
}

static json_t *failure_write(const char *what, int error, const Error *why) {
        _cleanup_(survey_answer_done) SurveyAnswer part = {};
        char *failures[] = { pool_format(&part.pool, "%s: %s", what, error_line(&part, error, why)), NULL };

        part.failures = failures;
        return survey_answer_write(&part);
}

int account_of_path(const char *path, Account *ret) {
        struct stat st;

        if (lstat(path, &st) < 0)
                return -errno;
        if (S_ISLNK(st.st_mode) && st.st_uid == 0 && stat(path, &st) < 0)
                return -errno;

        *ret = (Account){ .uid = st.st_uid, .gid = st.st_gid };
        return 0;
}

/* Root keeps the capability that it needs to enter directories of other accounts, and no other. */
static int restrict_root(void) {
        struct __user_cap_header_struct header = { .version = _LINUX_CAPABILITY_VERSION_3 };
        struct __user_cap_data_struct data[_LINUX_CAPABILITY_U32S_3] = {
                { .effective = CAP_TO_MASK(CAP_DAC_READ_SEARCH), .permitted = CAP_TO_MASK(CAP_DAC_READ_SEARCH) },
        };

        return syscall(SYS_capset, &header, data) < 0 ? -errno : 0;
}

static int become(Account account) {
        const struct passwd *user;
        gid_t gid;
        int r;

        if (account.uid == 0)
                return restrict_root();
        if (account.service)
                return service_account_become(account.service);

        user = getpwuid(account.uid);
        gid = user ? user->pw_gid : account.gid;
        r = user ? initgroups(user->pw_name, gid) : setgroups(0, NULL);
        if (r < 0 || setresgid(gid, gid, gid) < 0 || setresuid(account.uid, account.uid, account.uid) < 0)
                return -errno;
        return 0;
}

static int run_as(Account account, TaskFunction run, const SurveyRequest *request, SurveyAnswer *answer,
                  Error **reterr) {
        int r;

        r = become(account);
        if (r < 0)
                return fail(reterr, r, "it cannot run as user %u: %s", (unsigned) account.uid, strerror(-r));

        return run(request, answer, reterr);
}

/* The child can write to its own output only: the other descriptors hold the answers of other accounts. */
static int run_child(const Tasks *tasks, const Task *task, Account account, TaskFunction run,
                     const SurveyRequest *request) {
        _cleanup_(survey_answer_done) SurveyAnswer answer = {};
        _cleanup_json_ json_t *result = NULL;
        _cleanup_free_ char *text = NULL;
        _cleanup_free_ Error *why = NULL;
        int r;

        if (dup2(task->output, STDOUT_FILENO) < 0)
                return EXIT_FAILURE;
        for (size_t i = 0; i < tasks->n; i++)
                close(tasks->items[i].output);

        r = run_as(account, run, request, &answer, &why);
        result = r < 0 ? failure_write(task->what, r, why) : survey_answer_write(&answer);
        text = json_dumps(result, JSON_COMPACT);
        return text && write_all(STDOUT_FILENO, text, strlen(text)) >= 0 ? EXIT_SUCCESS : EXIT_FAILURE;
}

int tasks_start(Tasks *tasks, const char *what, Account account, TaskFunction run, const SurveyRequest *request) {
        Task *task;
        pid_t pid;

        assert(what);
        assert(run);

        tasks->items = xreallocarray(tasks->items, tasks->n + 1, sizeof(Task));

        task = tasks->items + tasks->n;
        *task = (Task){ .what = what, .output = memfd_create("answer", MFD_CLOEXEC) };
        if (task->output < 0)
                return -errno;
        tasks->n++;

        pid = fork();
        if (pid == 0)
                _exit(run_child(tasks, task, account, run, request));
        if (pid < 0)
                task->error = -errno;
        else
                task->pid = pid;
        return 0;
}

/* A task that is late is left to systemd, which ends it with the unit. */
static int wait_for_task(const Task *task, uint64_t deadline, Error **reterr) {
        for (;;) {
                int status;
                pid_t ended = waitpid(task->pid, &status, WNOHANG);

                if (ended < 0 && errno != EINTR)
                        return -errno;
                if (ended > 0 && status != 0)
                        return fail(reterr, -ECHILD, "the process that ran this check exited without a result");
                if (ended > 0)
                        return 0;
                if (now_boot() >= deadline)
                        return fail(reterr, -ETIMEDOUT, "timed out");

                (void) nanosleep(&(struct timespec){ .tv_nsec = WAIT_NSEC }, NULL);
        }
}

static int merge(json_t *answer, json_t *part) {
        const char *key;
        json_t *value;

        json_object_foreach (part, key, value) {
                json_t *list = json_object_get(answer, key);
                int r = json_is_array(list) ? json_array_extend(list, value) : json_object_set(answer, key, value);

                if (r < 0)
                        return -EBADMSG;
        }
        return 0;
}

int answer_add_failure(json_t *answer, const char *what, int error, const Error *why) {
        _cleanup_json_ json_t *part = failure_write(what, error, why);

        return merge(answer, part);
}

static int collect_task(const Task *task, uint64_t deadline, json_t *answer, Error **reterr) {
        _cleanup_(survey_answer_done) SurveyAnswer valid = {};
        _cleanup_json_ json_t *result = NULL;
        _cleanup_free_ char *text = NULL;
        size_t size;
        int r;

        if (task->error < 0)
                return task->error;

        r = wait_for_task(task, deadline, reterr);
        if (r < 0)
                return r;

        if (lseek(task->output, 0, SEEK_SET) < 0)
                return -errno;
        r = read_open_file(task->output, SURVEY_ANSWER_SIZE_MAX, &text, &size);
        if (r < 0)
                return r;

        result = json_loadb(text, size, 0, NULL);
        r = survey_answer_read(result, &valid, NULL);
        if (r < 0)
                return r;

        return merge(answer, result);
}

int tasks_collect(Tasks *tasks, json_t *answer) {
        for (size_t i = 0; i < tasks->n; i++) {
                _cleanup_free_ Error *why = NULL;
                int r;

                r = collect_task(tasks->items + i, tasks->deadline, answer, &why);
                if (r >= 0)
                        continue;

                r = answer_add_failure(answer, tasks->items[i].what, r, why);
                if (r < 0)
                        return r;
        }
        return 0;
}

void tasks_done(Tasks *tasks) {
        for (size_t i = 0; i < tasks->n; i++)
                close(tasks->items[i].output);
        free(tasks->items);
}
