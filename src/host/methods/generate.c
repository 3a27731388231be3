/* SPDX-License-Identifier: LGPL-2.1-or-later */

/* Generate: the vendor's generator makes a configuration package for all nodes. It works on copies; what it has made
 * replaces the host's own in a later step. The cluster has passwords already, which replace the generated ones in the
 * package; and its files trust the present CA beside a new one, so that nobody is refused while certificates differ. */

#include <fts.h>

#include "basic/error.h"
#include "basic/files/fs.h"
#include "basic/string-util.h"
#include "bus/names.h"
#include "host/edit-config.h"
#include "host/request.h"
#include "host/script.h"
#include "deephaven/authorities.h"
#include "deephaven/package.h"

#define SERVERS_MAX 64U

static int generate_in_stage(const Call *c, const Stage *stage, char **reterr) {
        const json_t *servers = json_object_get(c->request, "servers");
        const char *argv[SERVERS_MAX + 8] = { DH_CONFIG_GENERATOR, "--self-signed", "--servers" };
        size_t n = 3;

        for (size_t i = 0; i < json_array_size(servers) && i < SERVERS_MAX; i++)
                argv[n++] = json_string_value(json_array_get(servers, i));
        argv[n++] = "--cluster-id";
        argv[n++] = call_string(c, "cluster_id");
        argv[n++] = "--root-user-dhadmin";
        return script_run(c, &(Script){ .name = "generate", .argv = argv, .stage = stage }, reterr);
}

/* Every CA certificate in the copies, as PEM; caller frees. */
static int find_authorities(const Stage *stage, char **ret) {
        FTS *tree = fts_open((char *const[]){ stage->copies, NULL }, FTS_PHYSICAL | FTS_NOCHDIR, NULL);
        _cleanup_free_ char *all = strdup("");
        FTSENT *e;
        int r = tree && all ? 0 : -ENOMEM;

        while (r >= 0 && (e = fts_read(tree))) {
                _cleanup_free_ char *text = NULL, *own = NULL;
                char *longer;

                if (e->fts_info != FTS_F ||
                    read_file(e->fts_path, PEM_SIZE_MAX, /* follow= */ false, &text, NULL) < 0 ||
                    authorities_of(text, &own, NULL) < 0 || *own == '\0')
                        continue;
                longer = format("%s%s", all, own);
                r = longer ? 0 : -ENOMEM;
                free(all);
                all = longer;
        }
        if (tree)
                (void) fts_close(tree);
        *ret = TAKE_PTR(all);
        return r;
}

/* The members are to trust what the generator has made, not what the owner of the vendor's files has put in its way. */
static int check_package_authorities(const char *before, const char *trusted, const char *package, char **reterr) {
        _cleanup_(package_info_freep) PackageInfo *info = NULL;
        _cleanup_free_ char *other = NULL, *made = NULL;
        int r = package_inspect(package, &info, reterr);

        if (r >= 0)
                r = authorities_missing(trusted, info->authorities, &other, reterr);
        if (r >= 0)
                r = authorities_missing(before, other, &made, reterr);
        if (r < 0 || strlen(made) == strlen(other))
                return r;
        return fail(reterr, -EPERM,
                    "it has a CA that lay in %s before and that no member trusts; find out who put it there, and "
                    "remove it",
                    DH_SYSCONFIG_DIR);
}

/* What the worker, and every other host, gets of it. */
static int keep_package(const Call *c, const char *made, char **reterr) {
        _cleanup_free_ char *folder = format("%s/" PACKAGE_FOLDER, c->dir), *path = call_package_path(c), *data = NULL;
        size_t size;
        int r;

        if (!folder || !path)
                return -ENOMEM;
        r = read_file(made, PACKAGE_SIZE_MAX, /* follow= */ false, &data, &size);
        if (r < 0)
                return fail(reterr, r, "%s cannot be read: %s", made, strerror(-r));
        r = mkdir_durable(folder, 0700);
        if (r >= 0)
                r = write_file_durable(path, data, size, 0600, (uid_t) -1, (gid_t) -1);
        explicit_bzero(data, size);
        return r < 0 ? fail(reterr, r, "%s cannot be written: %s", path, strerror(-r)) : 0;
}

static int make_package(const Call *c, const Stage *stage, char **reterr) {
        _cleanup_free_ char *package = NULL, *clients = NULL, *before = NULL, *why = NULL;
        const char *trusted = call_string(c, "authorities") ?: "";
        int r = find_authorities(stage, &before);

        if (r >= 0)
                r = generate_in_stage(c, stage, reterr);
        if (r < 0)
                return r;
        r = stage_path_below(stage, DH_SYSCONFIG_DIR, DH_PACKAGE, &package, &why);
        if (r >= 0)
                r = stage_path(stage, DH_CLIENT_DIR, &clients, &why);
        if (r >= 0)
                r = check_package_authorities(before, trusted, package, &why);
        if (r >= 0)
                r = package_merge(package, clients, trusted, &why);
        if (r < 0)
                return fail(reterr, r, "config_generator.sh succeeded, but its package cannot be completed: %s",
                            error_text(why, r));
        return keep_package(c, package, reterr);
}

int generate_run(const Call *c, json_t **ret, char **reterr) {
        int r = stage_run(c, make_package, STAGE_KEEP, reterr);

        return r < 0 ? r : 0;
}
