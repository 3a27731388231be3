/* SPDX-License-Identifier: LGPL-2.1-or-later */

/* TryLogins: which members' hosts this host can reach. Listing their backups takes the same way as a job does. */

#include "host/method.h"
#include "protocol/backup-catalog.h"
#include "remote/manager-call.h"

int try_logins_run(const Call *c, json_t **ret, Error **reterr) {
        _cleanup_(catalog_done) Catalog catalog = {};
        int r;

        r = manager_call(c->bus, "ListBackups", call_timeout(c), catalog_type(), &catalog, reterr);
        if (r < 0)
                return r;

        catalog.n_backups = 0;
        *ret = catalog_write(&catalog);
        return 0;
}
