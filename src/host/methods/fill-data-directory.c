/* SPDX-License-Identifier: LGPL-2.1-or-later */

/* FillDataDirectory: puts data into the directory that PrepareDataDirectory has emptied. Its undo is in places.c. */

#include <sys/stat.h>

#include "basic/error.h"
#include "basic/names.h"
#include "basic/string-util.h"
#include "disk/data-directory.h"
#include "disk/data-fill.h"
#include "disk/data-path.h"
#include "host/places.h"
#include "systemd/unit-state.h"

/* Fills the directory with a copy of the data that this step has moved aside. */
int fill_data_directory_run(const Call *c, json_t **ret, Error **reterr) {
        _cleanup_free_ char *tag = format("%s.%s", c->job, c->step), *movable = NULL, *aside = NULL;
        _cleanup_(unit_state_done) UnitState unit = {};
        DataDirectoryState state;
        DataPlace p;
        int r;

        r = data_place_find_own(&p, reterr);
        if (r >= 0)
                r = unit_read_state(c->bus, DH_ETCD_UNIT, &unit, reterr);
        if (r >= 0 && unit_has_processes(&unit))
                return fail(reterr, -EBUSY, "%s is running on this host", DH_ETCD_UNIT);
        if (r >= 0 && c->request.call.again) /* it may have died after it was filled */
                r = data_directory_make_empty(p.path, tag, reterr);
        if (r >= 0)
                r = data_directory_state(p.path, &state, reterr);
        if (r < 0)
                return r;
        if (state != DATA_DIRECTORY_EMPTY)
                return fail(reterr, -ENOTEMPTY, "%s is not an empty directory", p.path);
        movable = data_directory_movable(p.path);
        aside = data_directory_aside(movable, tag);
        return data_fill_copy(movable, aside, reterr);
}
