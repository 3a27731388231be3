/* SPDX-License-Identifier: LGPL-2.1-or-later */

#include "client-folder.h"

#include <assert.h>
#include <fcntl.h>
#include <sys/stat.h>

#include "basic/advice.h"
#include "basic/error.h"
#include "basic/fs.h"
#include "basic/names.h"
#include "basic/untrusted-path.h"
#include "deephaven/clients/endpoints.h"
#include "deephaven/tls/package-tls.h"
#include "deephaven/yaml/config-yaml.h"
#include "disk/roots.h"

#define ENTRIES_MAX 1024U
#define AUTHORITY_SIZE_MAX 1024U
#define OBSTACLES_MAX 3U /* folders mostly share one file */

static void client_file_done(ClientFile *f) {
        free(f->path);
        free(f->text);
        free(f->copy);
        free(f->why);
        *f = (ClientFile){};
}

void client_folders_done(ClientFolders *folders) {
        for (size_t i = 0; i < folders->n; i++) {
                ClientFolder *f = folders->items + i;

                free(f->name);
                client_file_done(&f->endpoints);
                client_file_done(&f->authority);
                for (size_t k = 0; k < CLIENT_CACERTS_MAX; k++)
                        client_file_done(f->cacerts + k);
        }
        free(folders->items);
}

/* Returns the paths below which, or at which, the stage has the member's own files. */
static void list_members_files(const Stage *s, char ***ret) {
        _cleanup_(config_yaml_freep) ConfigYaml *c = NULL;
        const char *paths[] = { DH_ETCD_DIR, DH_ETCD_LATEST, NULL, NULL };

        if (config_yaml_read(DH_ETCD_CONFIG, &c, NULL) >= 0) {
                paths[2] = c->peer.trusted_ca_file;
                paths[3] = c->client.trusted_ca_file;
        }
        for (size_t i = 0; i < ELEMENTSOF(paths); i++) {
                _cleanup_free_ char *copy = NULL;

                if (paths[i] && stage_path(s, paths[i], &copy, NULL) >= 0)
                        strv_append(ret, copy);
        }
}

/* What clients trust must not become what the member trusts, so no link into the member's files is written through. */
static int find_target(const Stage *s, char *const *of_member, const char *path, char **ret, Error **reterr) {
        _cleanup_free_ char *copy = NULL;
        int r;

        r = stage_path_of_account(s, path, &copy, reterr);
        if (r < 0)
                return r;
        if (strv_covers(of_member, copy))
                return fail(reterr, -EXDEV, "%s points to a file of this host's etcd member", path);
        *ret = TAKE_PTR(copy);
        return 0;
}

typedef struct Reader {
        const Stage *stage; /* NULL: the host */
        char **of_member;
} Reader;

static void reader_done(Reader *reader) {
        strv_free(reader->of_member);
}

static void read_client_file(const Reader *reader, const char *folder, const char *name, size_t max, ClientFile *f) {
        size_t size = 0;
        int r;

        f->path = format("%s/%s/%s", DH_CLIENT_DIR, folder, name);
        if (reader->stage && find_target(reader->stage, reader->of_member, f->path, &f->copy, &f->why) == -ENOENT)
                return;

        if (f->copy)
                r = read_file(f->copy, max, /* follow= */ false, &f->text, &size);
        else
                r = untrusted_path_read(f->path, max, &f->text, &size, NULL);
        if (r < 0)
                return;

        if (strlen(f->text) != size)
                free(TAKE_PTR(f->text));
}

/* A directory that is not there, or is none, has no names. */
static int list_names(const Reader *reader, const char *path, char ***ret, Error **reterr) {
        _cleanup_free_ char *copy = NULL;
        _cleanup_close_ int fd = -EBADF;
        int r;

        if (reader->stage)
                (void) (stage_path(reader->stage, path, &copy, NULL) < 0); /* then it lies elsewhere on the host */
        fd = open(copy ?: path, O_RDONLY | O_DIRECTORY | O_CLOEXEC);
        if (fd < 0)
                return 0;
        r = list_directory(fd, ENTRIES_MAX, ret);
        if (r < 0)
                return fail(reterr, r, "%s cannot be listed: %s", path, strerror(-r));
        return 0;
}

static int read_cacerts(const Reader *reader, ClientFolder *f, Error **reterr) {
        _cleanup_free_ char *path = format("%s/%s", DH_CLIENT_DIR, f->name);
        _cleanup_strv_ char **names = NULL;
        bool named = false;
        int r;

        r = list_names(reader, path, &names, reterr);
        if (r < 0)
                return r;
        STRV_FOREACH (name, names)
                named = named || is_cacert_name(*name);

        STRV_FOREACH (name, names) {
                ClientFile *file = f->cacerts + f->n_cacerts;

                if (f->n_cacerts == CLIENT_CACERTS_MAX || (named && !is_cacert_name(*name)))
                        continue;
                read_client_file(reader, f->name, *name, PEM_SIZE_MAX, file);
                if (named || (file->text && trust_is_bundle(file->text))) {
                        f->n_cacerts++;
                        continue;
                }
                if (file->text) /* it may be a password */
                        explicit_bzero(file->text, strlen(file->text));
                client_file_done(file);
        }
        return 0;
}

int client_folders_read(const Stage *s, ClientFolders *ret, Error **reterr) {
        _cleanup_(reader_done) Reader reader = { .stage = s };
        _cleanup_strv_ char **names = NULL;
        int r;

        if (s)
                list_members_files(s, &reader.of_member);
        r = list_names(&reader, DH_CLIENT_DIR, &names, reterr);
        if (r < 0)
                return r;
        ret->items = xcalloc(strv_length(names) + 1, sizeof(ClientFolder));

        STRV_FOREACH (name, names) {
                ClientFolder *f;

                if (**name == '.')
                        continue;
                f = ret->items + ret->n++;
                f->name = xstrdup(*name);
                read_client_file(&reader, *name, "endpoints", ENDPOINTS_SIZE_MAX, &f->endpoints);
                read_client_file(&reader, *name, "authority", AUTHORITY_SIZE_MAX, &f->authority);
                r = read_cacerts(&reader, f, reterr);
                if (r < 0)
                        return r;
        }
        return 0;
}

int client_file_write(const ClientFile *f, const char *text, Error **reterr) {
        _cleanup_free_ char *present = NULL;
        int r;

        assert(f->copy);

        /* Another folder may share the file, and have written it. */
        if (read_file(f->copy, PEM_SIZE_MAX, /* follow= */ false, &present, NULL) >= 0 && streq(present, text))
                return 0;
        r = replace_file_durable(f->copy, text, strlen(text));
        if (r < 0)
                return fail(reterr, r, "%s cannot be replaced: %s", f->path, strerror(-r));
        return 0;
}

/* ---- before a job ---- */

/* A cacert that leads to root's or the member's file may need no edit; the job finds that out before the promotion. */
static bool may_need_no_edit(const Stage *host, char *const *of_member, const char *path) {
        _cleanup_free_ char *target = NULL;
        struct stat st;

        if (stage_path(host, path, &target, NULL) >= 0)
                return strv_covers(of_member, target);
        return stat(path, &st) >= 0 && st.st_uid == 0;
}

void client_folders_add_obstacles(Obstacles *list) {
        static const char *const files[] = { "endpoints", "cacert", "cacert.pem" };
        _cleanup_strv_ char **roots = NULL, **names = NULL, **of_member = NULL;
        Stage host = { .copies = (char *) "" };
        unsigned found = 0;

        if (host_roots(&roots, NULL) < 0 || list_names(&(Reader){}, DH_CLIENT_DIR, &names, NULL) < 0)
                return;
        host.roots = roots;
        list_members_files(&host, &of_member);

        STRV_FOREACH (name, names)
                for (size_t i = 0; i < ELEMENTSOF(files) && found < OBSTACLES_MAX && **name != '.'; i++) {
                        _cleanup_free_ char *path = format("%s/%s/%s", DH_CLIENT_DIR, *name, files[i]);
                        _cleanup_free_ char *target = NULL;
                        _cleanup_free_ Error *why = NULL;
                        struct stat st;
                        int r;

                        /* A target in /tmp or /home may be hidden by the sandbox, so only the link has to exist. */
                        if (lstat(path, &st) < 0)
                                continue;
                        r = find_target(&host, of_member, path, &target, &why);
                        if (r >= 0 || r == -ENOENT)
                                continue;
                        if (!why || (is_cacert_name(files[i]) && may_need_no_edit(&host, of_member, path)))
                                continue;
                        obstacle_add(list, "%s", why,
                                     advise_text("A job has to edit this file: replace the link with a copy, or point "
                                                 "it to a file of the link's owner below %s",
                                                 DH_SYSCONFIG_DIR));
                        found++;
                }
}
