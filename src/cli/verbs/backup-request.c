/* SPDX-License-Identifier: LGPL-2.1-or-later */

#include <fcntl.h>
#include <sys/stat.h>

#include "backup-verbs.h"
#include "basic/config.h"
#include "basic/error.h"
#include "basic/fs.h"
#include "basic/string-util.h"
#include "cli/cli.h"
#include "request-paths.h"
#include "cli/waiting.h"
#include "disk/backup/backup-file.h"
#include "disk/backup/backup-store.h"
#include "disk/backup/scratch-file.h"
#include "protocol/job-kind.h"

#define FIRST_CHECK 4096U
#define LAST_CHECK (32U << 20)

/* A job cannot read this command's input, so that is kept in a file until the command ends. */
static ScratchFile spooled;

static bool is_stream(const char *name) {
        struct stat st;

        return streq(name, "-") || (!args.host && stat(name, &st) >= 0 && S_ISFIFO(st.st_mode));
}

static int spool_stream(const char *name, Error **reterr) {
        _cleanup_close_ int fd = streq(name, "-") ? dup(STDIN_FILENO) : open(name, O_RDONLY | O_CLOEXEC);
        _cleanup_(config_freep) Config *config = NULL;
        int r;

        if (fd < 0)
                return -errno;
        if (isatty(fd))
                return fail(reterr, -EINVAL, "standard input is a terminal");

        r = config_load(NULL, &config, NULL, reterr);
        if (r < 0)
                return r;

        r = mkdir_durable(BACKUPS_DIR, 0700);
        if (r < 0)
                return r;

        scratch_file_remove_at_exit(&spooled);
        r = scratch_file_open(BACKUP_HOME(config), &spooled, reterr);
        if (r < 0)
                return r;

        for (uint64_t size = 0, check_at = FIRST_CHECK;;) {
                char block[64 * 1024];
                ssize_t n = read(fd, block, sizeof(block));

                if (n < 0)
                        return -errno;
                if (n == 0 && size == 0)
                        return fail(reterr, -ENODATA, "the input is empty");
                if (n == 0)
                        return 0;
                r = scratch_file_append(&spooled, block, (size_t) n, reterr);
                if (r < 0)
                        return r;

                size += (uint64_t) n;
                if (size < check_at)
                        continue;

                /* Some compressors reveal the first bytes only after a block of several MiB. */
                r = backup_check_start(spooled.fd, "the input", reterr);
                if (r < 0)
                        return r;
                if (r == 0 && size > LAST_CHECK)
                        return fail(reterr, -EBADMSG, "the start of the input cannot be decompressed");
                check_at = r > 0 ? UINT64_MAX : 2 * size;
        }
}

static int request_stream(const char *name) {
        _cleanup_free_ Error *why = NULL;
        int r;

        if (args.host || !args.block) {
                fprintf(stderr, "dhetcd: A backup cannot be read from a pipe with -H or --no-block\n");
                return EXIT_USAGE;
        }
        if (geteuid() != 0) {
                fprintf(stderr, "dhetcd: Only root may read a backup from a pipe\n");
                return EXIT_FAILED;
        }

        Waiting *waiting = waiting_begin("Reading the backup");
        r = spool_stream(name, &why);
        waiting_end(waiting);
        if (r < 0) {
                say_error("The backup cannot be read: %s", CAUSE(why, r));
                return EXIT_FAILED;
        }

        return request_set_path("from-snapshot", spooled.path);
}

int request_backup(const char *name) {
        _cleanup_free_ char *real = NULL;

        if (is_stream(name))
                return request_stream(name);

        if (!job_id_is_valid(name) && (!args.host || *name != '/')) {
                if (args.host) {
                        fprintf(stderr, "dhetcd: With -H, name a job or the absolute path of a file on that host\n");
                        return EXIT_USAGE;
                }
                real = realpath(name, NULL);
                if (!real) {
                        fprintf(stderr, "dhetcd: %s is neither a job's ID nor a file: %s\n", name, strerror(errno));
                        return EXIT_FAILED;
                }
        }

        return request_set_path("from-snapshot", real ?: name);
}

int request_backup_and_job(const char *verb, char **words) {
        if (!words[0] || strv_length(words) > 2) {
                fprintf(stderr, "dhetcd: Usage: dhetcd [plan] %s BACKUP [JOB]\n", verb);
                return EXIT_USAGE;
        }

        if (words[1])
                request_set("job", json_string(words[1]));
        return request_backup(words[0]);
}
