/* SPDX-License-Identifier: LGPL-2.1-or-later */

/* ReadDatabase: the auth revision and the leases in the database file of this host's member. */

#include <inttypes.h>

#include "basic/error.h"
#include "basic/names.h"
#include "basic/string-util.h"
#include "deephaven/yaml/config-yaml.h"
#include "disk/database-index.h"
#include "host/method.h"

static int read_state(DatabaseState *ret, Error **reterr) {
        _cleanup_(config_yaml_freep) ConfigYaml *config = NULL;
        _cleanup_close_ int fd = -EBADF;
        int r;

        r = config_yaml_read(DH_ETCD_CONFIG, &config, reterr);
        if (r < 0)
                return r;
        if (!config->data_dir)
                return fail(reterr, -ENOKEY, "%s has no data-dir", DH_ETCD_CONFIG);

        fd = database_open(config->data_dir, reterr);
        if (fd < 0)
                return fd;

        r = -EAGAIN;
        for (unsigned i = 0; i < DATABASE_ATTEMPTS && r == -EAGAIN; i++)
                r = database_read_state(fd, ret);
        if (r < 0)
                return fail(reterr, r, "%s/member/snap/db %s", config->data_dir,
                            r == -EAGAIN ? "changes too often" : "has an unknown format");
        return 0;
}

int read_database_run(const Call *c, json_t **ret, Error **reterr) {
        static DatabaseState state;
        static char ids[DATABASE_LEASES_MAX][17], *leases[DATABASE_LEASES_MAX + 1];
        _cleanup_free_ Error *why = NULL;
        int r;

        r = read_state(&state, &why);
        if (r < 0) {
                *ret = database_answer_write(&(DatabaseAnswer){ .unreadable = error_text(why, r) });
                return 0;
        }

        for (size_t i = 0; i < state.n_leases; i++) {
                (void) snprintf(ids[i], sizeof(ids[i]), "%016" PRIx64, state.leases[i]);
                leases[i] = ids[i];
        }

        *ret = database_answer_write(&(DatabaseAnswer){ .index = state.index,
                                                        .auth_revision = state.auth_revision,
                                                        .auth_enabled = state.auth_enabled,
                                                        .leases = leases });
        return 0;
}
