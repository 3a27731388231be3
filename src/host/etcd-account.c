/* SPDX-License-Identifier: LGPL-2.1-or-later */

#include "etcd-account.h"

#include <sys/stat.h>

#include "basic/advice.h"
#include "basic/error.h"
#include "basic/names.h"
#include "basic/string-util.h"

int etcd_account_of_unit(const UnitState *unit, ServiceAccount *ret, Error **reterr) {
        int r;

        if (!unit_user(unit)) {
                r = service_account_find("etcd", NULL, NULL, ret, NULL);
                if (r < 0)
                        return fail(reterr, r, "the user etcd does not exist on this host",
                                    advise_text("Install etcd"));
                return 0;
        }

        r = service_account_find(unit_user(unit), unit->group, unit->groups, ret, reterr);
        if (r < 0)
                return fail_prefix(reterr, r, "the account of " DH_ETCD_UNIT " does not exist on this host");
        return 0;
}

int etcd_account_find(const Call *c, const char *config, ServiceAccount *ret, Error **reterr) {
        _cleanup_(unit_state_done) UnitState unit = {};
        char owner[16];
        struct stat st;
        int r;

        r = unit_read_state(c->bus, DH_ETCD_UNIT, &unit, reterr);
        if (r < 0)
                return r;
        if (unit_user(&unit) || !c->admin.name || stat(config, &st) < 0 || st.st_uid == 0 || st.st_uid == c->admin.uid)
                return etcd_account_of_unit(&unit, ret, reterr);

        (void) snprintf(owner, sizeof(owner), "%u", (unsigned) st.st_uid);
        if (service_account_find(owner, NULL, NULL, ret, NULL) < 0)
                return etcd_account_of_unit(&unit, ret, reterr);
        return 0;
}
