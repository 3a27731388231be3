/* SPDX-License-Identifier: LGPL-2.1-or-later */

#include "unit-dependents.h"

#include <assert.h>

#include "basic/string-util.h"
#include "unit-state.h"

#define UNITS_MAX 1024U

/* A unit whose start is still queued counts. A batch job in progress does not: it may be the very command that asks for
 * the stop, and is not to be repeated. */
static bool is_meant_to_run(const UnitState *s) {
        if (streq(s->type, "oneshot") && streq(s->active_state, "activating"))
                return false;
        return unit_runs(s) || (s->job != 0 && !unit_has_processes(s));
}

int unit_list_dependents(sd_bus *bus, const char *unit, char ***ret, Error **reterr) {
        _cleanup_strv_ char **seen = NULL, **running = NULL;
        int r;

        assert(unit);
        assert(ret);

        strv_append(&seen, unit);

        /* A stop also passes through units that are not running. */
        for (size_t i = 0; seen[i]; i++) {
                _cleanup_(unit_state_done) UnitState state = {};

                if (i > UNITS_MAX)
                        return fail(reterr, -E2BIG, "more than %u units depend on %s", UNITS_MAX, unit);

                r = unit_read_state(bus, seen[i], &state, reterr);
                if (r < 0)
                        return r;

                if (i > 0 && is_meant_to_run(&state))
                        strv_append(&running, seen[i]);

                STRV_FOREACH (next, state.stops)
                        strv_append_once(&seen, *next);
        }

        strv_sort(running);
        *ret = TAKE_PTR(running);
        return 0;
}
