/* SPDX-License-Identifier: LGPL-2.1-or-later */

#include "script.h"

#include <sys/stat.h>
#include <time.h>

#include "basic/config.h"
#include "basic/error.h"
#include "basic/files/fs.h"
#include "basic/string-util.h"
#include "bus/journal.h"
#include "bus/names.h"
#include "bus/unit-properties.h"
#include "bus/unit-run.h"
#include "bus/unit-state.h"
#include "disk/roots.h"
#include "request.h"
#include "txn/snapshot.h"
#include "deephaven/vendor-scripts.h"

#define LOGS "-/var/log/deephaven"
#define JOB_GRACE (15 * USEC_PER_SEC) /* systemd ends the script by itself; this is for a systemd that does not */
#define STOP_TIMEOUT (10 * USEC_PER_SEC)
#define EXIT_EXEC 203 /* as in systemd.exec(5) */
#define EXIT_NAMESPACE 226
#define LINES_MAX 50U
#define LATE_LINES_ROUNDS 10U /* of 50 ms: the journal may get the last lines after systemd has seen the end */

/* ---- the guard ---- */

/* The number of the file system that this process sees in the place of etcd's data, or "0". Caller frees. */
static char *data_root_device(void) {
        struct stat st = {};

        (void) stat(DH_ETCD_DATA_ROOT, &st);
        return format("%ju", (uintmax_t) st.st_dev);
}

int script_exec(const char *live_device, char *const *argv) {
        _cleanup_free_ char *device = data_root_device();

        if (!device || streq(device, live_device))
                return EXIT_NAMESPACE;
        execv(argv[0], argv);
        fprintf(stderr, "%s cannot be run: %m\n", argv[0]);
        return EXIT_EXEC;
}

/* ---- the unit ---- */

/* The copy of each root in the root's place; not of the unit's files, to which somebody's link could lead a script. */
static void add_copies(UnitProperties *p, const char *copies, char *const *roots) {
        STRV_FOREACH (root, roots) {
                _cleanup_free_ char *copy = format("%s%s", copies, *root);

                if (!copy)
                        RET_GATHER(p->error, -ENOMEM);
                else if (!strv_contains(host_unit_files, *root) && path_exists(copy) > 0)
                        unit_property(p, "BindPaths", "a(ssbt)", 1, copy, *root, 0, (uint64_t) 0);
        }
}

static int script_unit_message(const Call *c, const Script *s, const char *unit, const char *copies, char *const *more,
                               sd_bus_message **ret) {
        _cleanup_free_ char *title = format("dhetcd %s, step %s: %s", c->job, c->step, s->name),
                            *user = format("DH_ADMIN_USER=%s", c->admin.name ?: ""), *device = data_root_device();
        const char *identifier = strrchr(s->argv[0], '/') + 1;
        char *const writable[] = { (char *) s->directory, (char *) LOGS, (char *) s->writable, NULL };
        UnitProperties p;
        int r;

        if (!title || !user || !device)
                return -ENOMEM;
        r = unit_properties_open(c->bus, unit, title, &p);
        if (r < 0)
                return r;
        unit_property(&p, "Type", "s", "oneshot");
        unit_property_command(&p, (const char *const[]){ DHETCD_LIBEXEC_DIR "/dhetcd-host", "exec", device, NULL },
                              s->argv);
        unit_property(&p, "AddRef", "b", 1);
        unit_property(&p, "TimeoutStartUSec", "t", call_timeout(c));
        unit_property(&p, "SyslogIdentifier", "s", identifier);
        unit_property(&p, "WorkingDirectory", "s", s->directory);
        /* What a root shell of an operator has, and DH_ADMIN_USER as "source dh_users" sets it. */
        unit_property(&p, "Environment", "as", 4, user, "HOME=/root", "USER=root", "LOGNAME=root");
        unit_property_writable(&p, writable);
        add_copies(&p, copies, more);
        if (s->stage)
                add_copies(&p, copies, s->stage->roots);
        /* etcd's data is none of its business. */
        unit_property(&p, "TemporaryFileSystem", "a(ss)", 1, DH_ETCD_DATA_ROOT, "mode=0755");
        unit_property_step_fields(&p, c->job, c->step, c->address, unit);
        return unit_properties_close(&p, ret);
}

/* ---- the end ---- */

static void call_on_script_unit(const Call *c, const char *method, const char *unit) {
        (void) sd_bus_call_method(c->bus, SYSTEMD_SERVICE, SYSTEMD_PATH, SYSTEMD_MANAGER, method, NULL, NULL, "s",
                                  unit);
}

/* What a script prints may be secret, and everybody may read a job's texts: the journal has it. */
static bool met_read_only(const char *unit) {
        for (unsigned i = 0; i < LATE_LINES_ROUNDS; i++) {
                _cleanup_strv_ char **lines = NULL;
                size_t earlier;

                (void) nanosleep(&(struct timespec){ .tv_nsec = 50000000 }, NULL);
                if (journal_read_output(unit, LINES_MAX, &lines, &earlier) >= 0 && lines)
                        return strstr(lines[strv_length(lines) - 1], "Read-only file system");
        }
        return false;
}

static int explain_script_failure(const Call *c, const Script *s, const char *unit, const UnitState *state,
                                  const char *job_result, char **reterr) {
        const char *result = streq(state->result, "success") ? job_result ?: "failed" : state->result;

        if (state->exec_main_status == EXIT_NAMESPACE)
                return fail(reterr, -EREMOTEIO,
                            "the vendor's script \"%s\" was not run, since systemd could not set up its sandbox. See "
                            "there, if need be after \"systemd-analyze log-level debug\" and another try: "
                            "journalctl -u 'dhetcd-exec-*'",
                            s->name);
        return fail(reterr, -EREMOTEIO,
                    "the vendor's script \"%s\" failed (%s, status %d)%s. What it said: journalctl DHETCD_JOB=%s",
                    s->name, result ?: "unknown", state->exec_main_status,
                    met_read_only(unit)
                            ? ": it met a read-only file system, as it may write only what it is for. Where it needs "
                              "more, name that directory in CopyPaths= of the section [scripts] in "
                              "/etc/dhetcd/dhetcd.conf, and make it where it is not there"
                            : "",
                    c->job);
}

/* ---- all of it ---- */

/* Copies of what else the scripts may write, as dhetcd.conf says; they are discarded with the others. An earlier
 * script of the same call may have made some. */
static int copy_more(const char *copies, char *const *paths, char **reterr) {
        _cleanup_strv_ char **missing = NULL;
        int r = 0;

        STRV_FOREACH (path, paths) {
                _cleanup_free_ char *copy = format("%s%s", copies, *path);

                if (!copy)
                        return -ENOMEM;
                if (r >= 0 && path_exists(copy) <= 0)
                        r = strv_append(&missing, *path);
        }
        return r < 0 || !missing ? r : snapshot_copy_now(missing, copies, reterr);
}

static int split(const char *paths, char ***ret) {
        _cleanup_free_ char *copy = strdup(paths ?: "");
        char *saved = NULL;
        int r = copy ? 0 : -ENOMEM;

        for (char *word = copy ? strtok_r(copy, " ", &saved) : NULL; word && r >= 0; word = strtok_r(NULL, " ", &saved))
                r = strv_append(ret, word);
        return r;
}

/* Not the record of the job, where a link could lead a script to what dhetcdd reads. */
static int make_work_folder(const char *path, char **reterr) {
        int r = remove_tree(path);

        if (r >= 0)
                r = mkdir_durable(path, 0700);
        return r < 0 ? fail(reterr, r, "%s cannot be made: %s", path, strerror(-r)) : 0;
}

int script_run(const Call *c, const Script *script, char **reterr) {
        _cleanup_free_ char *work = format("%s/" WORK_FOLDER, c->dir);
        Script in_work = *script, *s = &in_work;
        _cleanup_free_ char *unit = format(DHETCD_EXEC_UNIT, c->job, c->step, s->name), *result = NULL, *why = NULL,
                            *copies = format("%s/" COPIES_FOLDER, c->dir);
        _cleanup_(unit_state_done) UnitState state = {};
        _cleanup_(sd_bus_message_unrefp) sd_bus_message *m = NULL;
        _cleanup_strv_ char **more = NULL;
        _cleanup_(config_freep) Config *config = NULL;
        int r, k;

        if (!unit || !copies || !work)
                return -ENOMEM;
        if (access(s->argv[0], X_OK) < 0)
                return fail(reterr, -errno, "%s cannot be run: %s; install Deephaven on this host first", s->argv[0],
                            strerror(errno));
        r = vendor_scripts_check(reterr);
        if (r >= 0 && !s->directory) {
                r = make_work_folder(work, reterr);
                s->directory = work;
        }
        if (r >= 0)
                r = config_load(NULL, &config, NULL, reterr);
        if (r >= 0)
                r = split(config->script_copy_paths, &more);
        if (r >= 0 && more)
                r = copy_more(copies, more, reterr);

        /* What an earlier call has left of it would keep it from starting. */
        if (r >= 0 && unit_run_verb(c->bus, "StopUnit", unit, STOP_TIMEOUT, NULL) >= 0)
                call_on_script_unit(c, "ResetFailedUnit", unit);
        if (r < 0)
                return r;
        r = script_unit_message(c, s, unit, copies, more, &m);
        if (r >= 0)
                r = unit_run(c->bus, m, unit, call_timeout(c) + JOB_GRACE, &result, &why);
        if (!result)
                return fail(reterr, r, "script \"%s\" was not run: %s", s->name, error_text(why, r));

        k = unit_read_state(c->bus, unit, &state, reterr);
        if (k >= 0 && (r < 0 || !streq(state.result, "success")))
                k = explain_script_failure(c, s, unit, &state, result, reterr);
        call_on_script_unit(c, "UnrefUnit", unit);
        return k;
}
