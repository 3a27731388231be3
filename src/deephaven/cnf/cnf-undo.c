/* SPDX-License-Identifier: LGPL-2.1-or-later */

#include "cnf-undo.h"

#include <sys/stat.h>
#include <time.h>

#include "basic/digest.h"
#include "basic/fs.h"
#include "basic/string-util.h"
#include "cluster-cnf.h"

#define BACKUP_TRIES 10U

char *cnf_backup_path(const char *path) {
        time_t now = time(NULL);
        char when[32] = "";
        struct tm tm;

        if (gmtime_r(&now, &tm))
                (void) strftime(when, sizeof(when), "%Y%m%d-%H%M%SZ", &tm);
        for (unsigned i = 0; i < BACKUP_TRIES; i++) {
                char *name = i == 0 ? format("%s.%s.bak", path, when) : format("%s.%s-%u.bak", path, when, i);

                if (path_exists(name) <= 0)
                        return name;
                free(name);
        }
        return NULL;
}

static bool has_digest(const char *path, const char *wanted) {
        char digest[DIGEST_HEX_SIZE];

        return digest_file(path, digest) >= 0 && streq(digest, wanted);
}

/* The name of a copy begins with that of the file. Caller frees. */
static char *find_copy(const char *path, const char *digest) {
        const char *name = strrchr(path, '/') + 1;
        _cleanup_free_ char *folder = xstrndup(path, (size_t) (name - path));
        _cleanup_(closedirp) DIR *d = opendir(folder);
        const struct dirent *e;

        while (d && (e = readdir(d))) {
                _cleanup_free_ char *copy = format("%s%s", folder, e->d_name);

                if (strncmp(e->d_name, name, strlen(name)) == 0 && has_digest(copy, digest))
                        return TAKE_PTR(copy);
        }
        return NULL;
}

/* A line that a person has appended while the jar ran looks like one of the jar's. */
static int keep_copy(const char *path) {
        _cleanup_free_ char *copy = cnf_backup_path(path), *data = NULL;
        struct stat st;
        size_t size;
        int r;

        if (!copy)
                return -EEXIST;
        if (stat(path, &st) < 0)
                return -errno;

        r = read_file(path, CNF_SIZE_MAX, /* follow= */ false, &data, &size);
        if (r < 0)
                return r;

        return write_file_durable(copy, data, size, st.st_mode, st.st_uid, st.st_gid);
}

int cnf_undo_edit(const char *dir, const char *edited, const char *original, Error **reterr) {
        _cleanup_free_ char *link = format("%s/" CNF_FILE, dir), *path = NULL, *copy = NULL, *text = NULL;
        _cleanup_(cluster_cnf_freep) ClusterCnf *cnf = NULL;
        int r;

        path = realpath(link, NULL);
        if (!path)
                return fail(reterr, -errno, "%s: %s", link, strerror(errno));

        copy = find_copy(path, original);
        if (!copy)
                return fail(reterr, -ENOENT, "the copy of %s from before the edit was not found", path);

        r = cluster_cnf_read(copy, &cnf, reterr);
        if (r < 0)
                return r;

        r = cluster_cnf_add(cnf, &(CnfAddition){}, &text, reterr);
        if (r < 0)
                return r;

        r = keep_copy(path);
        if (r < 0)
                return fail(reterr, r, "a copy of %s cannot be written: %s", path, strerror(-r));

        if (!has_digest(path, edited))
                return fail(reterr, -EBUSY, "somebody has changed %s meanwhile", path);

        r = replace_file_durable(path, text, strlen(text));
        if (r < 0)
                return fail(reterr, r, "%s cannot be written: %s", path, strerror(-r));
        return 0;
}
