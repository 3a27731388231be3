/* SPDX-License-Identifier: LGPL-2.1-or-later */

#include "command.h"

#include <assert.h>

#include "basic/error.h"
#include "basic/fs.h"
#include "basic/string-util.h"
#include "systemd/unit-io.h"
#include "systemd/unit-properties.h"
#include "systemd/unit-run.h"

#define ANSWER_GRACE (10 * USEC_PER_SEC)

/* systemd may not have unloaded this process' previous unit yet, so no name is used twice. */
static char *command_unit_name(const Command *c) {
        static unsigned count;

        if (++count == 1)
                return format("dhetcd-%s-%d.service", c->name, (int) getpid());
        return format("dhetcd-%s-%d-%u.service", c->name, (int) getpid(), count);
}

static void add_hidden(UnitProperties *p, char *const *paths) {
        STRV_FOREACH (path, paths) {
                _cleanup_free_ char *optional = format("-%s", *path);

                if (optional)
                        unit_property(p, "InaccessiblePaths", "as", 1, optional);
                else
                        RET_GATHER(p->error, -ENOMEM);
        }
}

static void add_copies(UnitProperties *p, const Command *c) {
        if (!c->copies)
                return;

        STRV_FOREACH (root, c->roots) {
                _cleanup_free_ char *copy = format("%s%s", c->copies, *root);

                if (!copy)
                        RET_GATHER(p->error, -ENOMEM);
                else if (path_exists(*root) > 0 && path_exists(copy) > 0)
                        unit_property(p, "BindReadOnlyPaths", "a(ssbt)", 1, copy, *root, 0, (uint64_t) 0);
        }
}

static void add_runtime_directory(UnitProperties *p, const char *unit) {
        _cleanup_free_ char *name = strndup(unit, strlen(unit) - strlen(".service"));

        if (!name) {
                RET_GATHER(p->error, -ENOMEM);
                return;
        }

        unit_property(p, "RuntimeDirectory", "as", 1, name);
        unit_property(p, "RuntimeDirectoryMode", "u", 0700);
}

static int command_message(sd_bus *bus, const Command *c, const char *unit, const char *input, const char *output,
                           sd_bus_message **ret) {
        UnitProperties p;
        int r;

        r = unit_properties_open(bus, unit, c->description, &p);
        if (r < 0)
                return r;

        unit_property(&p, "Type", "s", c->stays ? "notify" : "oneshot");
        if (c->stays)
                add_runtime_directory(&p, unit);
        unit_property(&p, "AddRef", "b", 1);
        unit_property(&p, "TimeoutStartUSec", "t", c->timeout);
        if (input)
                unit_property(&p, "StandardInputFile", "s", input);
        unit_property_output(&p, output);
        unit_property_command(&p, c->argv, NULL);
        unit_property(&p, "PrivateNetwork", "b", !c->network);
        unit_property_writable(&p, NULL);
        add_copies(&p, c);
        add_hidden(&p, c->hidden);
        return unit_properties_close(&p, ret);
}

int command_run(sd_bus *bus, const Command *c, char *ret, size_t size, char **reterr) {
        _cleanup_(unit_io_done) UnitIo input = UNIT_IO_NONE, output = UNIT_IO_NONE;
        _cleanup_(sd_bus_message_unrefp) sd_bus_message *m = NULL;
        _cleanup_free_ char *unit = NULL;
        ssize_t n;
        int r;

        assert(c);
        assert(size > 0);

        unit = command_unit_name(c);
        if (!unit)
                return -ENOMEM;

        if (c->input) {
                r = unit_io_open_input(unit, c->input, &input, reterr);
                if (r < 0)
                        return r;
        }

        r = unit_io_open_output(unit, &output, reterr);
        if (r < 0)
                return r;

        r = command_message(bus, c, unit, input.path, output.path, &m);
        if (r < 0)
                return r;

        r = unit_run(bus, m, unit, c->timeout + ANSWER_GRACE, NULL, reterr);
        unit_release(bus, unit);
        if (r < 0)
                return r;

        n = pread(output.fd, ret, size - 1, 0);
        if (n < 0)
                return -errno;

        ret[n] = '\0';
        return 0;
}
