/* SPDX-License-Identifier: LGPL-2.1-or-later */

#include "data-place.h"

#include <fcntl.h>
#include <string.h>
#include <sys/stat.h>

#include "basic/error.h"
#include "basic/names.h"
#include "basic/string-util.h"
#include "basic/untrusted-path.h"
#include "data-directory.h"

DEFINE_RECORD(PlaceOwner, place_owner,
        FIELD(uid),
        FIELD(gid),
        FIELD(mode, .absent = 0700));

DEFINE_RECORD(PlaceNote, place_note,
        FIELD(path, .required = true),
        FIELD(state, .absent = DATA_DIRECTORY_IN_USE),
        FIELD_RECORD(owner, place_owner, .empty = EMPTY_NULL),
        FIELD(parent));

/* ---- where it is ---- */

/* /A/B or deeper, without "." and "..": moving something higher up would be moving the system. */
static bool is_plain_path(const char *path) {
        size_t n = strlen(path);

        return path[0] == '/' && n <= DATA_PATH_LENGTH_MAX && strrchr(path, '/') > path && path[n - 1] != '/' &&
               !strstr(path, "//") && !strstr(path, "/./") && !strstr(path, "/../") && !streq(path + n - 2, "/.") &&
               !(n >= 3 && streq(path + n - 3, "/.."));
}

int data_place_find(const char *path, DataPlace *ret, Error **reterr) {
        _cleanup_free_ char *real = NULL;
        const char *slash;
        int r;

        if (!is_plain_path(path))
                return fail(reterr, -EINVAL, "the data directory '%s' is not a normalized absolute path", SHORT(path));
        r = untrusted_path_resolve(path, &real, reterr);
        if (r < 0)
                return r;
        if (!is_plain_path(real))
                return fail(reterr, -EINVAL, "the data directory '%s' resolves to '%s'", SHORT(path), SHORT(real));

        slash = strrchr(real, '/');
        strcpy(ret->path, real);
        memcpy(ret->parent, real, (size_t) (slash - real));
        ret->parent[slash - real] = '\0';
        return 0;
}

bool data_place_is_vendors(const char *parent) {
        DataPlace vendors;

        return data_place_find(DH_ETCD_DATA_PARENT, &vendors, NULL) >= 0 && streq(parent, vendors.path);
}

/* ---- whose it is ---- */

/* Returns `buffer`, or NULL if the place is absent. */
static const PlaceOwner *read_owner(const char *path, PlaceOwner *buffer) {
        struct stat st;

        if (stat(path, &st) < 0)
                return NULL;

        *buffer = (PlaceOwner){ .uid = st.st_uid, .gid = st.st_gid, .mode = st.st_mode & 07777 };
        return buffer;
}

static bool same_owner(const PlaceOwner *a, const PlaceOwner *b) {
        if (!a || !b)
                return a == b;
        return a->uid == b->uid && a->gid == b->gid && a->mode == b->mode;
}

/* By descriptor, so that what is checked is what is changed. */
int data_place_set_owner(const char *path, uid_t uid, gid_t gid, mode_t mode, Error **reterr) {
        _cleanup_close_ int fd = untrusted_path_open(path);
        struct stat st;

        if (fd < 0)
                return fail(reterr, fd, "%s cannot be opened: %s", path, strerror(-fd));
        if (fstat(fd, &st) < 0)
                return fail(reterr, -errno, "%s cannot be examined: %s", path, strerror(errno));
        if ((st.st_uid != uid || st.st_gid != gid) && fchown(fd, uid, gid) < 0)
                return fail(reterr, -errno, "the owner of %s cannot be set: %s", path, strerror(errno));
        if ((st.st_mode & 07777) != mode && fchmod(fd, mode) < 0)
                return fail(reterr, -errno, "the mode of %s cannot be set: %s", path, strerror(errno));
        return fsync(fd) < 0 ? fail(reterr, -errno, "%s cannot be synced: %s", path, strerror(errno)) : 0;
}

static int restore_owner(const char *path, const PlaceOwner *owner, Error **reterr) {
        if (!owner)
                return data_place_set_owner(path, 0, 0, 0700, reterr);
        return data_place_set_owner(path, owner->uid, owner->gid, owner->mode, reterr);
}

/* ---- as it was ---- */

const PlaceNote *data_place_inspect(const char *path, bool parent, Pool **pool) {
        PlaceOwner *owner = pool_calloc(pool, 1, sizeof(PlaceOwner));
        PlaceNote *note = pool_calloc(pool, 1, sizeof(PlaceNote));
        DataDirectoryState state;
        DataPlace p;

        if (data_place_find(path, &p, NULL) < 0 || data_directory_state(p.path, &state, NULL) < 0)
                return NULL;

        *note = (PlaceNote){ .path = pool_strdup(pool, path),
                             .state = (int) state,
                             .owner = read_owner(p.path, owner),
                             .parent = parent };
        return note;
}

typedef enum Action {
        NOTHING,
        REMOVE,
        MAKE,
        OWN,
} Action;

static Action what_to_do(const PlaceNote *was, const DataPlace *p) {
        DataDirectoryState before = (DataDirectoryState) was->state, now;
        PlaceOwner owner;

        if (data_directory_state(p->path, &now, NULL) < 0)
                return NOTHING;
        if (before == DATA_DIRECTORY_ABSENT)
                return now == DATA_DIRECTORY_EMPTY ? REMOVE : NOTHING;
        if (now == DATA_DIRECTORY_ABSENT)
                return before == DATA_DIRECTORY_EMPTY ? MAKE : NOTHING;
        return same_owner(read_owner(p->path, &owner), was->owner) ? NOTHING : OWN;
}

static int remove_empty(const DataPlace *p, Error **reterr) {
        int r = untrusted_path_remove(p->path);

        return r < 0 ? fail(reterr, r, "%s cannot be removed: %s", p->path, strerror(-r)) : 1;
}

int data_place_restore(const PlaceNote *was, Error **reterr) {
        Action action;
        DataPlace p;
        int r;

        r = data_place_find(was->path, &p, reterr);
        if (r < 0)
                return r;
        action = what_to_do(was, &p);
        if (action == NOTHING)
                return 0;
        if (action == REMOVE)
                return remove_empty(&p, reterr);
        r = untrusted_path_make(p.path, 0700);
        if (r < 0)
                return fail(reterr, r, "%s cannot be created: %s", p.path, strerror(-r));
        r = restore_owner(p.path, was->owner, reterr);
        return r < 0 ? r : 1;
}

/* ---- what is different ---- */

static bool holds_only_what_was_moved_aside(const char *path) {
        _cleanup_(closedirp) DIR *d = opendir(path);
        struct dirent *e;
        bool any = false;

        while (d && (e = readdir(d))) {
                if (streq(e->d_name, ".") || streq(e->d_name, ".."))
                        continue;
                if (!strstr(e->d_name, ".dhetcd-"))
                        return false;
                any = true;
        }
        return any;
}

/* If it contains data directories, the state of each is reported separately. */
static DataDirectoryState state_in(const PlaceNote *place) {
        DataDirectoryState state = (DataDirectoryState) place->state;

        return place->parent && state == DATA_DIRECTORY_EMPTY ? DATA_DIRECTORY_IN_USE : state;
}

static char *describe_owner(const PlaceNote *place) {
        PlaceOwner owner = place->owner ? *place->owner : (PlaceOwner){};

        return format("%u:%u with mode %04o", owner.uid, owner.gid, owner.mode);
}

static char *owner_difference(const PlaceNote *was, const PlaceNote *is) {
        _cleanup_free_ char *before = describe_owner(was), *now = describe_owner(is);

        if (same_owner(was->owner, is->owner))
                return NULL;
        return format("%s belonged to %s and now belongs to %s", was->path, before, now);
}

char *data_place_difference(const PlaceNote *was) {
        bool parent = was->parent;
        const char *path = was->path;
        _cleanup_(pool_freep) Pool *pool = NULL;
        const PlaceNote *is = data_place_inspect(path, parent, &pool);

        if (!is)
                return format("%s can no longer be examined", path);
        if (state_in(was) == state_in(is))
                return owner_difference(was, is);
        if (parent && state_in(was) == DATA_DIRECTORY_ABSENT && holds_only_what_was_moved_aside(path))
                return NULL;
        if (parent && state_in(was) == DATA_DIRECTORY_ABSENT)
                return format("%s is new", path);
        return format("%s was %s and is now %s", path, data_directory_state_to_string(state_in(was)),
                      data_directory_state_to_string(state_in(is)));
}
