/* SPDX-License-Identifier: LGPL-2.1-or-later */

#include "command.h"

#include <sys/mman.h>

#include "basic/error.h"
#include "basic/files/fs.h"
#include "basic/string-util.h"
#include "bus/unit-properties.h"
#include "bus/unit-run.h"

#define ANSWER_GRACE (10 * USEC_PER_SEC)

/* Returns a descriptor from which the text can be read. */
static int open_input(const char *text) {
        _cleanup_close_ int fd = memfd_create("input", MFD_CLOEXEC);
        int r;

        if (fd < 0)
                return -errno;

        r = write_all(fd, text, strlen(text));
        if (r < 0)
                return r;
        if (lseek(fd, 0, SEEK_SET) < 0)
                return -errno;

        return TAKE_FD(fd);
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

int command_run(sd_bus *bus, const Command *c, char *ret, size_t size, char **reterr) {
        _cleanup_free_ char *unit = format("dhetcd-%s-%d.service", c->name, (int) getpid());
        _cleanup_close_ int output = memfd_create(c->name, MFD_CLOEXEC), input = -EBADF;
        _cleanup_(sd_bus_message_unrefp) sd_bus_message *m = NULL;
        UnitProperties p;
        ssize_t n;
        int r;

        if (!unit || output < 0)
                return -ENOMEM;
        if (c->input) {
                input = open_input(c->input);
                if (input < 0)
                        return input;
        }
        r = unit_properties_open(bus, unit, c->description, &p);
        if (r < 0)
                return r;
        unit_property(&p, "Type", "s", "oneshot");
        unit_property(&p, "TimeoutStartUSec", "t", c->timeout);
        unit_property(&p, "StandardOutputFileDescriptor", "h", output);
        if (c->input)
                unit_property(&p, "StandardInputFileDescriptor", "h", input);
        unit_property_command(&p, c->argv, NULL);
        unit_property(&p, "PrivateNetwork", "b", !c->network);
        unit_property_writable(&p, NULL);
        add_copies(&p, c);
        r = unit_properties_close(&p, &m);
        if (r >= 0)
                r = unit_run(bus, m, unit, c->timeout + ANSWER_GRACE, NULL, reterr);
        if (r < 0)
                return r;
        n = pread(output, ret, size - 1, 0);
        if (n < 0)
                return -errno;
        ret[n] = '\0';
        return 0;
}
