/* SPDX-License-Identifier: LGPL-2.1-or-later */

/* Restores a backup into a throwaway etcd, logs in and reads it. The unit has a network of its own, so nobody else can
 * reach that etcd, and it can reach nobody. */

#include "prove.h"

#include <fcntl.h>
#include <inttypes.h>
#include <poll.h>
#include <sys/file.h>
#include <sys/stat.h>
#include <sys/statvfs.h>
#include <sys/wait.h>

#include "basic/advice.h"
#include "basic/fs.h"
#include "basic/process.h"
#include "disk/backup/backup-file.h"
#include "disk/restore-program.h"
#include "etcd/etcd-client.h"
#include "etcd/etcd-log.h"
#include "etcd/etcd-mend.h"
#include "etcd/throwaway-etcd.h"
#include "protocol/method-files.h"
#include "protocol/proof.h"

#define PEER_URL "http://127.0.0.1:2380"
#define CLIENT_URL "https://127.0.0.1:2379"
#define CERTIFICATE "data/fixtures/client/cert.pem" /* etcd creates it for --auto-tls */
#define PROOF_JOURNAL "journalctl -e -u 'dhetcd-proof-*'"
#define MIB ((uint64_t) 1 << 20)
#define ROOM_MARGIN (256 * MIB) /* two WAL files of the throwaway etcd, and two of a member on the same file system */
#define PAUSE_MSEC 50
#define CRASH_TIMEOUT USEC_PER_SEC /* for a crashed etcd to write its stack trace */
#define JOURNAL_LINES 40U
#define LOGIN_TIMEOUT (10 * USEC_PER_SEC)
#define READ_TIMEOUT (600 * USEC_PER_SEC)

typedef struct Proof {
        ProofRequest request;
        int cancel_fd;
        int lock;      /* locks the parent of the scratch folder */
        char *scratch; /* the working directory; NULL until this process owns it */
        Throwaway child;
} Proof;

static void proof_done(Proof *p) {
        throwaway_done(&p->child);
        if (p->scratch)
                (void) (remove_tree(p->scratch) < 0);
        free(p->scratch);
        closep(&p->lock);
        proof_request_done(&p->request);
}

/* systemd ends the unit at its deadline, which cancels every wait here. */
static int fail_stopped(Error **reterr) {
        return fail(reterr, -ECANCELED, "the verification was stopped, or timed out");
}

/* One proof runs at a time. It also removes what a power cut has left of an earlier one. */
static int enter_scratch(Proof *p, uint64_t needed, Error **reterr) {
        const char *parent = p->request.scratch;
        struct statvfs fs;
        int r;

        p->lock = open(parent, O_RDONLY | O_DIRECTORY | O_CLOEXEC);
        if (p->lock < 0)
                return fail(reterr, -errno, "%s cannot be opened: %s", parent, strerror(errno));
        while (flock(p->lock, LOCK_EX | LOCK_NB) < 0 && errno == EWOULDBLOCK)
                if (poll(&(struct pollfd){ .fd = p->cancel_fd, .events = POLLIN }, 1, PAUSE_MSEC) > 0)
                        return fail_stopped(reterr);

        p->scratch = format("%s/.proof", parent);
        r = remove_tree(p->scratch);
        if (r < 0)
                return fail(reterr, r, "%s cannot be removed: %s", p->scratch, strerror(-r));
        if (mkdir(p->scratch, 0700) < 0 || chdir(p->scratch) < 0 || statvfs(".", &fs) < 0)
                return fail(reterr, -errno, "%s cannot be created: %s", p->scratch, strerror(errno));

        if ((uint64_t) fs.f_bavail * fs.f_frsize < needed + ROOM_MARGIN)
                return fail(reterr, -ENOSPC,
                            "%s has %" PRIu64 " MiB free, and the throwaway etcd needs %" PRIu64 " MiB", parent,
                            (uint64_t) fs.f_bavail * fs.f_frsize / MIB, (needed + ROOM_MARGIN) / MIB,
                            advise_text("Free some space, or set Directory= in the section [backup] of dhetcd.conf"));
        return 0;
}

/* ---- the programs ---- */

/* systemd's own environment may have settings for some other etcd. etcd and its tools would either obey them, or refuse
 * to start because an argument has the same meaning. */
static void drop_etcd_variables(void) {
        _cleanup_strv_ char **all = strv_copy(environ);

        STRV_FOREACH (assignment, all) {
                *strchrnul(*assignment, '=') = '\0';
                if (strncmp(*assignment, "ETCD", strlen("ETCD")) == 0 && !streq(*assignment, "ETCD_UNSUPPORTED_ARCH"))
                        (void) unsetenv(*assignment);
        }
}

static int exec_command(const void *userdata, Error **reterr) {
        char *const *command = userdata;

        execvp(command[0], command);
        return fail(reterr, -errno, "%s cannot be started: %s", command[0], strerror(errno));
}

/* Returns -EREMOTEIO only if the program itself reports damage. Such a report may contain keys, so it goes to the
 * journal alone, which fewer people can read than a job's result. */
static int fail_with_output(const Proof *p, const char *program, Error **reterr) {
        _cleanup_strv_ char **lines = throwaway_read_log(&p->child);
        _cleanup_free_ char *failure = NULL;
        struct statvfs fs;
        size_t n = strv_length(lines);

        for (size_t i = n > JOURNAL_LINES ? n - JOURNAL_LINES : 0; i < n; i++)
                fprintf(stderr, "%s\n", lines[i]);

        failure = etcd_log_tool_failure(lines);
        if (failure)
                fprintf(stderr, "%s has failed: %s\n", program, failure);

        if (WIFSIGNALED(p->child.status) && WTERMSIG(p->child.status) == SIGKILL)
                return fail(reterr, -EINTR, "%s was killed, perhaps for lack of memory", program);
        if (statvfs(".", &fs) >= 0 && (uint64_t) fs.f_bavail * fs.f_frsize < 64 * MIB)
                return fail(reterr, -ENOSPC, "the disk of the throwaway etcd is full");
        if (etcd_failure_is_damage(failure))
                return fail(reterr, -EREMOTEIO, "%s cannot read its data", program,
                            advise("For details, run", PROOF_JOURNAL));

        return fail(reterr, -ECHILD, "%s fails on this host: %s", program,
                    failure ? quote(NULL, program, failure) : plain_phrase("it gives no reason"),
                    advise("For details, run", PROOF_JOURNAL));
}

/* A request has failed with `error`. That shows damage only if etcd has crashed, and says so. */
static int explain_failed_request(Proof *p, int error, Error **reterr) {
        int r;

        if (error == -ECANCELED || p->child.pid == 0)
                return error;

        do
                r = throwaway_wait(&p->child, CRASH_TIMEOUT, p->cancel_fd);
        while (r == 0);
        if (r == -ECHILD)
                return fail_with_output(p, "etcd", reterr);
        return error == -EREMOTEIO || error == -EBADMSG ? -EIO : error;
}

/* The checksums are compared while the program runs. */
static int restore_data(Proof *p, Backup *b, Error **reterr) {
        _cleanup_strv_ char **command = NULL;
        _cleanup_free_ char *program = NULL;
        int r;

        r = restore_program_find(NULL, &program, reterr);
        if (r < 0)
                return r;
        command = restore_program_command(&(RestoreCommand){ .program = program,
                                                             .snapshot = p->request.file,
                                                             .name = "proof",
                                                             .peer_url = PEER_URL,
                                                             .cluster = "proof=" PEER_URL,
                                                             .token = "proof" });
        strv_append(&command, "--data-dir=data");
        if (setenv("ETCDCTL_API", "3", 1) < 0)
                return -errno;

        r = throwaway_start(&p->child, exec_command, command, reterr);
        if (r < 0)
                return r;

        r = backup_check(b, p->request.sha256, reterr);
        if (r < 0)
                return r;

        if (throwaway_wait(&p->child, UINT64_MAX, p->cancel_fd) != -ECHILD)
                return fail_stopped(reterr);
        return p->child.status == 0 ? 0 : fail_with_output(p, program, reterr);
}

static int start_etcd(Proof *p, Error **reterr) {
        const char *const command[] = {
                p->request.etcd,
                "--name=proof",
                "--data-dir=data",
                "--listen-peer-urls=" PEER_URL,
                "--listen-client-urls=" CLIENT_URL,
                "--advertise-client-urls=" CLIENT_URL,
                "--auto-tls",
                "--heartbeat-interval=" THROWAWAY_HEARTBEAT_MSEC,
                "--election-timeout=" THROWAWAY_ELECTION_MSEC,
                "--quota-backend-bytes=-1",
                NULL,
        };

        return throwaway_start(&p->child, exec_command, command, reterr);
}

/* ---- logging in and reading ---- */

/* Returns 1 with a client that has logged in, or 0 if etcd refuses the password. Waits for etcd's start. */
static int log_in(Proof *p, const ClientLogin *login, EtcdClient **ret, Error **reterr) {
        for (;;) {
                _cleanup_(etcd_client_freep) EtcdClient *c = NULL;
                int r;

                if (path_exists(CERTIFICATE) > 0) {
                        r = etcd_client_new(&(EtcdOptions){ .user = login->user,
                                                            .password = login->password,
                                                            .ca_file = CERTIFICATE,
                                                            .cancel_fd = p->cancel_fd },
                                            &c, reterr);
                        if (r < 0)
                                return r;

                        r = etcd_login(c, CLIENT_URL, LOGIN_TIMEOUT, reterr);
                        if (r >= 0) {
                                *ret = TAKE_PTR(c);
                                return 1;
                        }
                        if (r == -EACCES || r == -EREMOTEIO)
                                return 0;
                }

                r = throwaway_wait(&p->child, PAUSE_MSEC * USEC_PER_MSEC, p->cancel_fd);
                if (r == -ECHILD)
                        return fail_with_output(p, "etcd", reterr);
                if (r == -ECANCELED)
                        return fail_stopped(reterr);
        }
}

static int read_data(EtcdClient *c, ProofResult *result, Error **reterr) {
        EtcdAlarms alarms;
        int r;

        r = throwaway_read_data(c, CLIENT_URL, /* every_key= */ true, READ_TIMEOUT, &result->revision, &alarms, reterr);
        if (r < 0)
                return r;

        result->alarms = etcd_alarms_to_string(&alarms, &result->pool);
        return etcd_count_keys(c, CLIENT_URL, READ_TIMEOUT, &result->keys, reterr);
}

/* This runs before the logins, because every password works while authentication is off. */
static int examine_auth(Proof *p, ProofResult *result, Error **reterr) {
        _cleanup_(etcd_client_freep) EtcdClient *c = NULL;
        int r;

        r = log_in(p, &(ClientLogin){ .user = "dhetcd-proof", .password = "none" }, &c, reterr);
        if (r <= 0)
                return r;

        result->auth_off = etcd_auth_is_off(c);
        if (!result->auth_off || !p->request.mending || !p->request.mending->enables_auth)
                return 0;

        r = etcd_enable_auth(c, CLIENT_URL, LOGIN_TIMEOUT, reterr);
        if (r < 0)
                return fail_prefix(reterr, -ENOKEY, "authentication is off in the backup, and cannot be switched on");
        return 0;
}

static int mend_data(EtcdClient *c, const Mending *mending, ProofResult *result, Error **reterr) {
        EtcdSnapshot saved;
        int r;

        if (!mending || !mending->path)
                return 0;
        if (!result->alarms && !mending->shrinks && !(result->auth_off && mending->enables_auth))
                return 0;

        r = etcd_make_writable(c, CLIENT_URL, mending->shrinks, READ_TIMEOUT, reterr);
        if (r < 0)
                return r;

        r = etcd_snapshot(c, CLIENT_URL, mending->path, READ_TIMEOUT, /* progress= */ NULL, NULL, &saved, reterr);
        if (r < 0)
                return r;

        result->mended_sha256 = pool_strdup(&result->pool, saved.sha256);
        return 0;
}

static int try_logins(Proof *p, ProofResult *result, Error **reterr) {
        json_t *works = pool_take_json(&result->pool, json_array());

        result->logins = works;
        FOREACH_ITEM (login, &p->request, logins) {
                _cleanup_(etcd_client_freep) EtcdClient *c = NULL;
                int r;

                r = log_in(p, login, &c, reterr);
                if (r < 0)
                        return r;
                json_array_append_new(works, json_boolean(r > 0));
                if (r == 0 || !login->reads || result->revision > 0)
                        continue;

                r = read_data(c, result, reterr);
                if (r < 0)
                        return r;

                r = mend_data(c, p->request.mending, result, reterr);
                if (r < 0)
                        return r;
        }
        return 0;
}

/* ---- all of it ---- */

static int prove(Proof *p, ProofResult *result, Error **reterr) {
        _cleanup_(backup_freep) Backup *b = NULL;
        _cleanup_close_ int fd = -EBADF;
        int r;

        r = process_check_private_network(reterr);
        if (r < 0)
                return r;
        /* The unit opens the file itself: SELinux lets systemd open files in few folders only. */
        fd = open(p->request.file, O_RDONLY | O_CLOEXEC);
        if (fd < 0)
                return fail(reterr, -errno, "%s cannot be opened: %s", p->request.file, strerror(errno));
        r = backup_open_fd(fd, p->request.name, &b, reterr);
        if (r < 0)
                return r;

        r = enter_scratch(p, b->bytes, reterr);
        if (r < 0)
                return r;

        drop_etcd_variables();
        r = restore_data(p, b, reterr);
        if (r < 0)
                return r;
        result->sha256 = pool_strdup(&result->pool, b->sha256);

        r = start_etcd(p, reterr);
        if (r < 0)
                return r;
        r = examine_auth(p, result, reterr);
        if (r < 0)
                return explain_failed_request(p, r, reterr);

        r = try_logins(p, result, reterr);
        if (r < 0)
                return explain_failed_request(p, r, reterr);
        return 0;
}

int prove_run(int cancel_fd, Error **reterr) {
        _cleanup_json_ json_t *input = json_loadf(stdin, 0, NULL), *output = NULL;
        _cleanup_free_ Error *why = NULL;
        _cleanup_(proof_done) Proof p = { .cancel_fd = cancel_fd, .lock = -EBADF, .child = THROWAWAY_NONE };
        _cleanup_(proof_result_done) ProofResult result = {};
        int r;

        r = proof_request_read(input, &p.request, reterr);
        if (r < 0)
                return r;

        result.error = prove(&p, &result, &why);
        if (result.error < 0)
                result.why = error_text(why, result.error);

        output = proof_result_write(&result);
        return method_write_fd(STDOUT_FILENO, output, reterr);
}
