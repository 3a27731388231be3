/* SPDX-License-Identifier: LGPL-2.1-or-later */

/* An exported backup has every secret of the cluster. No bus method hands it out: this command reads the job's files
 * itself, which only root can. */

#include <fcntl.h>
#include <sys/stat.h>

#include "backup-verbs.h"
#include "basic/config.h"
#include "basic/advice.h"
#include "basic/fs.h"
#include "basic/names.h"
#include "cli/cli.h"
#include "cli/follow.h"
#include "cli/waiting.h"
#include "disk/backup/backup-file.h"
#include "disk/backup/backup-store.h"
#include "protocol/job-kind.h"

static bool to_stdout(void) {
        return streq(args.export, "-");
}

/* While the job runs, standard output is standard error: the archive may be written there afterwards. */
static int make_backup(char **ret_job) {
        _cleanup_(sd_bus_flush_close_unrefp) sd_bus *bus = NULL;
        _cleanup_(sd_bus_message_unrefp) sd_bus_message *call = NULL;
        _cleanup_close_ int saved = -EBADF;
        uint64_t since = now_real();
        int k, r;

        k = client_begin("StartJob", &bus, &call);
        if (k != EXIT_DONE)
                return k;
        r = sd_bus_message_append_basic(call, 's', "backup");
        if (r < 0)
                return client_fail(r);
        request_set("reason", json_string(BACKUP_EXPORT));
        r = client_append_request(call, NULL, 0);
        if (r < 0)
                return client_fail(r);
        k = client_call_string(bus, call, ret_job);
        if (k != EXIT_DONE)
                return k;

        if (!to_stdout())
                return follow_job(*ret_job, since, FOLLOW_OWN);

        saved = fcntl(STDOUT_FILENO, F_DUPFD_CLOEXEC, 3);
        if (saved < 0 || dup2(STDERR_FILENO, STDOUT_FILENO) < 0)
                return client_fail(-errno);
        k = follow_job(*ret_job, since, FOLLOW_OWN);
        if (fflush(stdout) == EOF || dup2(saved, STDOUT_FILENO) < 0)
                return client_fail(-errno);
        return k;
}

static int write_to_stdout(const Backup *b, Error **reterr) {
        struct stat st;
        bool is_file = fstat(STDOUT_FILENO, &st) >= 0 && S_ISREG(st.st_mode);
        int r;

        if (is_file)
                (void) fchmod(STDOUT_FILENO, 0600); /* the shell has made it, with its umask */
        r = backup_export(b, STDOUT_FILENO, reterr);
        if (r < 0)
                return r;
        if (is_file && fsync(STDOUT_FILENO) < 0)
                return fail(reterr, -errno, "the archive cannot be synced: %s", strerror(errno));
        return 0;
}

static int fill_and_rename(const Backup *b, int fd, const char *temporary, const char *path, Error **reterr) {
        int r;

        r = backup_export(b, fd, reterr);
        if (r < 0)
                return r;

        r = fsync(fd) < 0 ? -errno : rename_durable(temporary, path);
        if (r < 0)
                return fail(reterr, r, "%s cannot be written: %s", args.export, strerror(-r));
        return 0;
}

/* An earlier export stays whole until the new one is complete. */
static int write_to_file(const Backup *b, Error **reterr) {
        _cleanup_free_ char *path = format("%s%s", strchr(args.export, '/') ? "" : "./", args.export),
                            *temporary = format("%s.dhetcd-XXXXXX", path);
        _cleanup_close_ int fd = -EBADF;
        int r;

        fd = mkostemp(temporary, O_CLOEXEC);
        if (fd < 0)
                return fail(reterr, -errno, "%s cannot be written: %s", args.export, strerror(errno));

        r = fill_and_rename(b, fd, temporary, path, reterr);
        if (r < 0)
                (void) unlink(temporary);
        return r;
}

static int check_and_write(Backup *b, Error **reterr) {
        int r;

        r = backup_check(b, NULL, reterr);
        if (r < 0)
                return r;

        if (to_stdout())
                return write_to_stdout(b, reterr);
        return write_to_file(b, reterr);
}

static int export_job(const char *job, Error **reterr) {
        _cleanup_(config_freep) Config *config = config_load_lenient(NULL);
        _cleanup_(backup_freep) Backup *b = NULL;
        _cleanup_(pool_freep) Pool *pool = NULL;
        StoredBackup stored;
        Waiting *waiting;
        int r;

        r = backup_store_find(BACKUP_STORE(config), job, &pool, &stored);
        if (r < 0)
                return fail(reterr, r, "job %s has no backup on this host", job,
                            advise_text("Export it on a host that has a copy"),
                            advise("To list the backups, run", "dhetcd backup --list"));

        r = backup_open(stored.path, &b, reterr);
        if (r < 0)
                return r;
        if (!b->has_manifest)
                return fail(reterr, -ENODATA, "the backup of job %s has only etcd's data", job,
                            advise_text("Copy %s, or omit the job to export a new backup", stored.path));

        waiting = waiting_begin("Writing the archive");
        r = check_and_write(b, reterr);
        waiting_end(waiting);
        if (r < 0)
                return r;

        if (!b->package)
                fprintf(stderr,
                        "dhetcd: This host had no package %s. The archive can be restored only on hosts that have "
                        "an etcd configuration.\n",
                        DH_PACKAGE);
        if (!args.quiet)
                fprintf(stderr,
                        "The backup of job %s was exported. It contains every password and key of the cluster.\n", job);
        return 0;
}

static int check_export(const char *job) {
        struct stat st;

        if (args.host || !args.block || *args.export == '\0' || (job && !job_id_is_valid(job))) {
                fprintf(stderr, "dhetcd: Usage: dhetcd backup --export=FILE [JOB], without -H and --no-block\n");
                return EXIT_USAGE;
        }
        if (geteuid() != 0) {
                fprintf(stderr, "dhetcd: Only root may export a backup, because it contains every password and key of "
                                "the cluster\n");
                return EXIT_FAILED;
        }
        if (to_stdout() && isatty(STDOUT_FILENO)) {
                fprintf(stderr,
                        "dhetcd: Refusing to write the archive to a terminal; redirect the output, or name a file\n");
                return EXIT_USAGE;
        }
        if (!to_stdout() && lstat(args.export, &st) >= 0 && !S_ISREG(st.st_mode)) {
                fprintf(stderr, "dhetcd: %s is not a regular file; for a pipe or a device use --export=-\n",
                        args.export);
                return EXIT_FAILED;
        }
        return EXIT_DONE;
}

int backup_export_verb(const char *job) {
        _cleanup_free_ char *made = NULL;
        _cleanup_free_ Error *why = NULL;
        int k, r;

        k = check_export(job);
        if (k != EXIT_DONE)
                return k;

        k = job ? EXIT_DONE : make_backup(&made);
        if (k != EXIT_DONE)
                return k;

        r = export_job(job ?: made, &why);
        if (r < 0)
                return print_failure("The backup was not exported: ", why, r);
        return EXIT_DONE;
}
