/* SPDX-License-Identifier: LGPL-2.1-or-later */

#include "proof.h"

#include <fcntl.h>
#include <inttypes.h>
#include <sys/stat.h>
#include <systemd/sd-login.h>
#include <time.h>

#include "basic/advice.h"
#include "basic/untrusted-path.h"
#include "disk/backup/backup-import.h"
#include "disk/backup/backup-store.h"
#include "holders.h"
#include "protocol/deadlines.h"
#include "protocol/proof.h"
#include "systemd/transient-unit.h"

#define FOLDERS_MAX 256U
#define LOGINS_MAX (2 * FOLDERS_MAX)
#define SECRET_SIZE_MAX 4096U
#define RESULT_SIZE_MAX (1024U * 1024U)
#define ROOT_FOLDER "root"
#define UNIT_GRACE (30 * USEC_PER_SEC)

const char *backup_time(uint64_t usec, char ret[static 64]) {
        time_t seconds = (time_t) (usec / USEC_PER_SEC);
        struct tm tm;

        if (!localtime_r(&seconds, &tm) || strftime(ret, 64, "%F %T %Z", &tm) == 0)
                return "an unknown time";
        return ret;
}

static int mark_verified(StoredBackup *stored, const Backup *b, Error **reterr) {
        BackupDescription *d = &stored->about;
        int r;

        d->verified = true;
        d->damaged = false;
        d->revision = b->revision;
        d->keys = b->keys;
        d->bytes = b->bytes;
        d->sha256 = b->sha256;
        d->ready = !b->auth_off && !b->has_alarm && json_equal(b->passwords, b->manifest.clients);

        r = backup_store_describe(stored->path, d, reterr);
        if (r < 0)
                return r;
        return backup_store_mark_damaged(stored->path, false, reterr);
}

/* Records the result for this host's copy. `b` is NULL if that could not be opened. A probe records nothing. */
static void mark_backup(Work *w, const char *name, const Backup *b, int result) {
        _cleanup_(pool_freep) Pool *pool = NULL;
        _cleanup_free_ Error *why = NULL;
        StoredBackup stored;
        int r;

        if (!w->transaction || (result < 0 && result != -EBADMSG && result != -EREMOTEIO))
                return;
        if (backup_store_find(BACKUP_STORE(w->config), name, &pool, &stored) < 0 || (b && !streq(b->file, stored.path)))
                return;

        /* The same bytes have passed before, so the fault is that of this host's etcd. */
        if (result == -EREMOTEIO && stored.about.verified && b && streq(b->sha256, stored.about.sha256))
                return;

        if (result >= 0)
                r = mark_verified(&stored, b, &why);
        else if (!b || stored.was_verified)
                r = backup_store_mark_damaged(stored.path, true, &why);
        else {
                /* The data may have been saved like this, so matching checksums must not clear the state. */
                stored.about.damaged = true;
                r = backup_store_describe(stored.path, &stored.about, &why);
        }
        if (r < 0)
                work_event(w, EVENT_RECORD_FAILED, LOG_WARNING, NULL,
                           "The result of the verification was not recorded: %s", CAUSE(why, r));
}

static int open_own_copy(const StoredBackup *stored, bool check, Backup **ret, Error **reterr) {
        _cleanup_(backup_freep) Backup *b = NULL;
        int r;

        r = backup_open(stored->path, &b, reterr);
        if (r < 0)
                return r;

        if (check) {
                r = backup_check(b, stored->about.sha256, reterr);
                if (r < 0)
                        return r;
        }
        b->file = b->path;
        *ret = TAKE_PTR(b);
        return 0;
}

/* `damage` is what is wrong with this host's copy, or NULL if it has none. */
static int open_other_copy(Work *w, const char *job, const Error *damage, Backup **ret, Error **reterr) {
        _cleanup_(holders_done) Holders holders = {};
        _cleanup_free_ Error *causes = error_copy(damage);
        int r, error = damage ? -EBADMSG : 0;

        r = holders_gather(w, &holders, reterr);
        if (r < 0)
                return r;

        for (Holder *h = holders.items + 1; h < holders.items + holders.n_items; h++) {
                const StoredBackup *stored = stored_backups_find(&h->backups, job);

                if (stored)
                        h->result = holder_fetch(w, h, stored, ret, &h->error);
                if (h->result == -ECANCELED)
                        return h->result;
                if (h->result < 0)
                        error = fail_also(&causes, error, h->result, h->error);
                else if (stored) {
                        if (damage)
                                work_event(w, EVENT_BACKUP_INCOMPLETE, LOG_WARNING, NULL, "The copy on %s is used: %s",
                                           h->address, damage);
                        return 0;
                }
        }

        if (causes)
                return fail(reterr, -ENOENT, "job %s has no backup that can be used: %s", job, causes,
                            advise("To list the backups, run", "dhetcd backup --list"));
        return fail(reterr, -ENOENT, "job %s has no backup on this host or on a member's", job,
                    advise("To list the backups, run", "dhetcd backup --list"));
}

int proof_open_backup(Work *w, const char *name, Backup **ret, Error **reterr) {
        _cleanup_(pool_freep) Pool *pool = NULL;
        _cleanup_free_ Error *why = NULL;
        StoredBackup stored;
        bool any_copy;
        int r;

        if (*name == '/')
                return backup_import(name, BACKUP_HOME(w->config), ret, reterr);

        r = backup_store_find(BACKUP_STORE(w->config), name, &pool, &stored);
        if (r == -ENOENT)
                return open_other_copy(w, name, NULL, ret, reterr);
        if (r < 0)
                return r;

        /* A restore takes any good copy, while a verification is about this host's. */
        any_copy = w->request->kind->leaves_out && streq(stored.about.reason, BACKUP_NIGHTLY);
        r = open_own_copy(&stored, /* check= */ any_copy, ret, &why);
        if (r >= 0)
                return 0;

        mark_backup(w, name, NULL, r);
        if (any_copy)
                return open_other_copy(w, name, CAUSE(why, r), ret, reterr);
        return fail_with(reterr, r, why);
}

/* ---- the logins ---- */

static json_t *read_line(const char *folder, const char *name) {
        _cleanup_free_ char *path = format("%s/%s/%s", DH_CLIENT_DIR, folder, name), *text = NULL;
        json_t *line;
        size_t size;

        if (untrusted_path_read(path, SECRET_SIZE_MAX, &text, &size, NULL) < 0)
                return NULL;

        line = json_stringn(text, strcspn(text, "\r\n"));
        explicit_bzero(text, size);
        return line;
}

static json_t *read_login(const char *folder) {
        _cleanup_json_ json_t *user = read_line(folder, "user"), *password = read_line(folder, "password");

        if (!user || !password)
                return NULL;
        return record_write(client_login_type(),
                            &(ClientLogin){ json_string_value(user), json_string_value(password) });
}

json_t *client_logins_read(void) {
        _cleanup_(closedirp) DIR *d = opendir(DH_CLIENT_DIR);
        json_t *logins = json_object();
        const struct dirent *e;

        /* A folder without both files, or whose name or content is no text, is left out. */
        while (d && json_object_size(logins) < FOLDERS_MAX && (e = readdir(d)))
                if (e->d_name[0] != '.')
                        (void) json_object_set_new(logins, e->d_name, read_login(e->d_name));
        return logins;
}

/* Returns the place of a login in the request, or the number of its logins. */
static size_t find_login(const ProofRequest *request, ClientLogin login) {
        FOREACH_ITEM (listed, request, logins)
                if (streq(listed->user, login.user) && streq(listed->password, login.password))
                        return (size_t) (listed - request->logins);
        return request->n_logins;
}

/* Each distinct user and password is tried once. */
static void list_logins(ProofRequest *request, const json_t *folders) {
        const char *folder;
        json_t *value;

        json_object_foreach ((json_t *) folders, folder, value) {
                ClientLogin login = client_login_of(folders, folder);
                size_t i = find_login(request, login);

                if (!login.user || i >= LOGINS_MAX)
                        continue;
                if (i == request->n_logins)
                        request->logins[request->n_logins++] = login;
                if (streq(folder, ROOT_FOLDER))
                        request->logins[i].reads = true;
        }
}

static void sort_logins(Backup *b, json_t *present, const ProofRequest *request, const json_t *works) {
        const char *folder;
        json_t *login;

        b->passwords = json_object();

        json_object_foreach ((json_t *) b->manifest.clients, folder, login)
                if (json_is_true(
                            json_array_get(works, find_login(request, client_login_of(b->manifest.clients, folder)))))
                        json_object_set(b->passwords, folder, login);

        json_object_foreach (present, folder, login) {
                if (json_is_true(json_array_get(works, find_login(request, client_login_of(present, folder)))))
                        continue;
                if (streq(client_login_of(b->passwords, folder).user, client_login_of(present, folder).user))
                        b->changes_passwords = true;
                else
                        strv_append(&b->locked_out, folder);
        }
}

/* ---- the unit ---- */

/* The unit of dh-etcd may start a wrapper, which would bring the member's own configuration. */
static const char *find_etcd(const HostFacts *own) {
        const char *program = host_facts_etcd(own), *name = program ? strrchr(program, '/') : NULL;

        return streq(name, "/etcd") ? program : "etcd";
}

/* The unit ends with the worker's, so a job that is canceled does not wait for it. */
static int run_proof_unit(Work *w, const ProofRequest *request, char **ret, Error **reterr) {
        static const char program[] = DHETCD_LIBEXEC_DIR "/dhetcd-worker";
        _cleanup_free_ char *unit = format("dhetcd-proof-%s-%d.service", w->job ?: "plan", (int) getpid());
        _cleanup_(bus_close_with_eventp) sd_bus *bus = NULL;
        _cleanup_json_ json_t *json = proof_request_write(request);
        _cleanup_free_ char *own_unit = NULL, *input = json_dumps(json, JSON_COMPACT);
        int r;

        r = bus_open_with_event(&bus, reterr);
        if (r < 0)
                return r;

        (void) sd_pid_get_unit(0, &own_unit);

        const TransientUnit u = {
                .name = unit,
                .description = "Verifying a backup in a throwaway etcd",
                .argv = (const char *const[]){ program, "prove", NULL },
                .start_timeout = w->config->sync_timeout_usec,
                .binds_to = own_unit,
                .writable = (char *[]){ w->dir, (char *) request->scratch, NULL },
        };
        return transient_unit_capture(bus, u, input, u.start_timeout + UNIT_GRACE, RESULT_SIZE_MAX, ret, reterr);
}

static int ask_for_proof(Work *w, const Backup *b, const ProofRequest *request, ProofResult *ret, Error **reterr) {
        _cleanup_free_ char *output = NULL;
        _cleanup_json_ json_t *json = NULL;
        _cleanup_free_ Error *why = NULL;
        int r, ran;

        ran = run_proof_unit(w, request, &output, &why);
        json = json_loads(output ?: "", 0, NULL);
        r = proof_result_read(json, ret, NULL);

        if (work_sleep(w, 0) == -ECANCELED)
                return -ECANCELED;
        if (r < 0)
                return fail(reterr, -EIO, "the backup could not be verified: %s", CAUSE(why, ran < 0 ? ran : r));

        r = ret->error;
        if (r == -EREMOTEIO)
                return fail(reterr, r, "%s is damaged: %s", b->path, ret->why ?: "?");
        if (r == -EBADMSG || r == -ENOKEY) /* these are findings about the backup */
                return fail(reterr, r, "%s", ret->why ?: strerror(-r));
        if (r < 0)
                return fail(reterr, r, "the backup could not be verified: %s", ret->why ?: strerror(-r));
        return 0;
}

static int use_mended_data(Backup *b, const char *path, const char *sha256, Error **reterr) {
        _cleanup_close_ int fd = open(path, O_RDONLY | O_CLOEXEC);
        struct stat st;

        if (fd < 0 || fstat(fd, &st) < 0 || dup3(fd, b->fd, O_CLOEXEC) < 0)
                return fail(reterr, -errno, "%s cannot be opened: %s", path, strerror(errno));

        b->offset = 0;
        b->bytes = (uint64_t) st.st_size;
        b->file = NULL; /* the caller removes the path */
        (void) snprintf(b->sha256, sizeof(b->sha256), "%s", sha256);
        return 0;
}

/* Returns whether a proof would only repeat the recorded one: the bytes are the same, and so are all logins. The backup
 * then has what that proof found. The members' trials show whether today's etcd runs on it. */
static bool recall_proof(const Work *w, Backup *b, const char *name, json_t *present) {
        _cleanup_(pool_freep) Pool *pool = NULL;
        StoredBackup stored;
        const char *folder;
        json_t *login;

        if (backup_store_find(BACKUP_STORE(w->config), name, &pool, &stored) < 0 || !streq(b->file, stored.path))
                return false;
        if (!stored.about.verified || !stored.about.ready || !stored.about.sha256)
                return false;
        if (!client_login_of(b->manifest.clients, ROOT_FOLDER).user)
                return false;

        json_object_foreach (present, folder, login)
                if (!json_equal(login, json_object_get(b->manifest.clients, folder)))
                        return false;

        if (!streq(b->sha256, stored.about.sha256) && backup_check(b, stored.about.sha256, NULL) < 0)
                return false;

        b->revision = stored.about.revision;
        b->keys = stored.about.keys;
        b->passwords = json_incref((json_t *) b->manifest.clients);
        b->proved_earlier = true;
        return true;
}

int proof_run(Work *w, Backup *b, const char *name, const HostFacts *own, const Mending *mending, Error **reterr) {
        _cleanup_json_ json_t *present = client_logins_read();
        _cleanup_(proof_result_done) ProofResult result = {};
        ClientLogin logins[LOGINS_MAX];
        ProofRequest request = {
                .name = b->path,
                .sha256 = b->manifest.sha256,
                .etcd = find_etcd(own),
                .scratch = w->config->backup_directory ?: DHETCD_STATE_DIR,
                .logins = logins,
                .mending = mending,
        };
        int r;

        if (mending && !mending->shrinks && recall_proof(w, b, name, present))
                return 0;

        list_logins(&request, b->manifest.clients);
        list_logins(&request, present);

        r = backup_make_private(b, BACKUP_HOME(w->config), reterr);
        if (r < 0)
                return r;

        request.file = b->file;
        work_progress(w, "restoring %s into a throwaway etcd", b->path);
        r = ask_for_proof(w, b, &request, &result, reterr);
        if (r < 0) {
                mark_backup(w, name, b, r);
                return r;
        }

        if (result.revision == 0)
                return fail(reterr, -EACCES,
                            "the data of %s does not accept the root client's password, and the backup contains none "
                            "that it accepts",
                            b->path,
                            advise("Use an archive made by this command, which contains the passwords of its time",
                                   "dhetcd backup --export=FILE"),
                            advise_text("Otherwise, first write those passwords into the files %s/*/password",
                                        DH_CLIENT_DIR));

        b->revision = result.revision;
        (void) snprintf(b->sha256, sizeof(b->sha256), "%s", result.sha256 ?: "");
        b->keys = result.keys;
        b->auth_off = result.auth_off;
        b->has_alarm = result.alarms;
        sort_logins(b, present, &request, result.logins);

        mark_backup(w, name, b, 0);
        if (result.alarms && !mending)
                work_event(w, EVENT_BACKUP_INCOMPLETE, LOG_WARNING, NULL,
                           "The backup has an alarm (%s), which a restore clears", result.alarms);
        if (result.auth_off && !mending)
                work_event(w, EVENT_BACKUP_INCOMPLETE, LOG_WARNING, NULL, "Authentication is off in the backup");

        if (!mending || !result.mended_sha256)
                return 0;
        return use_mended_data(b, mending->path, result.mended_sha256, reterr);
}

char *backup_compare_keys(Work *w, const Backup *b, const View *v) {
        FOREACH_VIEW_MEMBER (m, v) {
                int64_t present;

                if (!member_works(m) || m->learner ||
                    etcd_count_keys(w->etcd, m->endpoint, PROBE_TIMEOUT, &present, NULL) < 0)
                        continue;
                return format("The backup has %" PRId64 " keys, and the cluster now has %" PRId64 ".%s", b->keys,
                              present,
                              present > 0 && b->keys <= present / 2 ? " Half of the present keys or more would be lost."
                                                                    : "");
        }
        return format("The backup has %" PRId64 " keys; the present ones cannot be counted.", b->keys);
}
