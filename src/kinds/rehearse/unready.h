/* SPDX-License-Identifier: LGPL-2.1-or-later */
#pragma once

/* New nodes that still lack Deephaven or etcd. A rehearsal runs no script on them, and tries all the rest. */

#include "engine/work.h"
#include "inspect/view.h"

/* Sets Host.untried after the preflight, and logs what is not tried. */
int unready_mark_nodes(Work *w, const View *v, Error **reterr) _must_check_;

static inline bool a_node_is_tried(const Work *w) {
        return roster_next(&w->roster, HOSTS_TRIED, NULL);
}

/* Runs the packager on a member's host in place of the new nodes. That host must have got the package. */
int unready_try_packager(Work *w, Error **reterr) _must_check_;
