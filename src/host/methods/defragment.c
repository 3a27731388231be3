/* SPDX-License-Identifier: LGPL-2.1-or-later */

/* Defragment: stops etcd, has a copy of its database defragmented and put in its place, and starts etcd again, also
 * after a failure. With "check": true nothing is stopped or changed: only whether it could be done. */

#include "host/defrag-copy.h"

#include "basic/advice.h"
#include "basic/error.h"
#include "basic/fs.h"
#include "basic/names.h"
#include "basic/untrusted-path.h"
#include "disk/data-path.h"
#include "disk/restore-program.h"
#include "systemd/transient-unit.h"
#include "systemd/unit-state.h"
#include "host/member.h"

#define DEFRAG_UNIT "dhetcd-etcd-defrag-%s-%s.service" /* job, step */
#define UNIT_GRACE (15 * USEC_PER_SEC)

typedef struct DefragNote {
        const char *path; /* the data directory */
} DefragNote;
DECLARE_RECORD_PART(DefragNote, defrag_note);

DEFINE_RECORD(DefragNote, defrag_note,
        FIELD(path, .required = true));

static const NoteKind note_kind = { "defrag", defrag_note_type };

typedef struct Defrag {
        DataPlace data;
        char *program, *user;
} Defrag;

static void defrag_done(Defrag *d) {
        free(d->program);
        free(d->user);
}

static int defrag_prepare(const Call *c, Defrag *d, Error **reterr) {
        _cleanup_(unit_state_done) UnitState unit = {};
        int r;

        r = data_place_find_own(&d->data, reterr);
        if (r < 0)
                return r;

        r = restore_program_find(NULL, &d->program, NULL);
        if (r < 0)
                return fail(reterr, r,
                            "no etcdutl (for etcd 3.4: etcdctl) that matches this host's version of etcd was found",
                            advise_text("Install it in /usr/bin or /usr/local/bin"));

        r = unit_read_state(c->bus, DH_ETCD_UNIT, &unit, reterr);
        if (r < 0)
                return r;

        d->user = xstrdup(unit.user && *unit.user ? unit.user : "root");
        return 0;
}

static int run_defrag_unit(const Call *c, const Defrag *d, bool check, Error **reterr) {
        static const char helper[] = DHETCD_LIBEXEC_DIR "/dhetcd-host";
        const char *const argv[] = { helper, "defrag", check ? "check" : "run", d->data.path, d->program, NULL };
        _cleanup_free_ char *unit = format(DEFRAG_UNIT, c->job, c->step),
                            *own = format(METHOD_UNIT, c->job, c->step, c->method);
        int r;

        /* Even if somebody removes the block, a start of etcd waits for this unit. */
        const TransientUnit u = {
                .name = unit,
                .description = "Defragmenting a copy of etcd's database",
                .type = "oneshot",
                .argv = argv,
                .start_timeout = call_timeout(c),
                .user = d->user,
                .binds_to = own,
                .before = check ? NULL : DH_ETCD_UNIT,
                .writable = (char *const[]){ (char *) d->data.path, NULL },
                .log = { .job = c->job, .step = c->step, .host = c->address },
        };
        r = transient_unit_run(c->bus, &u, call_timeout(c) + UNIT_GRACE, NULL, reterr);
        unit_release(c->bus, unit);
        if (r < 0)
                return fail_prefix(reterr, -EREMOTEIO, "the database cannot be defragmented");
        return 0;
}

static int remove_copy(const Call *c, const char *step, const void *record, Error **reterr) {
        const DefragNote *note = record;
        _cleanup_free_ char *unit = format(DEFRAG_UNIT, c->job, step);
        const char *path = note->path;
        _cleanup_close_ int fd = -EBADF;
        char at[PATH_MAX];
        int r;

        (void) (unit_run_verb(c->bus, "StopUnit", unit, UNIT_GRACE, NULL) < 0); /* it has mostly ended */
        fd = untrusted_path_open(path);
        if (fd < 0) /* somebody has moved the data directory, and the copy with it */
                return 0;

        r = remove_tree(file_at(fd, "/" DEFRAG_FOLDER, at));
        if (r < 0)
                return fail(reterr, r, "%s/" DEFRAG_FOLDER " cannot be removed: %s", path, strerror(-r));
        return 0;
}

int defrag_forget(const Call *c, Error **reterr) {
        return call_each_note(c, &note_kind, remove_copy, reterr);
}

/* The database is whole at every instant, so a boot may start the member without waiting for the job's host. */
static int stop_and_defragment(const Call *c, const Defrag *d, Error **reterr) {
        int r;

        r = member_stop(c, BLOCK_UNTIL_BOOT, reterr);
        if (r < 0)
                return r;
        CALL_FAILPOINT(c, "stopped");

        r = run_defrag_unit(c, d, /* check= */ false, reterr);
        CALL_FAILPOINT(c, "replaced");
        return r;
}

int defragment_run(const Call *c, json_t **ret, Error **reterr) {
        _cleanup_(defrag_done) Defrag d = {};
        _cleanup_free_ Error *why = NULL;
        int r, started;

        r = defrag_prepare(c, &d, reterr);
        if (r < 0)
                return r;

        r = call_note(c, &note_kind, &(DefragNote){ .path = d.data.path }, reterr);
        if (r < 0)
                return r;
        if (c->request.defragment.check)
                return run_defrag_unit(c, &d, /* check= */ true, reterr);

        r = stop_and_defragment(c, &d, reterr);
        started = member_start(c, &why);
        return fail_also(reterr, r, started, why);
}
