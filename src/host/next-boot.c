/* SPDX-License-Identifier: LGPL-2.1-or-later */

#include "next-boot.h"

#include "basic/names.h"
#include "basic/string-util.h"
#include "boot-mounts.h"
#include "systemd/unit-state.h"

/* These are the units of the distributions' packages and of the snap. A site may have made one an alias of dh-etcd. */
static void add_other_etcd(sd_bus *bus, HostFacts *facts) {
        static const char *const units[] = { "etcd.service", "snap.etcd.etcd.service" };

        for (size_t i = 0; i < ELEMENTSOF(units); i++) {
                _cleanup_(unit_state_done) UnitState other = {};
                _cleanup_free_ char *id = NULL;

                if (unit_read_state(bus, units[i], &other, NULL) < 0 || !streq(other.unit_file_state, "enabled"))
                        continue;

                id = unit_read_property(bus, units[i], "Id");
                if (!id || streq(id, DH_ETCD_UNIT))
                        continue;

                facts->other_etcd.unit = units[i];
                facts->other_etcd.running = streq(other.active_state, "active");
                return;
        }
}

static bool is_disabled(sd_bus *bus, const char *unit) {
        _cleanup_(unit_state_done) UnitState state = {};

        if (unit_read_state(bus, unit, &state, NULL) < 0)
                return false;
        return streq(state.unit_file_state, "disabled") || streq(state.unit_file_state, "masked");
}

void next_boot_add_facts(sd_bus *bus, HostFacts *facts) {
        add_other_etcd(bus, facts);
        boot_mounts_add_facts(bus, facts);
        facts->next_boot.no_recovery = is_disabled(bus, "dhetcd-recover.service");
}
