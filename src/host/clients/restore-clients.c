/* SPDX-License-Identifier: LGPL-2.1-or-later */

/* Restored data has the passwords of its time, and belongs to a new cluster. The client folders follow. */

#include <fcntl.h>
#include <inttypes.h>

#include "basic/error.h"
#include "basic/fs.h"
#include "basic/names.h"
#include "deephaven/package.h"
#include "deephaven/tls/package-tls.h"
#include "host/restore.h"
#include "protocol/proof.h"

#define FILE_SIZE_MAX 4096U
#define FOLDERS_MAX 1024U

typedef struct FolderFile {
        char *copy, *text;
        size_t line; /* the length of its first line */
} FolderFile;

static void folder_file_done(FolderFile *f) {
        if (f->text)
                explicit_bzero(f->text, strlen(f->text));
        free(f->text);
        free(f->copy);
}

/* Returns whether the folder has such a file. A link may only lead to another file among the clients'. */
static bool read_folder_file(const Stage *s, const char *folder, const char *name, FolderFile *ret) {
        _cleanup_free_ char *path = format("%s/%s/%s", DH_CLIENT_DIR, folder, name), *below = NULL;

        if (stage_path_below(s, DH_CLIENT_DIR, path, &below, NULL) < 0 ||
            stage_path_of_account(s, path, &ret->copy, NULL) < 0 ||
            read_file(ret->copy, FILE_SIZE_MAX, /* follow= */ false, &ret->text, NULL) < 0)
                return false;

        ret->line = strcspn(ret->text, "\r\n");
        return true;
}

static bool first_line_is(const char *text, const char *value) {
        return strcspn(text, "\r\n") == strlen(value) && strncmp(text, value, strlen(value)) == 0;
}

static int replace_first_line(const FolderFile *f, const char *value, Error **reterr) {
        _cleanup_free_ char *text = format("%s%s", value, f->text + f->line);
        int r;

        r = streq(text, f->text) ? 0 : replace_file_durable(f->copy, text, strlen(text));
        explicit_bzero(text, strlen(text));
        if (r < 0)
                return fail(reterr, r, "%s cannot be replaced: %s", f->copy, strerror(-r));
        return 0;
}

static int set_password(const Stage *s, const char *folder, ClientLogin login, Error **reterr) {
        _cleanup_(folder_file_done) FolderFile user = {}, password = {};

        if (!login.user || !login.password)
                return 0;
        if (!read_folder_file(s, folder, "user", &user) || !first_line_is(user.text, login.user) ||
            !read_folder_file(s, folder, "password", &password))
                return 0;
        return replace_first_line(&password, login.password, reterr);
}

/* It is not documented which ID the file holds, nor how it is spelled. */
static int set_cluster_id(const Stage *s, const char *folder, const ConfigureRequest *request, Error **reterr) {
        uint64_t from = strtoull(request->etcd_cluster_id.from ?: "0", NULL, 16),
                 to = strtoull(request->etcd_cluster_id.to ?: "0", NULL, 16);
        static const char *const spellings[] = { "%" PRIx64, "%" PRIu64, "%" PRId64 };
        _cleanup_(folder_file_done) FolderFile file = {};

        if (from == 0 || to == 0 || !read_folder_file(s, folder, "cluster_id", &file))
                return 0;

        for (size_t i = 0; i < ELEMENTSOF(spellings); i++) {
                char old[32], new[32];

                (void) snprintf(old, sizeof(old), spellings[i], from);
                (void) snprintf(new, sizeof(new), spellings[i], to);
                if (first_line_is(file.text, old))
                        return replace_first_line(&file, new, reterr);
        }
        return 0;
}

/* Returns whether the entry is the password of one of these folders, and was changed. */
static bool set_packaged_password(PackageEntry *e, const json_t *passwords) {
        _cleanup_free_ char *folder = NULL, *text = NULL;
        const char *password, *name;

        if (!package_entry_is_file(e) || !streq(package_client_file(e), "password"))
                return false;
        folder = xstrndup(e->path, strlen(e->path) - strlen("/password"));

        name = strrchr(folder, '/');
        password = client_login_of(passwords, name ? name + 1 : folder).password;
        if (!password || first_line_is(e->data, password))
                return false;

        text = format("%s%s", password, e->data + strcspn(e->data, "\r\n"));
        package_entry_set_data(e, text, strlen(text));
        explicit_bzero(text, strlen(text));

        return true;
}

/* A package that is missing or broken stays so; the doctor reports it. */
static int set_packaged_passwords(const Stage *s, const json_t *passwords, Error **reterr) {
        _cleanup_(package_archive_freep) PackageArchive *p = NULL;
        _cleanup_free_ char *path = NULL;
        bool changed = false;

        if (stage_path_of_account(s, DH_PACKAGE, &path, NULL) < 0 || package_archive_read_file(path, &p, NULL) < 0)
                return 0;

        for (size_t i = 0; i < p->n; i++)
                changed |= set_packaged_password(p->entries + i, passwords);
        return changed ? package_store(path, p, reterr) : 0;
}

int restore_clients(const ConfigureRequest *request, const Stage *s, Error **reterr) {
        const json_t *passwords = request->passwords;
        _cleanup_strv_ char **folders = NULL;
        _cleanup_free_ char *clients = NULL;
        _cleanup_close_ int fd = -EBADF;
        int r;

        if ((!passwords && !request->etcd_cluster_id.to) || stage_path(s, DH_CLIENT_DIR, &clients, NULL) < 0)
                return 0;

        fd = open(clients, O_RDONLY | O_DIRECTORY | O_CLOEXEC);
        r = fd < 0 ? -errno : list_directory(fd, FOLDERS_MAX, &folders);
        if (r < 0)
                return fail(reterr, r, "%s cannot be listed: %s", DH_CLIENT_DIR, strerror(-r));

        STRV_FOREACH (folder, folders) {
                r = set_password(s, *folder, client_login_of(passwords, *folder), reterr);
                if (r < 0)
                        return r;
                r = set_cluster_id(s, *folder, request, reterr);
                if (r < 0)
                        return r;
        }
        return passwords ? set_packaged_passwords(s, passwords, reterr) : 0;
}
