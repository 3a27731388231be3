/* SPDX-License-Identifier: LGPL-2.1-or-later */

#include "set-aside.h"

#include <fcntl.h>
#include <sys/stat.h>

#include "basic/error.h"
#include "basic/fs.h"
#include "basic/names.h"
#include "basic/string-util.h"
#include "basic/untrusted-path.h"
#include "data-directory.h"
#include "data-owner.h"
#include "data-path.h"
#include "deephaven/yaml/config-yaml.h"
#include "lock-file.h"
#include "protocol/displaced.h"
#include "protocol/job-kind.h"

#define FOLDERS_MAX 256U
#define ENTRIES_MAX 4096U
#define MARK ".dhetcd-"

typedef struct Search {
        HostFacts *facts;
        char *const *in_use; /* paths without links */
        const char *open_job;
        dev_t data_device; /* 0: unknown */
} Search;

static bool find_job(const char *directory, const char *name, char ret[static JOB_ID_DIGITS + 1]) {
        const char *mark = strstr(name, MARK), *next;

        if (streq(directory, DISPLACED_DIR)) {
                (void) snprintf(ret, JOB_ID_DIGITS + 1, "%.*s", (int) JOB_ID_DIGITS, name);
                return job_id_is_valid(name);
        }
        if (!mark)
                return false;
        while ((next = strstr(mark + 1, MARK)))
                mark = next;

        (void) snprintf(ret, JOB_ID_DIGITS + 1, "%.*s", (int) JOB_ID_DIGITS, mark + strlen(MARK));
        return job_id_is_valid(ret) && mark[strlen(MARK) + JOB_ID_DIGITS] == '.';
}

static bool is_in_use(const Search *s, const char *path) {
        STRV_FOREACH (used, s->in_use)
                if (path_is_below(*used, path))
                        return true;
        return data_directory_runs(path);
}

static int add_size(int fd, const char *path, const struct stat *st, void *userdata) {
        *(uint64_t *) userdata += (uint64_t) st->st_blocks * 512;
        return 0;
}

static void search_directory(const Search *s, const char *directory) {
        _cleanup_close_ int fd = untrusted_path_open(directory);
        _cleanup_strv_ char **names = NULL;
        HostFacts *facts = s->facts;

        if (fd < 0 || list_directory(fd, ENTRIES_MAX, &names) < 0)
                return;

        STRV_FOREACH (name, names) {
                _cleanup_free_ char *path = format("%s/%s", directory, *name);
                char job[JOB_ID_DIGITS + 1];
                struct stat st;

                if (facts->n_set_aside == FOLDERS_MAX)
                        break;
                if (!find_job(directory, *name, job) || streq(job, s->open_job) ||
                    fstatat(fd, *name, &st, AT_SYMLINK_NOFOLLOW) < 0 || !S_ISDIR(st.st_mode) || is_in_use(s, path))
                        continue;

                text_make_printable(path);
                AsideFacts folder = {
                        .path = pool_strdup(&facts->pool, path),
                        .job = pool_strdup(&facts->pool, job),
                        .usec = (uint64_t) st.st_ctime * USEC_PER_SEC,
                        .elsewhere = s->data_device != 0 && st.st_dev != s->data_device,
                };

                (void) (data_owner_each(path, add_size, &folder.bytes, NULL) < 0);
                facts->set_aside[facts->n_set_aside++] = folder;
        }
}

/* Somebody may have gone back to old data by naming its folder in config.yaml, or by a link. */
static void list_used(char ***ret) {
        _cleanup_(config_yaml_freep) ConfigYaml *config = NULL;
        _cleanup_free_ char *member = NULL;

        if (config_yaml_read(DH_ETCD_CONFIG, &config, NULL) < 0)
                return;

        member = format("%s/member", config->data_dir ?: "");
        const char *const paths[] = { config->data_dir, member, config->wal_dir };
        for (size_t i = 0; i < ELEMENTSOF(paths); i++) {
                _cleanup_free_ char *real = paths[i] ? realpath(paths[i], NULL) : NULL;

                if (real)
                        strv_append(ret, real);
        }
}

static int by_age(const void *a, const void *b) {
        const AsideFacts *x = a, *y = b;

        return (x->usec > y->usec) - (x->usec < y->usec);
}

int set_aside_find(HostFacts *facts, bool with_displaced) {
        _cleanup_(host_lock_done) HostLock lock = {};
        _cleanup_strv_ char **in_use = NULL;
        DataPlace vendors = {}, own = {};
        struct stat data = {};
        int r;

        facts->set_aside = pool_calloc(&facts->pool, FOLDERS_MAX, sizeof(AsideFacts));

        r = host_lock_read(&lock, NULL);
        if (r < 0)
                return r;

        list_used(&in_use);

        (void) (data_place_find(DH_ETCD_DATA_PARENT, &vendors, NULL) < 0);
        (void) (data_place_find_own(&own, NULL) < 0);
        if (stat(own.path, &data) < 0 && stat(own.parent, &data) < 0)
                (void) stat(vendors.path, &data);

        const char *const directories[] = { vendors.path, own.parent, own.path, with_displaced ? DISPLACED_DIR : "" };
        for (size_t i = 0; i < ELEMENTSOF(directories); i++) {
                if (!*directories[i] || (i > 0 && streq(directories[i], vendors.path)))
                        continue;

                search_directory(&(Search){ facts, in_use, lock.job, data.st_dev }, directories[i]);
        }

        qsort(facts->set_aside, facts->n_set_aside, sizeof(AsideFacts), by_age);
        return 0;
}

int set_aside_remove(const AsideFacts *folder, Error **reterr) {
        _cleanup_free_ char *parent = xstrndup(folder->path, (size_t) (strrchr(folder->path, '/') - folder->path));
        _cleanup_close_ int fd = -EBADF;
        char at[PATH_MAX];
        int r;

        fd = untrusted_path_open(parent);
        if (fd < 0)
                return fail(reterr, fd, "%s cannot be opened: %s", parent, strerror(-fd));

        r = remove_tree(file_at(fd, folder->path, at));
        if (r < 0)
                return fail(reterr, r, "%s cannot be removed: %s", folder->path, strerror(-r));
        return 0;
}
