/* SPDX-License-Identifier: LGPL-2.1-or-later */

/* Unpack: the delivered package becomes the configuration of a new node. The vendor's scripts unpack it to copies;
 * there it is checked, since a script that says it succeeded may have done half of its work, and config.yaml gets
 * what this cluster has of its own. TryUnpack does the same on a member, and discards the copies. */

#include "unpack.h"

#include <dirent.h>

#include "basic/error.h"
#include "basic/fs.h"
#include "basic/names.h"
#include "basic/string-util.h"
#include "deephaven/package.h"
#include "deephaven/unpacked.h"
#include "deephaven/yaml/config-yaml.h"
#include "host/clients/client-future.h"
#include "host/clients/client-keep.h"
#include "host/clients/member-trust.h"
#include "host/edit-config.h"
#include "host/scripts/script.h"
#include "host/settings.h"

/* Whether etcd may read these files is not known yet: the script that enables it may give them to etcd. */
static int check_etcd_files(const Stage *s, Error **reterr) {
        _cleanup_(config_yaml_freep) ConfigYaml *config = NULL;
        int r;

        r = stage_read_config(s, &config, reterr);
        if (r < 0)
                return r;

        const char *const paths[] = { config->client.cert_file, config->client.key_file, config->client.trusted_ca_file,
                                      config->peer.cert_file,   config->peer.key_file,   config->peer.trusted_ca_file };

        for (size_t i = 0; i < ELEMENTSOF(paths); i++) {
                _cleanup_free_ char *copy = NULL;

                if (!paths[i])
                        continue;

                r = stage_path(s, paths[i], &copy, reterr);
                if (r == -EXDEV && path_exists(paths[i]) > 0) /* the host's own, such as a company's CA */
                        continue;
                if (r < 0)
                        return r;
        }
        return 0;
}

/* A failure's evidence is the output of the last script, so config.yaml is checked before the next script runs. */
static int unpack_server(const Call *c, const Stage *s, Error **reterr) {
        _cleanup_(config_yaml_freep) ConfigYaml *config = NULL;
        _cleanup_free_ Error *why = NULL;
        int r;

        r = script_run_packager(c, s, "unpackage-server", c->request.unpack.number, reterr);
        if (r < 0)
                return r;

        r = stage_read_config(s, &config, &why);
        if (r < 0)
                return fail(reterr, r, "the Deephaven scripts reported success, but %s", CAUSE(why, r));
        return 0;
}

static int check_unpacked(const Stage *s, const char *package, Error **reterr) {
        _cleanup_free_ char *clients = NULL, *text = NULL;
        _cleanup_strv_ char **list = NULL;
        int r;

        r = stage_path(s, DH_CLIENT_DIR, &clients, reterr);
        if (r < 0)
                return r;

        r = unpacked_check_clients(package, clients, &list, reterr);
        if (r < 0)
                return r;

        r = check_etcd_files(s, reterr);
        if (r < 0 || !list)
                return r;

        text = strv_join(list, "; ");
        return fail(reterr, -EUCLEAN, "%s", text);
}

static int unpack_clients(const Call *c, const Stage *s, Error **reterr) {
        _cleanup_free_ char *package = call_package_path(c);
        _cleanup_free_ Error *why = NULL;
        int r;

        r = script_run_packager(c, s, "unpackage-client", NULL, reterr);
        if (r < 0)
                return r;

        r = check_unpacked(s, package, &why);
        if (r < 0)
                return fail(reterr, r, "the Deephaven scripts reported success, but %s", CAUSE(why, r));
        return 0;
}

static int unpack_in_stage(const Call *c, const Stage *stage, Error **reterr) {
        _cleanup_(package_info_freep) PackageInfo *info = NULL;
        _cleanup_(membership_done) Membership membership = {};
        _cleanup_(kept_clients_done) KeptClients kept = {};
        _cleanup_free_ char *package = call_package_path(c);
        int r;

        r = package_inspect(package, &info, reterr); /* before any script sees it */
        if (r < 0)
                return r;
        r = membership_parse(c->request.unpack.membership, &membership, reterr);
        if (r < 0)
                return r;
        r = clients_keep(stage, &membership, &kept, reterr);
        if (r < 0)
                return r;

        r = unpack_server(c, stage, reterr);
        if (r < 0)
                return r;
        r = unpack_clients(c, stage, reterr);
        if (r < 0)
                return r;

        r = clients_put_back(stage, &kept, reterr);
        if (r < 0)
                return r;
        r = settings_adopt(c, stage, reterr);
        if (r < 0)
                return r;
        r = member_trust_members(stage, &membership, reterr);
        if (r < 0)
                return r;
        r = edit_config(stage, c->request.unpack.values, reterr);
        if (r < 0)
                return r;

        return c->request.unpack.rehearsal ? clients_future_keep(c, stage, reterr) : 0;
}

int unpack_run(const Call *c, json_t **ret, Error **reterr) {
        int r = stage_run(c, unpack_in_stage, STAGE_REPLACE, reterr);

        if (r > 0)
                call_event(c, EVENT_HOST_CHANGED, LOG_INFO, "The configuration of this node is in place: %i files", r);
        return r < 0 ? r : 0;
}

static int empty_copy(const Stage *s, const char *folder, Error **reterr) {
        _cleanup_(closedirp) DIR *d = NULL;
        _cleanup_free_ char *copy = NULL;
        int r;

        r = stage_path(s, folder, &copy, reterr);
        if (r < 0)
                return r;

        d = opendir(copy);
        if (!d)
                return fail(reterr, -errno, "the copy of %s cannot be read: %s", folder, strerror(errno));

        for (const struct dirent *e; (e = readdir(d));) {
                _cleanup_free_ char *path = format("%s/%s", copy, e->d_name);

                if (streq(e->d_name, ".") || streq(e->d_name, ".."))
                        continue;

                r = remove_tree(path);
                if (r < 0)
                        return fail(reterr, r, "the copy of %s cannot be emptied: %s", folder, strerror(-r));
        }
        return 0;
}

/* For a new node, the worker checks this in the node's facts. */
static int check_cluster_id(const Stage *s, const char *id, Error **reterr) {
        _cleanup_(config_yaml_freep) ConfigYaml *config = NULL;
        _cleanup_free_ char *latest = NULL;
        int r;

        r = stage_read_config(s, &config, reterr);
        if (r < 0)
                return r;

        r = stage_path(s, DH_ETCD_LATEST, &latest, reterr);
        if (r < 0)
                return r;

        if (!streq(config->initial_cluster_token, id) || !streq(strrchr(latest, '/') + 1, id))
                return fail(reterr, -EUCLEAN,
                            "the Deephaven scripts reported success, but %s does not belong to cluster %s",
                            DH_ETCD_LATEST, id);
        return 0;
}

/* The member's own files would hide that the packager has made none. */
static int unpack_as_new_node(const Call *c, const Stage *stage, Error **reterr) {
        const TryUnpackRequest *request = &c->request.try_unpack;
        Call unpack = *c;
        int r;

        r = empty_copy(stage, DH_ETCD_DIR, reterr);
        if (r < 0)
                return r;

        if (request->without_clients) {
                r = empty_copy(stage, DH_CLIENT_DIR, reterr);
                if (r < 0)
                        return r;
        }

        unpack.request.unpack = *request->unpack;
        r = unpack_in_stage(&unpack, stage, reterr);
        if (r < 0)
                return r;

        return check_cluster_id(stage, request->cluster_id, reterr);
}

int try_unpack_run(const Call *c, json_t **ret, Error **reterr) {
        return stage_try(c, unpack_as_new_node, reterr);
}

static uint64_t time_until(uint64_t deadline) {
        uint64_t now = now_boot();

        return deadline > now + USEC_PER_SEC ? deadline - now : USEC_PER_SEC;
}

int unpack_try_packager(const Call *c, const Stage *stage, const char *number, uint64_t deadline, Error **reterr) {
        Call unpack = *c;
        int r;

        r = empty_copy(stage, DH_ETCD_DIR, reterr);
        if (r < 0)
                return r;

        unpack.request.unpack.number = number;
        unpack.request.call.timeout = time_until(deadline);
        r = unpack_server(&unpack, stage, reterr);
        if (r < 0)
                return r;

        unpack.request.call.timeout = time_until(deadline);
        return unpack_clients(&unpack, stage, reterr);
}
