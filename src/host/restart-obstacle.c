/* SPDX-License-Identifier: LGPL-2.1-or-later */

#include "restart-obstacle.h"

#include <signal.h>

#include "basic/fs.h"
#include "basic/string-util.h"

/* etcd handles SIGTERM, and so does a wrapper that passes the signal on. */
static bool lacks_sigterm_handler(uint32_t pid) {
        _cleanup_free_ char *path = format("/proc/%u/status", (unsigned) pid);
        _cleanup_(fclosep) FILE *f = fopen(path, "re");
        unsigned long long caught;
        char line[256];

        while (f && fgets(line, sizeof(line), f))
                if (sscanf(line, "SigCgt: %llx", &caught) == 1)
                        return !(caught & 1ULL << (SIGTERM - 1));
        return false;
}

const char *restart_obstacle_find(const UnitState *unit) {
        if (unit->refuses_stop)
                return "RefuseManualStop=yes";
        if (unit->refuses_start)
                return "RefuseManualStart=yes";
        if (unit->has_stop_command)
                return NULL;
        if (streq(unit->kill_mode, "none"))
                return "KillMode=none";
        if (streq(unit->kill_mode, "process") && streq(unit->active_state, "active") &&
            lacks_sigterm_handler(unit->main_pid))
                return "KillMode=process, which stops only the wrapper around etcd";
        return NULL;
}
