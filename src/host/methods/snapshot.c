/* SPDX-License-Identifier: LGPL-2.1-or-later */

/* Snapshot, Compare, Changes. A snapshot is of files; the state of the unit and of the data directory go with it as its
 * note. */

#include "snapshot.h"

#include "basic/error.h"
#include "basic/fs.h"
#include "basic/names.h"
#include "basic/string-util.h"
#include "deephaven/yaml/config-yaml.h"
#include "disk/roots.h"
#include "host/places.h"
#include "protocol/method-files.h"
#include "systemd/unit-run.h"
#include "systemd/unit-state.h"
#include "txn/snapshot.h"

#define STABLE_TIMEOUT (20 * USEC_PER_SEC)
#define STABLE_POLL_NSEC 200000000

/* What counts is whether it runs: a failed unit runs as little as a stopped one. */
static const char *run_state(const UnitState *unit) {
        return unit_runs(unit) ? "active" : "inactive";
}

/* ---- taking ---- */

/* An undo stops what did not run: a unit that is only being restarted, or that a boot has not started yet, is waited
 * for. */
static int read_stable_unit(const Call *c, UnitState *ret, char **reterr) {
        uint64_t deadline = now_boot() + STABLE_TIMEOUT;

        for (;;) {
                int r = unit_read_state(c->bus, DH_ETCD_UNIT, ret, reterr);

                if (r < 0 || unit_runs(ret) || (ret->job == 0 && !unit_has_processes(ret)))
                        return r;
                if (now_boot() >= deadline)
                        return fail(reterr, -EAGAIN, "%s is %s, and has neither started nor stopped for %u s",
                                    DH_ETCD_UNIT, ret->active_state, (unsigned) (STABLE_TIMEOUT / USEC_PER_SEC));
                unit_state_done(ret);
                (void) nanosleep(&(struct timespec){ .tv_nsec = STABLE_POLL_NSEC }, NULL);
        }
}

static char *make_note(const Call *c, const UnitState *unit) {
        _cleanup_(config_yaml_freep) ConfigYaml *config = NULL;
        _cleanup_json_ json_t *note = NULL;
        const char *path = NULL;

        if (config_yaml_read(DH_ETCD_CONFIG, &config, NULL) >= 0)
                path = config->data_dir;
        note = json_pack("{ss ss so}", "active", run_state(unit), "enabled", unit->unit_file_state, "places",
                         places_inspect(c->job, path));
        return note ? json_to_text(note, JSON_COMPACT) : NULL;
}

int snapshot_run(const Call *c, json_t **ret, char **reterr) {
        _cleanup_free_ char *path = call_snapshot(c, c->step), *note = NULL;
        _cleanup_(unit_state_done) UnitState unit = {};
        _cleanup_strv_ char **roots = NULL;
        char digest[DIGEST_HEX_SIZE];
        int r = read_stable_unit(c, &unit, reterr);

        if (r < 0)
                return r;
        note = make_note(c, &unit);
        if (!path || !note)
                return -ENOMEM;
        r = host_roots(&roots, reterr);
        if (r >= 0)
                r = snapshot_take(path, roots, note, digest, reterr);
        if (r < 0)
                return r;
        if (r > 0)
                log_event(EVENT_SNAPSHOT_TAKEN, LOG_INFO,
                          &(EventContext){ .job = c->job, .step = c->step, .host = c->address, .before = digest },
                          "Snapshot taken before \"%s\": %.16s…", c->step, digest);
        *ret = json_pack("{ss}", "digest", digest);
        return *ret ? 0 : -ENOMEM;
}

/* ---- comparing ---- */

int first_snapshot(const Call *c, char **ret, char **reterr) {
        _cleanup_free_ char *dir = format("%s/" SNAPSHOTS_FOLDER, c->dir);
        _cleanup_strv_ char **all = NULL;
        int r = dir ? snapshot_list(dir, /* made= */ false, &all, reterr) : -ENOMEM;

        if (r < 0 || !all)
                return r < 0 ? r : -ENOENT;
        *ret = strdup(all[strv_length(all) - 1]);
        return *ret ? 0 : -ENOMEM;
}

int read_snapshot_note(const char *path, json_t **ret, char **reterr) {
        _cleanup_free_ char *text = NULL;
        char digest[DIGEST_HEX_SIZE];
        int r = snapshot_describe(path, digest, &text, reterr);

        if (r < 0)
                return r;
        *ret = text ? json_loads(text, 0, NULL) : NULL;
        return *ret ? 0 : fail(reterr, -EBADMSG, "the note of the snapshot %s is damaged", path);
}

static int add_difference(json_t *list, const char *what, const char *was, const char *is) {
        if (streq(was, is))
                return 0;
        return json_array_append_new(
                list, json_sprintf("%s was %s and is now %s", what, *was ? was : "missing", *is ? is : "missing"));
}

static int add_unit_differences(const Call *c, const json_t *note, json_t *list, char **reterr) {
        _cleanup_(unit_state_done) UnitState unit = {};
        int r = unit_read_state(c->bus, DH_ETCD_UNIT, &unit, reterr);

        if (r >= 0)
                r = add_difference(list, DH_ETCD_UNIT, json_get_string(note, "active"), run_state(&unit));
        return r < 0 ? r
                     : add_difference(list, "the unit file of " DH_ETCD_UNIT, json_get_string(note, "enabled"),
                                      unit.unit_file_state);
}

int compare_run(const Call *c, json_t **ret, char **reterr) {
        _cleanup_free_ char *path = call_snapshot(c, c->step);
        _cleanup_json_ json_t *list = json_array(), *note = NULL;
        _cleanup_strv_ char **differences = NULL;
        int r = path && list ? snapshot_compare(path, &differences, reterr) : -ENOMEM;

        STRV_FOREACH (d, differences)
                (void) json_array_append_new(list, json_string(*d) ?: json_string("a file whose name is not UTF-8"));
        if (r >= 0)
                r = read_snapshot_note(path, &note, reterr);
        if (r >= 0)
                r = add_unit_differences(c, note, list, reterr);
        if (r >= 0)
                r = places_compare(json_object_get(note, "places"), list);
        if (r < 0)
                return r;
        *ret = json_pack("{sO}", "differences", list);
        return *ret ? 0 : -ENOMEM;
}

/* ---- what a job has changed ---- */

/* Returns whether the text may contain a password, also in a URL. */
static bool may_be_secret(const char *line) {
        const char *url = strstr(line, "://");

        return strcasestr(line, "passw") || strcasestr(line, "secret") || (url && strchr(url, '@'));
}

static int hide_secrets(json_t *change) {
        _cleanup_free_ char *diff = strdup(json_get_string(change, "diff") ?: "");
        char *end;

        if (!diff)
                return -ENOMEM;
        for (char *line = diff; (end = strchr(line, '\n')); line = end + 1) {
                *end = '\0';
                if (may_be_secret(line))
                        memset(line + 1, '*', (size_t) (end - line) - 1);
                *end = '\n';
        }
        return *diff ? json_object_set_new(change, "diff", json_string(diff)) : 0;
}

/* For users who may read this host's configuration: passwords, keys and certificates are only reported as changed. */
int changes_run(const Call *c, json_t **ret, char **reterr) {
        static const char *const shown[] = { "config.yaml", "endpoints", DH_ETCD_UNIT, NULL };
        _cleanup_free_ char *first = NULL, *last = call_snapshot(c, c->step);
        _cleanup_json_ json_t *changes = NULL;
        json_t *change;
        size_t i;
        int r = last ? first_snapshot(c, &first, reterr) : -ENOMEM;

        if (r >= 0)
                r = snapshot_diff(first, last, shown, &changes, reterr);
        if (r < 0)
                return r;
        json_array_foreach (changes, i, change)
                if (hide_secrets(change) < 0)
                        return -ENOMEM;
        *ret = json_pack("{sO}", "changes", changes);
        return *ret ? 0 : -ENOMEM;
}
