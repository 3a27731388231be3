/* SPDX-License-Identifier: LGPL-2.1-or-later */

/* PrepareDataDirectory: the data directory of an etcd that starts anew: empty, and owned by etcd and the group of
 * DH_ADMIN_USER. Its undo is in places.c. */

#include <sys/stat.h>

#include "basic/advice.h"
#include "basic/fs.h"
#include "basic/names.h"
#include "basic/string-util.h"
#include "basic/untrusted-path.h"
#include "disk/data-directory.h"
#include "disk/data-path.h"
#include "disk/history/history.h"
#include "host/etcd-account.h"
#include "host/places.h"
#include "systemd/unit-run.h"
#include "systemd/unit-state.h"

static int own(const Call *c, const char *path, uid_t uid, mode_t mode, Error **reterr) {
        struct stat st;

        return data_place_set_owner(path, uid, c->admin.gid, stat(path, &st) < 0 ? mode : (st.st_mode & 07777) | 0700,
                                    reterr);
}

/* Only "dhetcd abandon" gives up a side of a split, whatever the job's host has seen of it. */
static int refuse_side_of_split(const char *path, Error **reterr) {
        _cleanup_(history_state_done) HistoryState state = {};
        int r;

        r = history_state_load(HISTORY_STATE_PATH, &state, reterr);
        if (r == -ENOENT)
                return 0;
        if (r < 0)
                return r;

        if (strv_length(state.rivals) > 0)
                return fail(reterr, -EUCLEAN,
                            "%s has the data of one side of a split, and is not moved aside for an addition", path,
                            advise_doctor());
        return 0;
}

int prepare_data_directory_run(const Call *c, json_t **ret, Error **reterr) {
        _cleanup_free_ char *tag = format("%s.%s", c->job, c->step);
        _cleanup_(unit_state_done) UnitState unit = {};
        DataDirectoryState state;
        bool is_vendors, had_parent;
        ServiceAccount etcd;
        DataPlace p;
        int r;

        r = data_place_find_own(&p, reterr);
        if (r < 0)
                return r;

        r = data_directory_state(p.path, &state, reterr);
        if (r < 0)
                return r;

        r = unit_read_state(c->bus, DH_ETCD_UNIT, &unit, reterr);
        if (r < 0)
                return r;

        r = etcd_account_find(c, DH_ETCD_CONFIG, &etcd, reterr);
        if (r == -ESRCH && !unit_user(&unit))
                etcd.uid = 0; /* until the vendor's script has installed the unit */
        else if (r < 0)
                return r;

        if (state == DATA_DIRECTORY_IN_USE && c->request.prepare_data_directory.joins) {
                r = refuse_side_of_split(p.path, reterr);
                if (r < 0)
                        return r;
        }
        if (state == DATA_DIRECTORY_IN_USE && unit_has_processes(&unit))
                return fail(reterr, -EBUSY, "%s is in use: %s is running on this host", p.path, DH_ETCD_UNIT);
        if (state == DATA_DIRECTORY_IN_USE && !c->request.prepare_data_directory.move_aside)
                return fail(reterr, -ENOTEMPTY, "%s is not empty", p.path,
                            advise_text("Check it, then start the job with the dhetcd command and --move-data-aside"));

        r = places_keep_data(c, p.path, state, reterr);
        if (r < 0)
                return r;
        is_vendors = data_place_is_vendors(p.parent);
        had_parent = path_exists(p.parent) > 0;
        if (is_vendors)
                r = untrusted_path_make(p.parent, 0755);
        else if (!had_parent)
                r = -ENOENT;
        if (r < 0)
                return fail(reterr, r, "%s cannot be created: %s", p.parent, strerror(-r),
                            r == -ENOENT ? advise_text("Create it by hand") : NULL);
        r = data_directory_move_aside(p.path, tag, reterr);
        CALL_FAILPOINT(c, "moved");
        if (r < 0)
                return r;
        r = untrusted_path_make(p.path, 0700);
        if (r < 0)
                return fail(reterr, r, "%s cannot be created: %s", p.path, strerror(-r));
        if (!had_parent) /* our umask has closed it to the group */
                r = data_place_set_owner(p.parent, etcd.uid, c->admin.gid, 0750, reterr);
        else if (is_vendors)
                r = own(c, p.parent, etcd.uid, 0755, reterr);
        if (r < 0)
                return r;

        r = own(c, p.path, etcd.uid, 0700, reterr);
        if (r < 0)
                return r;

        call_event(c, EVENT_HOST_CHANGED, LOG_INFO,
                   state == DATA_DIRECTORY_IN_USE ? "%s was moved aside and is now empty" : "%s exists and is empty",
                   p.path);
        return 0;
}
