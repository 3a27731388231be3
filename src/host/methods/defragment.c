/* SPDX-License-Identifier: LGPL-2.1-or-later */

/* Defragment: stops etcd, has a copy of its database defragmented and put in its place, and starts etcd again, also
 * after a failure. With "check": true nothing is stopped or changed: only whether it could be done. */

#include "host/defrag-copy.h"

#include "basic/error.h"
#include "basic/fs.h"
#include "basic/names.h"
#include "basic/untrusted-path.h"
#include "disk/data-path.h"
#include "disk/restore-program.h"
#include "manage-unit.h"
#include "systemd/unit-properties.h"
#include "systemd/unit-run.h"
#include "systemd/unit-state.h"

#define DEFRAG_UNIT "dhetcd-etcd-defrag-%s-%s.service" /* job, step */
#define NOTE "defrag"
#define UNIT_GRACE (15 * USEC_PER_SEC)

typedef struct Defrag {
        DataPlace data;
        char *program, *user;
} Defrag;

static void defrag_done(Defrag *d) {
        free(d->program);
        free(d->user);
}

static int defrag_prepare(const Call *c, Defrag *d, char **reterr) {
        _cleanup_(unit_state_done) UnitState unit = {};
        int r;

        r = data_place_find_own(&d->data, reterr);
        if (r < 0)
                return r;

        r = restore_program_find(NULL, &d->program, NULL);
        if (r == -ENOMEM)
                return r;
        if (r < 0)
                return fail(reterr, r,
                            "no etcdutl (for etcd 3.4: etcdctl) that matches this host's version of etcd was found. "
                            "Install it in /usr/bin or /usr/local/bin");

        r = unit_read_state(c->bus, DH_ETCD_UNIT, &unit, reterr);
        if (r < 0)
                return r;

        d->user = strdup(unit.user && *unit.user ? unit.user : "root");
        return d->user ? 0 : -ENOMEM;
}

static int run_defrag_unit(const Call *c, const Defrag *d, bool check, char **reterr) {
        static const char helper[] = DHETCD_LIBEXEC_DIR "/dhetcd-host";
        const char *const argv[] = { helper, "defrag", check ? "check" : "run", d->data.path, d->program, NULL };
        _cleanup_free_ char *unit = format(DEFRAG_UNIT, c->job, c->step),
                            *own = format(METHOD_UNIT, c->job, c->step, c->method);
        _cleanup_(sd_bus_message_unrefp) sd_bus_message *m = NULL;
        UnitProperties p;
        int r;

        if (!unit || !own)
                return -ENOMEM;

        r = unit_properties_open(c->bus, unit, "Defragmenting a copy of etcd's database", &p);
        if (r < 0)
                return r;
        unit_property(&p, "Type", "s", "oneshot");
        unit_property_command(&p, argv, NULL);
        unit_property(&p, "AddRef", "b", 1);
        unit_property(&p, "User", "s", d->user);
        unit_property(&p, "BindsTo", "as", 1, own);
        unit_property(&p, "TimeoutStartUSec", "t", call_timeout(c));
        /* If somebody starts etcd meanwhile, systemd ends this unit first: no database is replaced under etcd. */
        if (!check) {
                unit_property(&p, "Conflicts", "as", 1, DH_ETCD_UNIT);
                unit_property(&p, "Before", "as", 1, DH_ETCD_UNIT);
        }
        unit_property_writable(&p, (char *const[]){ (char *) d->data.path, NULL });
        unit_property_step_fields(&p, c->job, c->step, c->address, unit);
        r = unit_properties_close(&p, &m);
        if (r < 0)
                return r;

        r = unit_run(c->bus, m, unit, call_timeout(c) + UNIT_GRACE, NULL, reterr);
        unit_release(c->bus, unit);
        if (r < 0)
                return fail_prefix(reterr, -EREMOTEIO, "the database cannot be defragmented");
        return 0;
}

static int remove_copy(const Call *c, const char *step, const json_t *note, char **reterr) {
        _cleanup_free_ char *unit = format(DEFRAG_UNIT, c->job, step);
        const char *path = json_get_string(note, "path") ?: "";
        _cleanup_close_ int fd = -EBADF;
        char at[PATH_MAX];
        int r;

        if (!unit)
                return -ENOMEM;

        (void) (unit_run_verb(c->bus, "StopUnit", unit, UNIT_GRACE, NULL) < 0); /* it has mostly ended */
        fd = untrusted_path_open(path);
        if (fd < 0) /* somebody has moved the data directory, and the copy with it */
                return 0;

        r = remove_tree(file_at(fd, "/" DEFRAG_FOLDER, at));
        if (r < 0)
                return fail(reterr, r, "%s/" DEFRAG_FOLDER " cannot be removed: %s", path, strerror(-r));
        return 0;
}

int defrag_forget(const Call *c, char **reterr) {
        return call_each_note(c, NOTE, remove_copy, reterr);
}

int defragment_run(const Call *c, json_t **ret, char **reterr) {
        _cleanup_(defrag_done) Defrag d = {};
        _cleanup_json_ json_t *note = NULL;
        _cleanup_free_ char *why = NULL;
        int r, started;

        r = defrag_prepare(c, &d, reterr);
        if (r < 0)
                return r;

        note = json_pack("{ss}", "path", d.data.path);
        if (!note)
                return -ENOMEM;

        r = call_note(c, NOTE, note, reterr);
        if (r < 0)
                return r;
        if (c->request.defragment.check)
                return run_defrag_unit(c, &d, /* check= */ true, reterr);

        r = manage_unit(c, "stop", call_timeout(c), reterr);
        if (r < 0)
                return r;
        CALL_FAILPOINT(c, "stopped");

        r = run_defrag_unit(c, &d, /* check= */ false, reterr);
        CALL_FAILPOINT(c, "replaced");

        started = manage_unit(c, "start", call_timeout(c), &why);
        return fail_also(reterr, r, started, error_text(why, started));
}
