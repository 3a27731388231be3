/* SPDX-License-Identifier: LGPL-2.1-or-later */

/* OwnDataDirectory: gives the data directory and its content to etcd's account, as the vendor's page asks, even while
 * etcd runs. The earlier owners are recorded first, for the undo. */

#include "own-data-directory.h"

#include <fcntl.h>
#include <sys/stat.h>

#include "basic/advice.h"
#include "basic/names.h"
#include "basic/string-util.h"
#include "basic/untrusted-path.h"
#include "disk/data-owner.h"
#include "disk/data-path.h"
#include "host/etcd-account.h"

#define CHANGES_MAX 1000U

typedef struct Owners {
        const Call *call;
        uid_t uid;       /* of etcd's account */
        json_t *entries; /* maps each path to its earlier [uid, gid] */
        bool back, noted;
} Owners;

/* An entry that already belongs to etcd's account keeps its group, which is the one that etcd runs with. */
static gid_t wanted_gid(const Owners *o, const char *path, const struct stat *st) {
        return *path && st->st_uid == o->uid ? st->st_gid : o->call->admin.gid;
}

static json_t *ids_of(const struct stat *st) {
        return json_pack("[II]", (json_int_t) st->st_uid, (json_int_t) st->st_gid);
}

/* Only directories, and regular files without a second hard link, may be given to etcd's account. */
static int collect(int fd, const char *path, const struct stat *st, void *userdata) {
        Owners *o = userdata;

        if (!o->noted && strstr(path, ".dhetcd-")) /* old data that was moved aside within a mount point */
                return 0;
        if (st->st_uid == o->uid && st->st_gid == wanted_gid(o, path, st))
                return 0;
        if (!S_ISDIR(st->st_mode) && !(S_ISREG(st->st_mode) && st->st_nlink == 1))
                return -EPERM;
        if (json_object_size(o->entries) >= CHANGES_MAX)
                return -E2BIG;
        json_object_set_new_nocheck(o->entries, path, ids_of(st));
        return 0;
}

/* Uses the descriptor, so that the file that was checked is the one that is changed. */
static int give(int fd, uid_t uid, gid_t gid) {
        _cleanup_free_ char *path = format("/proc/self/fd/%d", fd);
        _cleanup_close_ int file = open(path, O_RDONLY | O_CLOEXEC | O_NONBLOCK);

        if (fchownat(fd, "", uid, gid, AT_EMPTY_PATH) < 0)
                return -errno;
        return file >= 0 && fsync(file) < 0 ? -errno : 0;
}

static int change_owner(int fd, const char *path, const struct stat *st, void *userdata) {
        const Owners *o = userdata;
        const json_t *before = json_object_get(o->entries, path);

        if (!before || (!S_ISDIR(st->st_mode) && !(S_ISREG(st->st_mode) && st->st_nlink == 1)))
                return 0;
        return o->back ? give(fd, (uid_t) json_integer_value(json_array_get(before, 0)),
                              (gid_t) json_integer_value(json_array_get(before, 1)))
                       : give(fd, o->uid, wanted_gid(o, path, st));
}

/* Changes the owner of the parent directory, but only if that is one of the vendor's directories. */
static int give_parent(const char *parent, uid_t uid, gid_t gid, Error **reterr) {
        _cleanup_close_ int fd = -EBADF;
        int r;

        if (!data_place_is_vendors(parent))
                return 0;
        fd = untrusted_path_open(parent);
        r = fd < 0 ? fd : give(fd, uid, gid);
        return r < 0 ? fail(reterr, r, "the owner of %s cannot be set: %s", parent, strerror(-r)) : 0;
}

/* ---- there ---- */

typedef struct OwnersNote {
        const char *path, *parent;
        const json_t *parent_owner; /* [uid, gid] */
        const json_t *owners;       /* the same for each path */
} OwnersNote;
DECLARE_RECORD_PART(OwnersNote, owners_note);

DEFINE_RECORD(OwnersNote, owners_note,
        FIELD(path, .required = true),
        FIELD(parent, .required = true),
        FIELD(parent_owner),
        FIELD(owners));

static const NoteKind note_kind = { "owners", owners_note_type };

static int note_owners(const Call *c, const DataPlace *p, json_t *entries, Error **reterr) {
        _cleanup_json_ json_t *ids = NULL;
        struct stat st;

        if (stat(p->parent, &st) < 0)
                return fail(reterr, -errno, "%s: %s", p->parent, strerror(errno));

        ids = ids_of(&st);

        return call_note(c, &note_kind, &(OwnersNote){ p->path, p->parent, ids, entries }, reterr);
}

int data_directory_give(const Call *c, const char *path, const ServiceAccount *etcd, bool noted, Error **reterr) {
        _cleanup_json_ json_t *entries = json_object();
        Owners o = { .call = c, .uid = etcd->uid, .entries = entries, .noted = noted };
        DataPlace p;
        int r;

        r = data_place_find(path, &p, reterr);
        if (r < 0)
                return r;

        r = data_owner_each(p.path, collect, &o, reterr);
        if (r == -EPERM)
                return fail(reterr, r,
                            "%s contains an entry of another owner that is neither a directory nor a file with a "
                            "single link",
                            p.path, advise("To list the files, run", "find %s ! -user %s -ls", p.path, etcd->name));
        if (r < 0)
                return r;

        r = noted ? note_owners(c, &p, entries, reterr) : 0;
        if (r < 0)
                return r;

        r = give_parent(p.parent, etcd->uid, c->admin.gid, reterr);
        if (r < 0)
                return r;
        CALL_FAILPOINT(c, "given");

        r = data_owner_each(p.path, change_owner, &o, reterr);
        if (r < 0)
                return r;

        call_event(c, EVENT_HOST_CHANGED, LOG_INFO, "%s now belongs to %s", p.path, etcd->name);
        return 0;
}

int own_data_directory_run(const Call *c, json_t **ret, Error **reterr) {
        _cleanup_(unit_state_done) UnitState unit = {};
        ServiceAccount etcd;
        DataPlace p;
        int r;

        r = data_place_find_own(&p, reterr);
        if (r < 0)
                return r;

        r = unit_read_state(c->bus, DH_ETCD_UNIT, &unit, reterr);
        if (r < 0)
                return r;

        r = etcd_account_of_unit(&unit, &etcd, reterr);
        if (r < 0)
                return r;

        if (!unit_user(&unit) || etcd.uid == 0 || etcd_runs_as_other_account(&unit, &etcd))
                return fail(reterr, -EUCLEAN, "it is unknown which account needs the data",
                            advise("For details, run", "systemctl cat " DH_ETCD_UNIT));

        return data_directory_give(c, p.path, &etcd, /* noted= */ true, reterr);
}

/* ---- and back ---- */

static int restore(const Call *c, const char *step, const void *record, Error **reterr) {
        const OwnersNote *note = record;
        Owners o = { .call = c, .entries = (json_t *) note->owners, .back = true };
        const json_t *ids = note->parent_owner;
        int r = data_owner_each(note->path, change_owner, &o, reterr);

        if (r >= 0)
                r = give_parent(note->parent, (uid_t) json_integer_value(json_array_get(ids, 0)),
                                (gid_t) json_integer_value(json_array_get(ids, 1)), reterr);
        return r < 0 ? r : 1;
}

int owners_restore(const Call *c, Error **reterr) {
        return call_each_note(c, &note_kind, restore, reterr);
}
