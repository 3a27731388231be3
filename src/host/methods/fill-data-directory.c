/* SPDX-License-Identifier: LGPL-2.1-or-later */

/* FillDataDirectory: puts data into the directory that PrepareDataDirectory has emptied. Its undo is in places.c. */

#include <sys/stat.h>

#include "basic/advice.h"
#include "basic/error.h"
#include "basic/fs.h"
#include "basic/names.h"
#include "basic/string-util.h"
#include "deephaven/yaml/config-yaml.h"
#include "disk/data-directory.h"
#include "disk/data-fill.h"
#include "disk/data-path.h"
#include "disk/restore-program.h"
#include "host/etcd-account.h"
#include "host/places.h"
#include "protocol/job-kind.h"
#include "systemd/unit-run.h"
#include "systemd/unit-state.h"

/* etcd's snapshot as a cluster of this member alone. The IDs of a cluster and its members come from their peer URLs and
 * the token: with the old token, old members that come back could take it for their own, and overwrite what it has. */
static int restore_snapshot(const Call *c, const char *data, const char *snapshot, Error **reterr) {
        _cleanup_(config_yaml_freep) ConfigYaml *config = NULL;
        _cleanup_free_ char *program = NULL, *cluster = NULL, *token = NULL;
        ServiceAccount etcd;
        int r;

        r = etcd_account_find(c, DH_ETCD_CONFIG, &etcd, reterr);
        if (r < 0)
                return r;
        r = config_yaml_read(DH_ETCD_CONFIG, &config, reterr);
        if (r < 0)
                return r;
        r = restore_program_find(NULL, &program, reterr);
        if (r < 0)
                return r;
        if (path_exists(snapshot) <= 0)
                return fail(reterr, -ENOENT, "%s does not exist", snapshot);
        if (!config->name || !config->initial_advertise_peer_urls || !config->initial_cluster_token)
                return fail(reterr, -ENOKEY, "%s lacks name, initial-advertise-peer-urls or initial-cluster-token",
                            DH_ETCD_CONFIG, advise_text("Fix it by hand"));
        cluster = format("%s=%s", config->name, config->initial_advertise_peer_urls);
        token = format("%s-%s", config->initial_cluster_token, c->job);
        if (!cluster || !token || setenv("ETCDCTL_API", "3", 1) < 0)
                return -ENOMEM;
        return data_fill_run(data,
                             (char *const[]){ program, (char *) "snapshot", (char *) "restore", (char *) snapshot,
                                              (char *) "--name", config->name, (char *) "--initial-cluster", cluster,
                                              (char *) "--initial-cluster-token", token,
                                              (char *) "--initial-advertise-peer-urls",
                                              config->initial_advertise_peer_urls, NULL },
                             etcd.uid, c->admin.gid, reterr);
}

/* With the snapshot that this host's job "snapshot" saved, or with a copy of what this step has moved aside. */
int fill_data_directory_run(const Call *c, json_t **ret, Error **reterr) {
        _cleanup_free_ char *tag = format("%s.%s", c->job, c->step), *movable = NULL, *aside = NULL, *snapshot = NULL;
        const char *saved_by = c->request.fill_data_directory.snapshot;
        _cleanup_(unit_state_done) UnitState unit = {};
        DataDirectoryState state;
        DataPlace p;
        int r;

        if (saved_by && !job_id_is_valid(saved_by))
                return fail(reterr, -EINVAL, "'%s' is not a valid job ID", SHORT(saved_by));
        r = tag ? data_place_find_own(&p, reterr) : -ENOMEM;
        if (r >= 0)
                r = unit_read_state(c->bus, DH_ETCD_UNIT, &unit, reterr);
        if (r >= 0 && unit_has_processes(&unit))
                return fail(reterr, -EBUSY, "%s is running on this host", DH_ETCD_UNIT);
        if (r >= 0 && c->request.call.again) /* it may have died after it was filled */
                r = data_directory_make_empty(p.path, tag, reterr);
        if (r >= 0)
                r = data_directory_state(p.path, &state, reterr);
        if (r < 0)
                return r;
        if (state != DATA_DIRECTORY_EMPTY)
                return fail(reterr, -ENOTEMPTY, "%s is not an empty directory", p.path);
        movable = data_directory_movable(p.path);
        if (!movable)
                return -ENOMEM;
        aside = data_directory_aside(movable, tag);
        snapshot = format("%s/%s/etcd.snapshot", DHETCD_JOBS_DIR, saved_by ?: "");
        if (!aside || !snapshot)
                return -ENOMEM;
        return saved_by ? restore_snapshot(c, p.path, snapshot, reterr) : data_fill_copy(movable, aside, reterr);
}
