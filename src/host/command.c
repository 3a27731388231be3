/* SPDX-License-Identifier: LGPL-2.1-or-later */

#include "command.h"

#include <assert.h>

#include "basic/fs.h"
#include "basic/string-util.h"
#include "systemd/transient-unit.h"

#define ANSWER_GRACE (10 * USEC_PER_SEC)

/* systemd may not have unloaded this process' previous unit yet, so no name is used twice. */
static char *command_unit_name(const Command *c) {
        static unsigned count;

        if (++count == 1)
                return format("dhetcd-%s-%d.service", c->name, (int) getpid());
        return format("dhetcd-%s-%d-%u.service", c->name, (int) getpid(), count);
}

static void list_binds(const Command *c, char ***ret) {
        if (!c->copies)
                return;

        STRV_FOREACH (root, c->roots) {
                _cleanup_free_ char *copy = format("%s%s", c->copies, *root);

                if (path_exists(*root) <= 0 || path_exists(copy) <= 0)
                        continue;
                strv_append(ret, copy);
                strv_append(ret, *root);
        }
}

static int run_command_once(sd_bus *bus, const Command *c, char *ret, size_t size, Error **reterr) {
        _cleanup_free_ char *unit = NULL, *output = NULL;
        _cleanup_strv_ char **binds = NULL;
        int r;

        assert(c);
        assert(!c->copies || !c->read_only_binds);
        assert(size > 0);

        unit = command_unit_name(c);
        list_binds(c, &binds);

        const TransientUnit u = {
                .name = unit,
                .description = c->description,
                .argv = c->argv,
                .start_timeout = c->timeout,
                .hidden = c->hidden,
                .read_only_binds = c->read_only_binds ?: binds,
                .emptied = c->emptied,
                .binds = c->binds,
                .binds_to = c->binds_to,
                .private_network = !c->network,
        };
        r = transient_unit_capture(bus, u, c->input, c->timeout + ANSWER_GRACE, size - 1, &output, reterr);
        if (r < 0)
                return r;

        (void) snprintf(ret, size, "%s", output);
        return 0;
}

/* A restart of the bus may lose the result. A command that cannot write anywhere is safe to repeat. */
int command_run(sd_bus *bus, const Command *c, char *ret, size_t size, Error **reterr) {
        _cleanup_free_ Error *why = NULL;
        int r;

        r = run_command_once(bus, c, ret, size, &why);
        if (r == -ECONNRESET && !c->binds)
                return run_command_once(bus, c, ret, size, reterr);
        if (r < 0)
                return fail_with(reterr, r, why);
        return 0;
}
