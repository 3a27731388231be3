/* SPDX-License-Identifier: LGPL-2.1-or-later */

#include "client-keep.h"

#include <limits.h>

#include "basic/error.h"
#include "basic/fs.h"

void kept_clients_done(KeptClients *kept) {
        for (size_t i = 0; i < kept->n; i++) {
                free(kept->files[i].at);
                free(kept->files[i].link);
                free(kept->files[i].text);
        }
        free(kept->files);
}

static int keep_path(KeptClients *kept, const char *at, const char *text) {
        KeptFile *f;
        char target[PATH_MAX];
        ssize_t n;

        kept->files = xreallocarray(kept->files, kept->n + 1, sizeof(KeptFile));
        f = kept->files + kept->n++;
        *f = (KeptFile){ .at = xstrdup(at) };
        if (lstat(at, &f->st) < 0)
                return -errno;
        if (!S_ISLNK(f->st.st_mode)) {
                f->text = xstrdup(text);
                return 0;
        }

        n = readlink(at, target, sizeof(target));
        if (n < 0)
                return -errno;
        f->link = xstrndup(target, (size_t) n);
        return 0;
}

/* Returns the copy of the directory that a path of the host is in. */
static int copy_of_parent(const Stage *s, const char *path, char **ret) {
        _cleanup_free_ char *parent = xstrndup(path, (size_t) (strrchr(path, '/') - path));

        return stage_path(s, parent, ret, NULL);
}

/* Keeps the file's entry in its folder, and if that is a link its target too. */
static int keep_file(const Stage *s, const ClientFile *f, KeptClients *kept, Error **reterr) {
        _cleanup_free_ char *folder = NULL, *entry = NULL;
        int r;

        if (!f->text || copy_of_parent(s, f->path, &folder) < 0)
                return 0;
        entry = format("%s%s", folder, strrchr(f->path, '/'));

        r = keep_path(kept, entry, f->text);
        if (r >= 0 && f->copy && !streq(f->copy, entry))
                r = keep_path(kept, f->copy, f->text);
        if (r < 0)
                return fail(reterr, r, "%s cannot be examined: %s", f->path, strerror(-r));
        return 0;
}

int clients_keep(const Stage *s, const Membership *m, KeptClients *ret, Error **reterr) {
        _cleanup_(client_folders_done) ClientFolders folders = {};
        int r;

        r = client_folders_read(s, &folders, reterr);
        if (r < 0)
                return r;

        for (const ClientFolder *f = folders.items; f < folders.items + folders.n; f++) {
                if (!membership_is_listed(m, f->endpoints.text ?: "")) /* it is of another cluster, or of no use */
                        continue;
                r = keep_file(s, &f->endpoints, ret, reterr);
                if (r < 0)
                        return r;
                for (size_t i = 0; i < f->n_cacerts; i++) {
                        r = keep_file(s, f->cacerts + i, ret, reterr);
                        if (r < 0)
                                return r;
                }
        }
        return 0;
}

static int put_back(const KeptFile *f) {
        _cleanup_free_ char *present = NULL;
        struct stat st;

        /* The link need not be durable: it is in the copies, of which a snapshot is taken next. */
        if (f->link) {
                if ((unlink(f->at) < 0 && errno != ENOENT) || symlink(f->link, f->at) < 0 ||
                    lchown(f->at, f->st.st_uid, f->st.st_gid) < 0)
                        return -errno;
                return 0;
        }

        if (lstat(f->at, &st) < 0 || st.st_mode != f->st.st_mode || st.st_uid != f->st.st_uid ||
            st.st_gid != f->st.st_gid)
                return write_file_durable(f->at, f->text, strlen(f->text), f->st.st_mode & 0777, f->st.st_uid,
                                          f->st.st_gid);
        if (read_file(f->at, PEM_SIZE_MAX, /* follow= */ false, &present, NULL) >= 0 && streq(present, f->text))
                return 0;
        return replace_file_durable(f->at, f->text, strlen(f->text));
}

int clients_put_back(const Stage *s, const KeptClients *kept, Error **reterr) {
        for (const KeptFile *f = kept->files; f < kept->files + kept->n; f++) {
                _cleanup_free_ char *folder = xstrndup(f->at, (size_t) (strrchr(f->at, '/') - f->at)), *real = NULL;
                int r;

                /* The packager may have removed a folder, or put a link in its place. */
                if (copy_of_parent(s, f->at + strlen(s->copies), &real) < 0 || !streq(real, folder))
                        continue;
                r = put_back(f);
                if (r < 0)
                        return fail(reterr, r, "%s cannot be restored: %s", f->at, strerror(-r));
        }
        return 0;
}
