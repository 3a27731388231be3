/* SPDX-License-Identifier: LGPL-2.1-or-later */

/* A call that changes this host, as a transient unit: its request and its result are files. Where one of that name runs
 * already, since whoever started it has died, it is waited for. */

#include <time.h>

#include "basic/config.h"
#include "basic/error.h"
#include "basic/files/fs.h"
#include "basic/files/json-file.h"
#include "basic/files/untrusted-path.h"
#include "basic/string-util.h"
#include "bus/names.h"
#include "bus/unit-properties.h"
#include "bus/unit-run.h"
#include "bus/unit-state.h"
#include "disk/data-path.h"
#include "disk/roots.h"
#include "host/methods/take-snapshot.h"
#include "method.h"
#include "request.h"
#include "txn/snapshot.h"

#define GRACE (60 * USEC_PER_SEC) /* beside the time that its scripts and units may take */
#define PAUSE_NSEC 100000000
#define EXISTS_TRIES 50U

static void pause_shortly(void) {
        (void) nanosleep(&(struct timespec){ .tv_nsec = PAUSE_NSEC }, NULL);
}

/* ---- what it may write ---- */

static int add_writable(char ***list, const char *path, size_t n) {
        _cleanup_free_ char *text = format("-%.*s", (int) n, path);

        return !text ? -ENOMEM : strv_contains(*list, text) ? 0 : strv_append(list, text);
}

/* Where etcd's data is, which root may have put elsewhere. */
static int add_data(char ***list, const Config *config) {
        _cleanup_free_ char *vendors = NULL;
        DataPlace own;
        int r = strv_append(list, "-" DH_ETCD_DATA_ROOT);

        if (r >= 0 && config && config->data_directory)
                r = add_writable(list, config->data_directory, strlen(config->data_directory));
        if (r >= 0 && untrusted_path_resolve(DH_ETCD_DATA_PARENT, &vendors, NULL) >= 0)
                r = add_writable(list, vendors, strlen(vendors));
        if (r >= 0 && data_place_find_own(&own, NULL) >= 0)
                r = add_writable(list, own.parent, strlen(own.parent));
        return r;
}

/* The directories of the configuration. */
static int add_configuration(char ***list, char **reterr) {
        _cleanup_strv_ char **roots = NULL;
        int r = host_roots(&roots, reterr);

        STRV_FOREACH (root, roots)
                if (r >= 0)
                        r = add_writable(list, *root,
                                         dir_is_empty(*root) >= 0 ? strlen(*root)
                                                                  : (size_t) (strrchr(*root, '/') - *root));
        return r;
}

/* What they were in each snapshot of the job. */
static int add_snapshots(char ***list, const Call *c, char **reterr) {
        _cleanup_free_ char *folder = format("%s/" SNAPSHOTS_FOLDER, c->dir);
        _cleanup_strv_ char **all = NULL;
        int r = folder ? snapshot_list(folder, /* made= */ false, &all, reterr) : -ENOMEM;

        STRV_FOREACH (snapshot, all) {
                _cleanup_strv_ char **directories = NULL;

                if (r >= 0)
                        r = snapshot_directories(*snapshot, &directories, reterr);
                STRV_FOREACH (path, directories)
                        if (r >= 0)
                                r = add_writable(list, *path, strlen(*path));
        }
        return r;
}

/* Adds where etcd's data was when the job began: config.yaml, which names it, may have been reverted or removed
 * since. */
static int add_places(char ***list, const Call *c) {
        _cleanup_json_ json_t *before = NULL;
        _cleanup_free_ char *first = NULL;
        json_t *place;
        size_t i;
        int r = 0;

        if (first_snapshot(c, &first, NULL) < 0 || read_snapshot_note(first, &before, NULL) < 0)
                return 0;
        json_array_foreach (json_object_get(before, "places"), i, place) {
                DataPlace p;

                if (r >= 0 && data_place_find(json_get_string(place, "path") ?: "", &p, NULL) >= 0)
                        r = add_writable(list, p.parent, strlen(p.parent));
        }
        return r;
}

/* An undo needs nothing but the job's snapshots: whatever somebody has made of the host since cannot keep it from its
 * beginning. */
static int add_for_method(char ***list, const Call *c, char **reterr) {
        int r;

        if (c->flags & METHOD_DATA_ONLY)
                return 0;

        r = strv_append(list, "-/run/systemd/system"); /* for transfer-watch.c */
        if (r < 0)
                return r;
        if (!(c->flags & METHOD_UNDOES))
                return add_configuration(list, reterr);

        r = add_snapshots(list, c, reterr);
        if (r < 0)
                return r;

        return add_places(list, c);
}

static int find_writable(const Call *c, char ***ret, char **reterr) {
        bool undoes = c->flags & METHOD_UNDOES;
        _cleanup_(config_freep) Config *config = NULL;
        _cleanup_strv_ char **writable = NULL;
        int r;

        r = config_load(NULL, &config, NULL, undoes ? NULL : reterr);
        if (r < 0 && !undoes)
                return r;

        r = strv_append(&writable, DHETCD_STATE_DIR);
        if (r < 0)
                return r;

        r = add_data(&writable, config);
        if (r < 0)
                return r;

        r = add_for_method(&writable, c, reterr);
        if (r < 0)
                return r;

        *ret = TAKE_PTR(writable);
        return 0;
}

static int method_unit_message(const Call *c, const char *unit, sd_bus_message **ret, char **reterr) {
        static const char program[] = DHETCD_LIBEXEC_DIR "/dhetcd-host";
        const char *const argv[] = { program, c->method, c->job, c->step, NULL };
        _cleanup_free_ char *title = format("dhetcd %s, step %s: %s", c->job, c->step, c->method);
        _cleanup_strv_ char **writable = NULL;
        UnitProperties p;
        int r;

        if (!title)
                return -ENOMEM;
        r = find_writable(c, &writable, reterr);
        if (r >= 0)
                r = unit_properties_open(c->bus, unit, title, &p);
        if (r < 0)
                return r;
        unit_property(&p, "Type", "s", "oneshot");
        unit_property(&p, "AddRef", "b", 1);
        unit_property_command(&p, argv, NULL);
        unit_property(&p, "TimeoutStartUSec", "t", call_timeout(c) + GRACE);
        unit_property_writable(&p, writable);
        return unit_properties_close(&p, ret);
}

/* ---- the end ---- */

static int read_result(const MethodFiles *files, const char *unit, const char *how, json_t **ret, char **reterr) {
        _cleanup_json_ json_t *result = NULL;
        int r = json_file_read(files->result, &result, reterr);

        if (r == -ENOENT)
                return fail(reterr, -EIO,
                            "dhetcd-host exited without a result: %s; on that host, see: journalctl -u %s", how, unit);
        if (r < 0)
                return r;
        return method_answer(result, ret, reterr);
}

/* ---- all of it ---- */

/* The files are those of the newest call of this method in this step, which may have had a different request. */
static bool is_same_request(const Call *c, const MethodFiles *files) {
        /* They say nothing of what is done. */
        static const char *const others[] = { "admin", "again", "by", "host", "timeout" };
        _cleanup_json_ json_t *before = NULL, *now = json_copy(c->json);

        if (json_file_read(files->request, &before, NULL) < 0 || !now)
                return false;
        for (size_t i = 0; i < ELEMENTSOF(others); i++) {
                (void) json_object_del(before, others[i]);
                (void) json_object_del(now, others[i]);
        }
        return json_equal(before, now);
}

/* PID 1 may not yet have unloaded an ended unit of the same name. */
static int start_method_unit(const Call *c, const char *unit, char **ret_how, char **reterr) {
        for (unsigned i = 0;; i++) {
                _cleanup_(sd_bus_message_unrefp) sd_bus_message *m = NULL;
                _cleanup_free_ char *result = NULL, *why = NULL;
                int r = method_unit_message(c, unit, &m, reterr);

                if (r < 0)
                        return r;
                r = unit_run(c->bus, m, unit, call_timeout(c) + GRACE, &result, &why);
                if (r == -EEXIST && i < EXISTS_TRIES) {
                        pause_shortly();
                        continue;
                }
                if (r < 0 && r != -ENXIO && !result)
                        return fail(reterr, r, "%s cannot be started: %s", unit, error_text(why, r));
                unit_release(c->bus, unit);
                *ret_how = TAKE_PTR(why);
                return 0;
        }
}

/* Whether an earlier success answers the same call. A unit that was started or stopped may have changed since. */
static bool is_replayed(const Call *c) {
        const char *verb = c->request.manage_unit.verb;

        if (streq(verb, "start") || streq(verb, "stop"))
                return false;
        return (c->flags & METHOD_REPLAYED) || c->request.configure.check;
}

/* Looks up the result of an earlier, identical call. Returns 1, or 0 if the call has to be executed. */
static int find_earlier(const Call *c, const MethodFiles *files, const char *unit, json_t **ret, char **reterr) {
        _cleanup_(unit_state_done) UnitState state = {};
        _cleanup_json_ json_t *result = NULL;
        int r;

        if (!is_same_request(c, files))
                return 0;
        r = unit_read_state(c->bus, unit, &state, reterr);
        if (r < 0)
                return r;
        if (state.job != 0) {
                _cleanup_free_ char *why = NULL;

                (void) (unit_run_attach(c->bus, state.job, unit, call_timeout(c) + GRACE, &why) < 0);
                r = read_result(files, unit, why ?: "waiting for its unit failed", ret, reterr);
                return r < 0 ? r : 1;
        }
        if (!is_replayed(c))
                return 0;
        r = json_file_read(files->result, &result, NULL);
        return r >= 0 && method_answer(result, ret, NULL) >= 0;
}

static int make_folder(const Call *c, char **reterr) {
        _cleanup_free_ char *folder = format("%s/" CALLS_FOLDER, c->dir);
        int r = folder ? mkdir_durable(folder, 0700) : -ENOMEM;

        return r < 0 ? fail(reterr, r, "%s cannot be created: %s", folder ?: "a folder", strerror(-r)) : 0;
}

int call_run_unit(const Call *c, json_t **ret, char **reterr) {
        _cleanup_free_ char *unit = format(METHOD_UNIT, c->job, c->step, c->method), *how = NULL;
        _cleanup_(method_files_done) MethodFiles files = {};
        int r = unit ? method_files(c->job, c->step, c->method, &files) : -ENOMEM;

        if (r < 0)
                return r;
        if (json_object_set_new(c->json, "host", json_string(c->address)) < 0 ||
            json_object_set_new(c->json, "again", json_boolean(path_exists(files.request) != 0)) < 0)
                return -ENOMEM;
        r = find_earlier(c, &files, unit, ret, reterr);
        if (r != 0)
                return r < 0 ? r : 0;
        r = make_folder(c, reterr);
        if (r >= 0) /* first of all: a call that dies before it has begun would be answered by an earlier one */
                r = unlink_durable(files.result);
        if (r >= 0)
                r = json_file_write(files.request, c->json, reterr);
        if (r >= 0)
                r = start_method_unit(c, unit, &how, reterr);
        return r < 0 ? r : read_result(&files, unit, how ?: "its unit was stopped", ret, reterr);
}
