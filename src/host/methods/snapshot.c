/* SPDX-License-Identifier: LGPL-2.1-or-later */

/* Snapshot: saves the host's files before a step; the state of the unit and of the data directory go with them as a
 * note. */

#include "snapshot.h"

#include "basic/error.h"
#include "basic/json-file.h"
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

DEFINE_RECORD(SnapshotNote, snapshot_note,
        FIELD(active, .required = true),
        FIELD(enabled, .required = true),
        FIELD_RECORD(places, places, .flat = true));

/* What counts is whether it runs: a failed unit runs as little as a stopped one. */
const char *snapshot_run_state(const UnitState *unit) {
        return unit_runs(unit) ? "active" : "inactive";
}

/* ---- taking ---- */

/* An undo stops what did not run: a unit that is only being restarted, or that a boot has not started yet, is waited
 * for. */
static int read_stable_unit(const Call *c, UnitState *ret, Error **reterr) {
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

static int make_note(const Call *c, const UnitState *unit, char **ret, Error **reterr) {
        _cleanup_(config_yaml_freep) ConfigYaml *config = NULL;
        _cleanup_json_ json_t *note = NULL;
        _cleanup_(pool_freep) Pool *pool = NULL;
        const char *path = NULL;
        Places places;

        if (config_yaml_read(DH_ETCD_CONFIG, &config, NULL) >= 0)
                path = config->data_dir;

        places_inspect(c->job, path, &pool, &places);

        note = snapshot_note_write(&(SnapshotNote){
                .active = snapshot_run_state(unit),
                .enabled = unit->unit_file_state,
                .places = places,
        });
        return json_encode(note, JSON_COMPACT, ret, reterr);
}

int snapshot_run(const Call *c, json_t **ret, Error **reterr) {
        _cleanup_free_ char *path = call_snapshot(c, c->step), *note = NULL, *omitted = NULL;
        _cleanup_(unit_state_done) UnitState unit = {};
        _cleanup_strv_ char **roots = NULL;
        char digest[DIGEST_HEX_SIZE];
        EventContext context = call_context(c);
        int r = read_stable_unit(c, &unit, reterr);

        if (r < 0)
                return r;
        r = make_note(c, &unit, &note, reterr);
        if (r < 0)
                return r;
        r = host_roots(&roots, reterr);
        if (r >= 0)
                r = snapshot_take(path, roots, note, digest, reterr);
        if (r < 0)
                return r;
        context.before = digest;
        if (r > 0)
                log_event(EVENT_SNAPSHOT_TAKEN, LOG_INFO, &context, "Snapshot taken before \"%s\": %.16s…", c->step,
                          digest);

        omitted = snapshot_omissions(path);
        *ret = snapshot_answer_write(&(SnapshotAnswer){ .digest = digest, .omitted = omitted });
        return 0;
}

/* ---- reading ---- */

int first_snapshot(const Call *c, char **ret, Error **reterr) {
        _cleanup_free_ char *dir = format("%s/" SNAPSHOTS_FOLDER, c->dir);
        _cleanup_strv_ char **all = NULL;
        int r = snapshot_list(dir, /* made= */ false, &all, reterr);

        if (r < 0 || !all)
                return r < 0 ? r : -ENOENT;
        *ret = xstrdup(all[strv_length(all) - 1]);
        return 0;
}

int read_snapshot_note(const char *path, SnapshotNote *ret, Error **reterr) {
        _cleanup_json_ json_t *json = NULL;
        _cleanup_free_ char *text = NULL;
        char digest[DIGEST_HEX_SIZE];
        int r = snapshot_describe(path, digest, &text, reterr);

        if (r < 0)
                return r;

        json = json_loads(text ?: "", 0, NULL);
        r = snapshot_note_read(json, ret, NULL);
        if (r < 0)
                return fail(reterr, r, "the note of the snapshot %s is damaged", path);
        return 0;
}
