/* SPDX-License-Identifier: LGPL-2.1-or-later */

/* Enable: the vendor's script installs, enables and starts the dh-etcd unit of a new node. systemd must see what it
 * writes, so it works on the host itself; what it may change there is the unit's files. */

#include "bus/names.h"
#include "host/script.h"
#include "host/unit-files.h"

int enable_run(const Call *c, json_t **ret, char **reterr) {
        static const char *const argv[] = { DH_ENABLE_SYSTEMD, NULL };
        int r = unit_files_begin(c, reterr);

        if (r >= 0)
                r = script_run(c, &(Script){ .name = "enable", .argv = argv, .writable = "/etc/systemd/system" },
                               reterr);
        return r < 0 ? r : unit_files_end(c, reterr);
}
