/* SPDX-License-Identifier: LGPL-2.1-or-later */

/* Defragments a copy of etcd's database, checks it, and renames it into place. At every instant the data directory has
 * a whole database with the same content. */

#include "defrag-copy.h"

#include <fcntl.h>
#include <sys/file.h>
#include <sys/stat.h>
#include <sys/statvfs.h>

#include "basic/error.h"
#include "basic/fs.h"
#include "basic/process.h"
#include "basic/xattr.h"

#define SNAP "member/snap"
#define DATABASE SNAP "/db"
#define COPY DEFRAG_FOLDER "/" DATABASE
#define PROGRAM_SECONDS 86400U /* systemd ends the unit sooner */

static int run_program(const char *const *argv, char **ret_output, Error **reterr) {
        int r;

        r = program_read(argv, PROGRAM_SECONDS, ret_output);
        if (r < 0)
                return fail(reterr, r, "%s cannot be run: %s", argv[0], strerror(-r));
        if (r > 0)
                return fail(reterr, -EREMOTEIO, "\"%s %s\" failed with status %d on the copy of etcd's database",
                            argv[0], argv[1], r);
        return 0;
}

/* "snapshot status" checks the pages of a database, and hashes all of its keys and values. */
static int summarize_copy(const char *program, json_t **ret, Error **reterr) {
        static const char copy[] = COPY;
        _cleanup_free_ char *output = NULL;
        _cleanup_json_ json_t *status = NULL;
        int r;

        r = run_program((const char *const[]){ program, "snapshot", "status", copy, "--write-out=json", NULL }, &output,
                        reterr);
        if (r < 0)
                return r;

        status = json_loads(output, 0, NULL);
        if (!json_is_integer(json_object_get(status, "hash")))
                return fail(reterr, -EBADMSG, "\"%s snapshot status\" printed no hash", program);

        *ret = json_pack("[O O? O?]", json_object_get(status, "hash"), json_object_get(status, "revision"),
                         json_object_get(status, "totalKey"));
        return 0;
}

static int defragment_copy(const char *program, Error **reterr) {
        _cleanup_json_ json_t *before = NULL, *after = NULL;
        _cleanup_free_ char *output = NULL;
        int r;

        r = summarize_copy(program, &before, reterr);
        if (r < 0)
                return r;

        r = run_program((const char *const[]){ program, "defrag", "--data-dir", DEFRAG_FOLDER, NULL }, &output, reterr);
        if (r < 0)
                return r;

        r = summarize_copy(program, &after, reterr);
        if (r < 0)
                return r;
        if (!json_equal(before, after))
                return fail(reterr, -EUCLEAN,
                            "the defragmented copy has different data from the database, and was discarded");
        return 0;
}

static int replace_database(int original, const struct stat *old, Error **reterr) {
        _cleanup_close_ int fd = open(COPY, O_RDONLY | O_NOFOLLOW | O_CLOEXEC);
        struct stat new;
        int r;

        if (fd < 0)
                return fail(reterr, -errno, "the copy of etcd's database cannot be opened: %s", strerror(errno));

        (void) (fchown(fd, (uid_t) -1, old->st_gid) < 0); /* etcd's user need not be in that group */
        (void) (xattrs_copy(original, fd) < 0);
        if (fchmod(fd, old->st_mode & 0777) < 0 || fsync(fd) < 0 || fstat(fd, &new) < 0)
                return fail(reterr, -errno, "the copy of etcd's database cannot be written to the disk: %s",
                            strerror(errno));

        r = rename_durable(COPY, DATABASE);
        if (r < 0)
                return fail(reterr, r, "the copy of etcd's database cannot be put in place: %s", strerror(-r));

        printf("The database file had %jd KiB, and now has %jd KiB.\n", (intmax_t) old->st_size >> 10,
               (intmax_t) new.st_size >> 10);
        return 0;
}

static int make_folder(const struct stat *database, Error **reterr) {
        struct stat st;
        int r;

        r = remove_tree(DEFRAG_FOLDER);
        if (r < 0)
                return fail(reterr, r, "an earlier " DEFRAG_FOLDER " cannot be removed: %s", strerror(-r));

        r = mkdir_durable(DEFRAG_FOLDER "/" SNAP, 0700);
        if (r < 0)
                return fail(reterr, r, "the etcd user cannot write to the data directory: %s", strerror(-r));
        if (stat(DEFRAG_FOLDER, &st) < 0 || st.st_dev != database->st_dev)
                return fail(reterr, -EXDEV, DATABASE " is not on the same file system as the data directory");
        return 0;
}

static bool has_room_for_copy(const struct stat *database) {
        struct statvfs fs;

        return statvfs(".", &fs) < 0 || (uint64_t) fs.f_bavail * fs.f_frsize > 2 * (uint64_t) database->st_size;
}

/* etcdutl reads the old file, and renames a new one over its name. So on a small volume a link does for a copy. It
 * takes the database's lock itself then. */
static int make_copy(int fd, const struct stat *database) {
        if (has_room_for_copy(database))
                return copy_file_durable(fd, (size_t) database->st_size, COPY, 0600);

        if (link(DATABASE, COPY) < 0 || flock(fd, LOCK_UN) < 0)
                return -errno;
        return 0;
}

static int defragment(bool check, const char *program, Error **reterr) {
        _cleanup_close_ int fd = open(DATABASE, O_RDONLY | O_NOFOLLOW | O_NONBLOCK | O_CLOEXEC);
        struct stat st;
        int r;

        if (fd < 0 || fstat(fd, &st) < 0)
                return fail(reterr, -errno, DATABASE " cannot be opened: %s", strerror(errno));
        if (access(SNAP, W_OK) < 0)
                return fail(reterr, -errno, "the etcd user cannot write to " SNAP ": %s", strerror(errno));

        r = make_folder(&st, reterr);
        if (r < 0 || check)
                return r;

        /* etcd holds this lock as long as it runs, also outside of its unit. */
        if (flock(fd, LOCK_EX | LOCK_NB) < 0)
                return fail(reterr, -errno, "another process is using " DATABASE);

        r = make_copy(fd, &st);
        if (r < 0)
                return fail(reterr, r, DATABASE " cannot be copied: %s", strerror(-r));

        r = defragment_copy(program, reterr);
        if (r < 0)
                return r;

        if (flock(fd, LOCK_EX | LOCK_NB) < 0)
                return fail(reterr, -errno, "another process is using " DATABASE);

        return replace_database(fd, &st, reterr);
}

int defrag_copy_main(const char *verb, const char *data_dir, const char *program) {
        _cleanup_free_ Error *why = NULL;
        int r;

        if (chdir(data_dir) < 0) {
                fprintf(stderr, "%s cannot be entered: %m\n", data_dir);
                return EXIT_FAILURE;
        }

        r = defragment(!streq(verb, "run"), program, &why);
        (void) (remove_tree(DEFRAG_FOLDER) < 0); /* else the next call does it, or Undo */
        if (r < 0) {
                fprintf(stderr, "%s: %s\n", data_dir, error_text(why, r));
                return EXIT_FAILURE;
        }
        return EXIT_SUCCESS;
}
