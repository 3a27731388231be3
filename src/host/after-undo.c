/* SPDX-License-Identifier: LGPL-2.1-or-later */

#include "after-undo.h"

#include "basic/certificates.h"
#include "basic/error.h"
#include "basic/fs.h"
#include "basic/names.h"
#include "deephaven/yaml/config-yaml.h"
#include "host/clients/client-folder.h"
#include "protocol/method-files.h"
#include "txn/undo-preview.h"

static int open_preview(const Call *c, UndoPreview **ret, Error **reterr) {
        _cleanup_free_ char *dir = NULL;

        if (!c->job)
                return fail(reterr, -EINVAL, "\"after_undo\" needs a job");

        dir = format("%s/" SNAPSHOTS_FOLDER, c->dir);

        return undo_preview_open(dir, ret, reterr);
}

static int preview_trust(const UndoPreview *preview, const char *path, Pool **pool, PortFacts *port, Error **reterr) {
        _cleanup_certificates_ Certificates trust = {};
        _cleanup_free_ char *text = NULL;
        int r;

        if (!path)
                return 0;

        r = undo_preview_file(preview, path, PEM_SIZE_MAX, &text, reterr);
        if (r <= 0)
                return r;

        (void) (certificates_parse(text, &trust, NULL) < 0); /* those before a damaged one count */
        port->trust = pool_take(pool, certificates_format(&trust));
        return 0;
}

/* Returns 1 if the undo would delete one of the folder's files. It keeps those that have changed since the job, but
 * clients need all of them. */
static int folder_is_lost(const UndoPreview *preview, const char *folder, Error **reterr) {
        char *const files[] = { "endpoints", "user",     "password", "authority", "cacert", "cacert.pem",
                                "cert",      "cert.pem", "key",      "key.pem",   NULL };

        STRV_FOREACH (file, files) {
                _cleanup_free_ char *path = format(DH_CLIENT_DIR "/%s/%s", folder, *file);
                _cleanup_(free_secretp) char *text = NULL;
                int r;

                r = undo_preview_file(preview, path, PEM_SIZE_MAX, &text, reterr);
                if (r < 0)
                        return r;
                if (r > 0 && !text)
                        return 1;
        }
        return 0;
}

/* No Deephaven process logs in with the root client. */
static int find_lost_clients(const UndoPreview *preview, HostFacts *facts, Error **reterr) {
        _cleanup_(client_folders_done) ClientFolders folders = {};
        _cleanup_strv_ char **lost = NULL;
        int r;

        r = client_folders_read(NULL, &folders, reterr);
        if (r < 0)
                return r;

        for (const ClientFolder *f = folders.items; f < folders.items + folders.n; f++) {
                if (streq(f->name, strrchr(DH_ROOT_CLIENT_DIR, '/') + 1))
                        continue;

                r = folder_is_lost(preview, f->name, reterr);
                if (r < 0)
                        return r;

                if (r > 0)
                        strv_append(&lost, f->name);
                else if (f->endpoints.text)
                        facts->undo_clients.some_stay = true;
        }

        facts->undo_clients.lost = pool_texts(&facts->pool, lost);
        return 0;
}

/* An addition changes neither the certificates of a member that it finds, nor the paths in its config.yaml. */
int after_undo_facts(const Call *c, HostFacts *facts, Error **reterr) {
        _cleanup_(undo_preview_freep) UndoPreview *preview = NULL;
        _cleanup_(config_yaml_freep) ConfigYaml *config = NULL;
        TlsFacts *tls;
        int r;

        r = open_preview(c, &preview, reterr);
        if (r < 0)
                return r;

        r = find_lost_clients(preview, facts, reterr);
        if (r < 0 || !facts->tls)
                return r;

        r = config_yaml_read(DH_ETCD_CONFIG, &config, reterr);
        if (r < 0)
                return r;

        facts->tls = tls = tls_facts_copy(facts->tls, &facts->pool);

        r = preview_trust(preview, config->peer.trusted_ca_file, &facts->pool, &tls->peer, reterr);
        if (r < 0)
                return r;

        return preview_trust(preview, config->client.trusted_ca_file, &facts->pool, &tls->client, reterr);
}

/* A folder that loses one of these files came with the job, and goes with it. */
static int preview_folder(const UndoPreview *preview, const ClientFolder *f, json_t *future, Error **reterr) {
        const struct {
                const char *name, *path;
        } edited[] = { { "endpoints", f->endpoints.path }, { "cacert", f->cacerts[0].path } };
        _cleanup_json_ json_t *files = json_object();

        for (size_t i = 0; i < ELEMENTSOF(edited) && edited[i].path; i++) {
                _cleanup_free_ char *text = NULL;
                int r;

                r = undo_preview_file(preview, edited[i].path, PEM_SIZE_MAX, &text, reterr);
                if (r < 0)
                        return r;
                if (r == 0)
                        continue;
                if (!text) {
                        (void) json_object_set_new(future, f->name, json_null());
                        return 0;
                }
                /* A comment in such a file may have any encoding. */
                json_set_string(files, edited[i].name, text_make_valid(text));
        }
        if (json_object_size(files) > 0)
                (void) json_object_set(future, f->name, files); /* fails for a name that is not UTF-8 */
        return 0;
}

int after_undo_clients(const Call *c, json_t **ret, Error **reterr) {
        _cleanup_(undo_preview_freep) UndoPreview *preview = NULL;
        _cleanup_(client_folders_done) ClientFolders folders = {};
        _cleanup_json_ json_t *future = json_object();
        int r;

        r = open_preview(c, &preview, reterr);
        if (r < 0)
                return r;

        r = client_folders_read(NULL, &folders, reterr);
        if (r < 0)
                return r;

        for (size_t i = 0; i < folders.n; i++) {
                r = preview_folder(preview, folders.items + i, future, reterr);
                if (r < 0)
                        return r;
        }

        *ret = TAKE_PTR(future);
        return 0;
}
