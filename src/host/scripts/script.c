/* SPDX-License-Identifier: LGPL-2.1-or-later */

#include "script.h"

#include <limits.h>
#include <sys/stat.h>

#include "basic/advice.h"
#include "basic/config.h"
#include "basic/error.h"
#include "basic/fs.h"
#include "basic/names.h"
#include "basic/string-util.h"
#include "basic/untrusted-path.h"
#include "covers.h"
#include "data-folders.h"
#include "deephaven/login-environment.h"
#include "deephaven/package.h"
#include "deephaven/vendor-scripts.h"
#include "dialog.h"
#include "disk/data-path.h"
#include "disk/roots.h"
#include "elsewhere.h"
#include "host/edit-config.h"
#include "isolation.h"
#include "protocol/method-files.h"
#include "script-failure.h"
#include "sudo-logs.h"
#include "systemd/transient-unit.h"
#include "systemd/unit-failure.h"
#include "systemd/unit-io.h"
#include "systemd/unit-state.h"
#include "txn/snapshot.h"

#define LOGS "/var/log/deephaven"
#define LOCKS "/run/lock"
#define JOB_GRACE (15 * USEC_PER_SEC) /* how much longer than the unit's own timeout dhetcd waits */
#define STOP_TIMEOUT (10 * USEC_PER_SEC)
#define EXIT_EXEC 203 /* as in systemd.exec(5) */

static const char *program_of(const Script *s) {
        return basename(s->argv[0]);
}

static bool is_isolated(const Script *s) {
        return s->stage && s->stage->isolated;
}

/* ---- the guard ---- */

/* The number of the file system that this process sees in the place of etcd's data, or "0". Caller frees. */
static char *data_root_device(void) {
        struct stat st = {};

        (void) stat(DH_ETCD_DATA_ROOT, &st);
        return format("%ju", (uintmax_t) st.st_dev);
}

/* The variables of dh_users arrive on standard input. They may come from a file that only root can read, whereas every
 * user can read the environment of a unit. */
static void set_environment(const Config *config) {
        _cleanup_strv_ char **assignments = NULL;
        char word[256];

        while (scanf("%255s", word) == 1)
                strv_append(&assignments, word);
        login_environment_apply(config, assignments);
}

static int run_masked(char *const *argv, const Config *config) {
        _cleanup_(secrets_done) Secrets secrets = {};

        secrets_add_host(&secrets);

        secrets_add_settings(&secrets, config);

        /* On a new node, only the package in the working directory contains the passwords. */
        secrets_add_package(&secrets, PACKAGE_NAME);

        return dialog_run(argv, config->script_answers, &secrets);
}

static int complete_sandbox(Error **reterr) {
        int r;

        r = covers_mount_write_paths(reterr);
        if (r < 0)
                return r;

        r = covers_mount_backups(reterr);
        if (r < 0)
                return r;

        return getenv(ISOLATION_VARIABLE) ? isolation_enter(reterr) : 0;
}

int script_exec(const char *live_device, char *const *argv) {
        _cleanup_free_ char *device = data_root_device();
        _cleanup_free_ Error *why = NULL;
        _cleanup_(config_freep) Config *config = NULL;
        int r;

        dialog_keep_tail();
        if (streq(device, live_device))
                return SCRIPT_EXIT_NAMESPACE;

        r = config_load(NULL, &config, NULL, &why);
        if (r < 0) {
                fprintf(stderr, "%s\n", error_text(why, r));
                return EXIT_EXEC;
        }

        r = complete_sandbox(&why);
        if (r < 0) {
                fprintf(stderr, "%s\n", error_text(why, r));
                return SCRIPT_EXIT_NAMESPACE;
        }

        data_folders_make();
        set_environment(config);

        r = run_masked(argv, config);
        if (r < 0) {
                fprintf(stderr, "%s cannot be run: %s\n", argv[0], strerror(-r));
                return EXIT_EXEC;
        }
        return r;
}

/* ---- the unit ---- */

/* The directory is in the private /tmp of the script. If /tmp and /var/tmp are the same through a link, systemd mounts
 * the private /var/tmp later, and that would cover a mount below /tmp. */
static const char *working_directory(void) {
        _cleanup_free_ char *tmp = realpath("/tmp", NULL), *var_tmp = realpath("/var/tmp", NULL);

        return streq(tmp, var_tmp) ? "/var/tmp/dhetcd" : "/tmp/dhetcd";
}

/* Binds the copy of each root over that root. The unit's files are excluded, because somebody's link could lead a
 * script to them. */
static void add_copies(char ***binds, const char *copies, char *const *roots) {
        STRV_FOREACH (root, roots) {
                _cleanup_free_ char *copy = format("%s%s", copies, *root);

                if (strv_contains(host_unit_files, *root) || path_exists(copy) <= 0)
                        continue;
                strv_append(binds, copy);
                strv_append(binds, *root);
        }
}

/* What a script sees beside the host's own files. */
typedef struct Surroundings {
        char *work, *copies;
        char **copied;    /* the paths of CopyPaths= */
        char **elsewhere; /* see elsewhere.h */
        char **folders;   /* the paths of `elsewhere` of which the script gets copies */
        char *folder_copies, *folder_snapshot;
        char **writable, **hidden;
        char **sudo_logs;
        char *covered; /* the assignment of COVERED_VARIABLE, or NULL */
} Surroundings;

static void surroundings_done(Surroundings *around) {
        free(around->covered);
        free(around->work);
        free(around->copies);
        strv_free(around->copied);
        strv_free(around->elsewhere);
        strv_free(around->folders);
        free(around->folder_copies);
        free(around->folder_snapshot);
        strv_free(around->writable);
        strv_free(around->hidden);
        strv_free(around->sudo_logs);
}

static int run_in_sandbox(const Call *c, const Script *s, const char *unit, const Surroundings *around,
                          const char *output, char **ret_result, Error **reterr) {
        _cleanup_free_ char *title = format("dhetcd %s, step %s: %s", c->job, c->step, s->name),
                            *user = format("DH_ADMIN_USER=%s", c->admin.name ?: ""), *device = data_root_device(),
                            *folders = data_folders_describe(), *variables = strv_join(c->admin.variables, " ");
        _cleanup_(unit_io_done) UnitIo input = UNIT_IO_NONE;
        _cleanup_strv_ char **binds = NULL;
        int r;

        /* The script may go on as another account, which could not enter dhetcd's own folders. */
        strv_append(&binds, around->work);
        strv_append(&binds, working_directory());

        add_copies(&binds, around->folder_copies, around->folders);

        add_copies(&binds, around->copies, around->copied);

        add_copies(&binds, around->copies, s->stage ? s->stage->roots : NULL);

        /* A copy of a folder may cover one of these. */
        STRV_FOREACH (log, around->sudo_logs)
                if (path_exists(*log) > 0) {
                        strv_append(&binds, *log);
                        strv_append(&binds, *log);
                }

        r = unit_io_open_input(unit, variables, &input, reterr);
        if (r < 0)
                return r;

        const TransientUnit u = {
                .name = unit,
                .description = title,
                .type = "oneshot",
                .argv = (const char *const[]){ DHETCD_LIBEXEC_DIR "/dhetcd-host", "exec", device, NULL },
                .more_argv = s->argv,
                .start_timeout = call_timeout(c),
                .working_directory = working_directory(),
                /* The environment is that of an operator's root shell, after "source dh_users". */
                .environment = (const char *const[]){ user, "HOME=/root", "USER=root", "LOGNAME=root", SCRIPT_TERMINAL,
                                                      is_isolated(s) ? ISOLATION_VARIABLE "=1" : folders,
                                                      around->covered, NULL },
                .input = input.path,
                .output = output,
                .writable = around->writable,
                .hidden = around->hidden,
                .private_network = is_isolated(s),
                .binds = binds,
                .emptied = DH_ETCD_DATA_ROOT,
                .log = { .identifier = program_of(s), .job = c->job, .step = c->step, .host = c->address },
        };
        return transient_unit_run(c->bus, &u, call_timeout(c) + JOB_GRACE, ret_result, reterr);
}

/* ---- its surroundings ---- */

/* Splits the value of a setting, and leaves out sudo's logs. */
static void split(const char *paths, char *const *sudo_logs, char ***ret) {
        _cleanup_free_ char *copy = xstrdup(paths ?: "");
        char *saved = NULL;

        for (char *word = strtok_r(copy, " ", &saved); word; word = strtok_r(NULL, " ", &saved))
                if (!strv_covers(sudo_logs, word))
                        strv_append(ret, word);
}

/* An earlier script of the same call may have got some of these copies. */
static int copy_once(char *const *paths, const char *copies, Error **reterr) {
        _cleanup_strv_ char **missing = NULL;

        STRV_FOREACH (path, paths) {
                _cleanup_free_ char *copy = format("%s%s", copies, *path);

                if (path_exists(copy) <= 0)
                        strv_append(&missing, *path);
        }
        return missing ? snapshot_copy_now(missing, copies, reterr) : 0;
}

/* The copies of CopyPaths= are discarded with the others. The copy of a link would lead to the host's own files. */
static int make_more_copies(const Config *config, Surroundings *around, Error **reterr) {
        _cleanup_strv_ char **paths = NULL;
        int r;

        split(config->script_copy_paths, around->sudo_logs, &paths);

        STRV_FOREACH (path, paths) {
                _cleanup_free_ char *real = NULL;

                r = untrusted_path_resolve(*path, &real, reterr);
                if (r < 0)
                        return r;
                strv_append_once(&around->copied, real);
        }
        return copy_once(around->copied, around->copies, reterr);
}

static bool has_copy_in_stage(const Script *s, const char *path) {
        _cleanup_free_ char *real = realpath(path, NULL);

        return s->stage && strv_covers(s->stage->roots, real ?: path);
}

static int find_writable(const Script *s, const Config *config, Surroundings *around, Error **reterr) {
        _cleanup_strv_ char **paths = NULL;
        int r;

        split(config->script_write_paths, around->sudo_logs, &paths);
        if (s->installs_unit) {
                strv_append(&paths, DH_ETCD_DIR);
                elsewhere_add_units(&around->elsewhere);
                strv_append(&around->writable, "/etc/systemd/system");
        }

        STRV_FOREACH (path, paths) {
                if (has_copy_in_stage(s, *path))
                        continue;

                r = elsewhere_add(&around->elsewhere, *path, config, reterr);
                if (r < 0)
                        return r;
        }

        /* Scripts commonly set the mode of /etc/etcd, or keep files there. Unlike a path that the operator has
         * listed, it is silently left out if it is unsuitable, for example because it contains etcd's data. */
        if (!has_copy_in_stage(s, DH_ETCD_PARENT))
                (void) (elsewhere_add(&around->elsewhere, DH_ETCD_PARENT, config, NULL) < 0);

        strv_append(&around->writable, "-" LOGS);
        strv_append(&around->writable, "-" LOCKS);

        elsewhere_folders(around->elsewhere, &around->writable);

        /* ProtectHome= keeps these read-only, for the script and for the undo. */
        if (strv_contains(around->writable, "/root") || strv_contains(around->writable, "/home"))
                return fail(reterr, -EPERM, "WritePaths= would make all of /root or /home writable",
                            advise_text("Name an existing directory below it, or use CopyPaths="));
        return 0;
}

/* The folder is like the /tmp in which the vendor's page has the scripts run. On the host only root can reach it. */
static int make_work_folder(const Script *s, const char *path, Error **reterr) {
        _cleanup_free_ char *package = format("%s/" PACKAGE_NAME, path);
        int r;

        r = remove_tree(path);
        if (r < 0)
                return fail(reterr, r, "%s cannot be removed: %s", path, strerror(-r));
        if (mkdir(path, 0700) < 0 || chmod(path, 01777) < 0)
                return fail(reterr, -errno, "%s cannot be created: %s", path, strerror(errno));

        return s->package ? package_copy(s->package, package, 0644, reterr) : 0;
}

static int copy_folders(const Call *c, Surroundings *around, Error **reterr) {
        _cleanup_strv_ char **others = NULL;

        STRV_FOREACH (path, around->elsewhere)
                strv_append(dir_is_empty(*path) >= 0 ? &around->folders : &others, *path);
        if (!around->folders)
                return 0;

        strv_free(around->elsewhere);
        around->elsewhere = TAKE_PTR(others);
        around->folder_copies = format("%s/.write-paths", around->copies);

        return elsewhere_copy(c, around->folders, around->folder_copies, &around->folder_snapshot, reterr);
}

/* sudo makes a log that does not exist yet. A folder at the top, such as /var, is not opened for that. */
static void allow_sudo_logs(Surroundings *around) {
        around->sudo_logs = sudo_logs_find(SUDOERS);

        STRV_FOREACH (log, around->sudo_logs) {
                _cleanup_free_ char *folder = xstrdup(*log);

                while (*folder && path_exists(folder) == 0)
                        *strrchr(folder, '/') = '\0';
                if (*folder && !streq(folder, *log) && strchr(folder + 1, '/'))
                        strv_append_once(&around->writable, folder);
        }
}

/* Folders are copied here. covers_mount_write_paths() provides for files, and for paths that do not exist. */
static int copy_write_paths(Surroundings *around, char *const *paths, Error **reterr) {
        _cleanup_strv_ char **others = NULL;
        _cleanup_free_ char *list = NULL;

        STRV_FOREACH (path, paths)
                strv_append(dir_is_empty(*path) >= 0 ? &around->folders : &others, *path);

        list = strv_join(others, ":");
        around->covered = format(COVERED_VARIABLE "=%s", list);
        around->folder_copies = format("%s/.write-paths", around->copies);

        return copy_once(around->folders, around->folder_copies, reterr);
}

static int copy_log_folders(Surroundings *around, Error **reterr) {
        static const char *const folders[] = { LOGS, LOCKS };
        _cleanup_free_ char *copies = realpath(around->copies, NULL);

        if (!copies)
                return -errno;

        for (size_t i = 0; i < ELEMENTSOF(folders); i++) {
                _cleanup_free_ char *real = NULL;
                int r;

                if (untrusted_path_resolve(folders[i], &real, NULL) < 0 || strv_covers(around->copied, real) ||
                    strv_covers(around->folders, real))
                        continue;
                strv_append(&around->copied, real);

                r = covers_copy_folders(real, copies, reterr);
                if (r < 0)
                        return r;
        }
        return 0;
}

/* A script that must leave no trace gets a copy of whatever another script may write, except sudo's logs. */
static int prepare_discarded(const Script *s, const Config *config, Surroundings *around, Error **reterr) {
        _cleanup_(surroundings_done) Surroundings usual = { .sudo_logs = strv_copy(around->sudo_logs) };
        DataPlace data;
        int r;

        if (is_isolated(s) && data_place_find_own(&data, NULL) >= 0 && !path_is_below(data.path, DH_ETCD_DATA_ROOT))
                strv_append(&around->hidden, data.path);

        r = find_writable(s, config, &usual, reterr);
        if (r < 0)
                return r;

        r = copy_write_paths(around, usual.elsewhere, reterr);
        if (r < 0)
                return r;

        return copy_log_folders(around, reterr);
}

static int prepare(const Call *c, const Script *s, const Config *config, Surroundings *around, Error **reterr) {
        int r;

        around->work = format("%s/" WORK_FOLDER, c->dir);
        around->copies = format("%s/" COPIES_FOLDER, c->dir);

        r = make_work_folder(s, around->work, reterr);
        if (r < 0)
                return r;

        allow_sudo_logs(around);

        r = make_more_copies(config, around, reterr);
        if (r < 0)
                return r;

        /* Without the host's lock, no rollback would undo the script's writes. */
        if (is_isolated(s) || !(c->flags & METHOD_LOCKED))
                return prepare_discarded(s, config, around, reterr);

        r = find_writable(s, config, around, reterr);
        if (r < 0)
                return r;

        r = s->stage ? copy_folders(c, around, reterr) : 0;
        if (r < 0)
                return r;

        return around->elsewhere ? elsewhere_begin(c, around->elsewhere, s->installs_unit, reterr) : 0;
}

/* ---- all of it ---- */

/* A process serves one call, whose scripts run one after another. */
static struct {
        char program[NAME_MAX + 1];
        char **lines;
        bool started; /* its sandbox was set up, and the script itself has run */
} last_run;

void script_add_evidence(Error **error) {
        if (last_run.lines)
                error_attach(error,
                             &(Quotation){ .source = last_run.program, .lines = last_run.lines, .restricted = true });
}

bool script_has_run(char *const **ret_lines) {
        *ret_lines = last_run.lines;
        return last_run.started;
}

static int judge_end(const Call *c, const Script *s, const Config *config, const char *unit, const char *job_result,
                     const Error *why, Error **reterr) {
        _cleanup_(unit_state_done) UnitState state = {};
        const char *result;
        int r;

        r = unit_read_state(c->bus, unit, &state, reterr);
        if (r < 0)
                return r;

        last_run.started = !unit_failed_in_setup(&state) && state.exec_main_status != SCRIPT_EXIT_NAMESPACE &&
                           !streq(job_result, "canceled");
        if (streq(job_result, "done") && streq(state.result, "success"))
                return 0;

        /* The working directory exists in the sandbox only, and systemd 239 may start a unit without its mounts. */
        if (state.exec_main_status == SCRIPT_EXIT_CHDIR) {
                _cleanup_free_ char *cause = format("the working directory %s cannot be entered", working_directory());

                return script_explain_failure(c, config, program_of(s), last_run.lines, cause, SCRIPT_EXIT_NAMESPACE,
                                              reterr);
        }

        if (unit_failed_in_setup(&state) && state.exec_main_status != SCRIPT_EXIT_NAMESPACE && why)
                return fail(reterr, -EREMOTEIO, "the script %s was not run: %s", program_of(s), why);

        result = streq(state.result, "success") ? job_result : state.result;
        if (s->timed_out && *s->timed_out)
                result = "timeout";
        if (state.exec_main_status == SCRIPT_EXIT_NAMESPACE)
                result = why ? why->text : NULL;
        return script_explain_failure(c, config, program_of(s), last_run.lines, result ?: "unknown",
                                      state.exec_main_status, reterr);
}

static int run_unit(const Call *c, const Script *s, const Config *config, const char *unit, const Surroundings *around,
                    Error **reterr) {
        _cleanup_(unit_io_done) UnitIo output = UNIT_IO_NONE;
        _cleanup_free_ char *result = NULL;
        _cleanup_free_ Error *why = NULL;
        int r;

        r = unit_io_open_output(unit, &output, reterr);
        if (r < 0)
                return r;

        r = run_in_sandbox(c, s, unit, around, output.path, &result, &why);
        if (r == -ECONNRESET)
                return fail(reterr, r, "script %s: %s", program_of(s), CAUSE(why, r));
        if (!result)
                return fail(reterr, r, "script %s was not run: %s", program_of(s), CAUSE(why, r));

        /* A script that was stopped may still be ending, and must write nothing after its result is recorded. */
        if (s->timed_out && *s->timed_out)
                (void) (unit_run_verb(c->bus, "StopUnit", unit, STOP_TIMEOUT + JOB_GRACE, NULL) < 0);

        (void) snprintf(last_run.program, sizeof(last_run.program), "%s", program_of(s));
        strv_free(last_run.lines);
        last_run.lines = script_read_last_lines(output.fd);

        r = judge_end(c, s, config, unit, result, why, reterr);
        unit_release(c->bus, unit);
        return r;
}

int script_run(const Call *c, const Script *s, Error **reterr) {
        _cleanup_free_ char *unit = format(DHETCD_EXEC_UNIT, c->job, c->step, s->name);
        _cleanup_(surroundings_done) Surroundings around = {};
        _cleanup_(config_freep) Config *config = NULL;
        int r;

        last_run.started = false;

        if (access(s->argv[0], X_OK) < 0) {
                int error = -errno;

                return fail(reterr, error, "%s cannot be run: %s", s->argv[0], strerror(-error),
                            error == -ENOENT ? advise_text("Install Deephaven on this host first")
                                             : advise("For details, run", "namei -l %s", SHELL_QUOTED(s->argv[0])));
        }

        r = vendor_scripts_check(reterr);
        if (r < 0)
                return r;

        r = config_load(NULL, &config, NULL, reterr);
        if (r < 0)
                return r;

        /* What an earlier call has left of the unit would keep it from starting. */
        if (unit_run_verb(c->bus, "StopUnit", unit, STOP_TIMEOUT, NULL) >= 0)
                unit_reset_failed(c->bus, unit);

        r = prepare(c, s, config, &around, reterr);
        if (r < 0)
                return r;

        r = run_unit(c, s, config, unit, &around, reterr);
        if (around.elsewhere)
                RET_GATHER(r, elsewhere_end(c, r < 0 ? NULL : reterr));
        if (r < 0 || !around.folder_snapshot)
                return r;

        return elsewhere_replace(c, around.folder_snapshot, around.folder_copies, reterr);
}

int script_run_packager(const Call *c, const Stage *stage, const char *action, const char *number, Error **reterr) {
        static const char program[] = DH_CONFIG_PACKAGER;
        const char *const argv[] = { program, "etcd", action, number, NULL };
        _cleanup_free_ char *package = call_package_path(c);

        return script_run(c, &(Script){ .name = action, .argv = argv, .package = package, .stage = stage }, reterr);
}
