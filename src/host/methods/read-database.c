/* SPDX-License-Identifier: LGPL-2.1-or-later */

/* ReadDatabase: the auth revision and the leases in the database file of this host's member. */

#include <fcntl.h>
#include <inttypes.h>

#include "basic/error.h"
#include "basic/names.h"
#include "basic/string-util.h"
#include "basic/untrusted-path.h"
#include "deephaven/yaml/config-yaml.h"
#include "disk/database-index.h"
#include "host/method.h"

#define ATTEMPTS 200U /* A read takes far less time than there is between two commits. */

static int read_state(DatabaseState *ret, Error **reterr) {
        _cleanup_(config_yaml_freep) ConfigYaml *config = NULL;
        _cleanup_close_ int directory_fd = -EBADF, fd = -EBADF;
        _cleanup_free_ char *path = NULL, *directory = NULL;
        int r;

        r = config_yaml_read(DH_ETCD_CONFIG, &config, reterr);
        if (r < 0)
                return r;
        if (!config->data_dir)
                return fail(reterr, -ENOKEY, "%s has no data-dir", DH_ETCD_CONFIG);

        path = format("%s/member/snap", config->data_dir);
        r = untrusted_path_resolve(path, &directory, reterr);
        if (r < 0)
                return r;

        directory_fd = untrusted_path_open(directory);
        if (directory_fd < 0)
                return fail(reterr, directory_fd, "%s cannot be opened: %s", path, strerror(-directory_fd));

        fd = openat(directory_fd, "db", O_RDONLY | O_NOFOLLOW | O_NONBLOCK | O_CLOEXEC);
        if (fd < 0)
                return fail(reterr, -errno, "%s/db cannot be opened: %m", path);

        r = -EAGAIN;
        for (unsigned i = 0; i < ATTEMPTS && r == -EAGAIN; i++)
                r = database_read_state(fd, ret);
        if (r < 0)
                return fail(reterr, r, "%s/db %s", path, r == -EAGAIN ? "changes too often" : "has an unknown format");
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
                return *ret ? 0 : -EILSEQ;
        }

        for (size_t i = 0; i < state.n_leases; i++) {
                (void) snprintf(ids[i], sizeof(ids[i]), "%016" PRIx64, state.leases[i]);
                leases[i] = ids[i];
        }

        *ret = database_answer_write(&(DatabaseAnswer){ .index = state.index,
                                                        .auth_revision = state.auth_revision,
                                                        .auth_enabled = state.auth_enabled,
                                                        .leases = leases });
        return *ret ? 0 : -EILSEQ;
}
