/* SPDX-License-Identifier: LGPL-2.1-or-later */

#include "plan.h"

#include <fcntl.h>
#include <signal.h>
#include <sys/stat.h>
#include <sys/wait.h>

#include "basic/digest.h"
#include "basic/error.h"
#include "basic/fs.h"
#include "basic/string-util.h"
#include "hooks.h"
#include "promise.h"
#include "store.h"
#include "txn/snapshot.h"
#include "txn/txn.h"
#include "world.h"

#define CHANGES 1U
#define FIRST "first" /* the snapshot that the undo is proved against */

/* The present scenario begins behind the point of no return. */
static bool forward_only;

/* What one process does with the transaction. */
static struct {
        const char *fails;  /* the step whose proof fails, or NULL */
        const char *before; /* the process dies before (after) this step's change, or NULL */
        const char *after;
} orders;

/* ---- what the steps are made of: each tells what it was promised ---- */

static int write_to(const char *path, const char *text, mode_t mode, uid_t uid, gid_t gid) {
        Content c = content(text);
        int r;

        promise_begin(path);
        r = write_file_durable(in(path), c.data, c.size, mode, uid, gid);
        if (r >= 0)
                promise_path(path);
        return r;
}

static int forget(const char *path) {
        int r;

        promise_begin(path);
        r = unlink_durable(in(path));
        if (r >= 0)
                promise_path(path);
        return r;
}

/* Path of the step's snapshot. */
static const char *snapshot_of(const char *step) {
        static char buffers[4][PATH_MAX];
        static unsigned next;
        char *s = buffers[next++ % ELEMENTSOF(buffers)];

        (void) snprintf(s, PATH_MAX, "%s/%s", in("store"), step);
        return s;
}

static int take(const char *step, char ret_digest[static DIGEST_HEX_SIZE], Error **reterr) {
        int r = snapshot_take(snapshot_of(step), world_roots(), NULL, ret_digest, reterr);

        if (r >= 0)
                promise_snapshot(step, ret_digest);
        return r;
}

/* What a call changes of the roots. */
static const char *const changed_roots[] = { "world/etc", "world/later", "world/way", "world/lone" };

static void begin_roots(void) {
        for (size_t i = 0; i < ELEMENTSOF(changed_roots); i++)
                promise_begin(changed_roots[i]);
}

static void promise_roots(void) {
        for (size_t i = 0; i < ELEMENTSOF(changed_roots); i++)
                promise_path(changed_roots[i]);
}

static int restore(const char *snapshot, Error **reterr) {
        int r;

        begin_roots();
        r = snapshot_undo(snapshot, NULL, reterr);
        if (r >= 0)
                promise_roots();
        return r;
}

/* Where the copy of a path is. */
static const char *copied(const char *path) {
        static char buffers[8][PATH_MAX];
        static unsigned next;
        char *s = buffers[next++ % ELEMENTSOF(buffers)];

        (void) snprintf(s, PATH_MAX, "%s%s", in("copies"), in(path));
        return s;
}

/* As a vendor's script writes: nothing of it is synced. */
static int scribble(const char *path, const char *text, mode_t mode, uid_t uid, gid_t gid) {
        _cleanup_close_ int fd = open(copied(path), O_WRONLY | O_CREAT | O_TRUNC | O_CLOEXEC, 0600);
        Content c = content(text);

        if (fd < 0 || fchown(fd, uid, gid) < 0 || fchmod(fd, mode) < 0)
                return -errno;
        return write_all(fd, c.data, c.size);
}

/* Copy, check, replace. */
static int stage(const char *step, int (*work)(void), Error **reterr) {
        const char *snapshot = snapshot_of(step);
        _cleanup_free_ char *made = format("%s" SNAPSHOT_MADE, snapshot);
        char digest[DIGEST_HEX_SIZE];
        int r;

        if (!made)
                return -ENOMEM;
        r = snapshot_describe(made, digest, NULL, NULL);
        promise_begin("copies");
        if (r == -ENOENT) {
                r = remove_tree(in("copies"));
                if (r >= 0)
                        r = snapshot_copy(snapshot, in("copies"), reterr);
                if (r >= 0)
                        r = work();
                if (r >= 0)
                        r = snapshot_take_copy(snapshot, in("copies"), NULL, reterr);
        }
        if (r < 0)
                return r;
        begin_roots();
        r = snapshot_change(snapshot, NULL, reterr);
        if (r < 0)
                return r;
        promise_roots();
        r = remove_tree(in("copies"));
        if (r >= 0)
                promise_path("copies"); /* they have keys in them */
        return r;
}

static int die_or_fail(const char *step, Error **reterr) {
        if (streq(orders.after, step))
                raise(SIGKILL);
        return streq(orders.fails, step) ? fail(reterr, -EREMOTEIO, "%s is told to fail", step) : 0;
}

/* ---- the steps ---- */

static int look(Work *work, Error **reterr) {
        return path_exists(in("world/lone")) == 1 ? 1 : fail(reterr, -ENOENT, "there is no world");
}

static int lock_apply(Work *work, Error **reterr) {
        char digest[DIGEST_HEX_SIZE];
        int r;

        r = write_to("world/lock", "held\n", 0600, (uid_t) -1, (gid_t) -1);
        return r < 0 ? r : take(FIRST, digest, reterr);
}

static int make_config(void) {
        int r = scribble("world/etc/config", CONFIG_EDITED, 0640, 12, 34);

        return r < 0 ? r : scribble("world/etc/fresh", "fresh\n", 0600, 12, 34);
}

static int config_apply(Work *work, Error **reterr) {
        return stage("config", make_config, reterr);
}

static int make_clients(void) {
        int r;

        if (chown(copied("world/etc/clients"), 0, 0) < 0 || unlink(copied("world/etc/clients/b.pem")) < 0 ||
            unlink(copied("world/etc/clients/deep/empty")) < 0 || rmdir(copied("world/etc/clients/deep")) < 0 ||
            mkdir(copied("world/etc/clients/sub"), 0700) < 0)
                return -errno;
        r = scribble("world/etc/clients/a.pem", "@7000", 0600, 12, 34);
        if (r >= 0)
                r = scribble("world/etc/clients/c.pem", "new c\n", 0640, 0, 0);
        return r < 0 ? r : scribble("world/etc/clients/sub/d.pem", "new d\n", 0600, 0, 0);
}

static int clients_apply(Work *work, Error **reterr) {
        return stage("clients", make_clients, reterr);
}

static int make_settings(void) {
        int r;

        if (mkdir(copied("world/etc/keys"), 0750) < 0 || unlink(copied("world/etc/stale")) < 0 ||
            chmod(copied("world/etc/keys"), 0750) < 0)
                return -errno;
        r = scribble("world/etc/keys/root.key", "a key\n", 0640, 0, 0);
        return r < 0 ? r : scribble("world/etc/settings", "new settings\n", 0640, 0, 0);
}

static int script_apply(Work *work, Error **reterr) {
        return stage("script", make_settings, reterr);
}

static int make_links(void) {
        return unlink(copied("world/way")) < 0 || symlink("etc/fresh", copied("world/way")) < 0 ||
                               unlink(copied("world/etc/obsolete")) < 0 ||
                               rename(copied("world/etc/data"), copied("world/etc/data.aside")) < 0
                       ? -errno
                       : 0;
}

static int links_apply(Work *work, Error **reterr) {
        return stage("links", make_links, reterr);
}

static int links_prove(Work *work, Error **reterr) {
        return die_or_fail("links", reterr);
}

static int promote_apply(Work *work, Error **reterr) {
        int r;

        if (streq(orders.before, "promote"))
                raise(SIGKILL);
        r = write_to("world/promoted", "a voter\n", 0600, (uid_t) -1, (gid_t) -1);
        return r < 0 ? r : die_or_fail("promote", reterr);
}

static int promote_happened(Work *work, Error **reterr) {
        return path_exists(in("world/promoted"));
}

static int make_end(void) {
        int r = scribble("world/etc/config", CONFIG_NEW, 0640, 12, 34);

        return r < 0 ? r : scribble("world/later", "made later\n", 0644, 0, 0);
}

static int finish_apply(Work *work, Error **reterr) {
        return stage("finish", make_end, reterr);
}

/* As a host does that is released: what is not needed goes, and nobody waits for it. */
static int release(Work *work, Error **reterr) {
        int r = remove_tree(in("copies"));

        if (r >= 0)
                r = forget("world/lock");
        if (r >= 0)
                (void) (snapshot_remove_unfinished(in("store"), NULL) < 0);
        return r;
}

/* A voter stays one: only an undo that did not look would remove it. */
static int undo_commit(Work *work, Error **reterr) {
        int r = promote_happened(work, reterr);

        return r > 0 ? fail(reterr, -EBUSY, "what has happened is not undone") : forget("world/promoted");
}

/* Newest first, and then the proof. */
static int undo(Work *work, Error **reterr) {
        _cleanup_strv_ char **made = NULL, **differences = NULL;
        int r = snapshot_list(in("store"), /* made= */ true, &made, reterr);

        STRV_FOREACH (name, made)
                if (r >= 0)
                        r = restore(*name, reterr);
        if (r >= 0)
                r = snapshot_compare(snapshot_of(FIRST), &differences, reterr);
        if (r == -ENOENT)
                r = 0;
        if (r > 0)
                return fail(reterr, -EUCLEAN, "not as it was: %s", differences[0]);
        return r < 0 ? r : release(work, reterr);
}

static const Step all[] = {
        { .name = "probe", .title = "Looking", .refuses = true, .check = look },
        { .name = "lock", .title = "Locking", .apply = lock_apply },
        { .name = "config", .title = "Editing", .changes = CHANGES, .apply = config_apply },
        { .name = "clients", .title = "Unpacking", .changes = CHANGES, .apply = clients_apply },
        { .name = "script", .title = "Running", .changes = CHANGES, .apply = script_apply },
        { .name = "links", .title = "Moving", .changes = CHANGES, .apply = links_apply, .prove = links_prove },
        { .name = "promote",
          .title = "Promoting",
          .point_of_no_return = true,
          .apply = promote_apply,
          .happened = promote_happened },
        { .name = "finish", .title = "Finishing", .changes = CHANGES, .apply = finish_apply },
        { .name = "unlock", .title = "Unlocking", .apply = release },
};
static const Step *const steps[] = { all, all + 1, all + 2, all + 3, all + 4, all + 5, all + 6, all + 7, all + 8 };

/* ---- the transaction ---- */

static int ops_snapshot(Work *work, const Step *step, json_t *digests, Error **reterr) {
        char digest[DIGEST_HEX_SIZE];
        int r;

        promise_log("txn"); /* the intent */
        r = take(step->name, digest, reterr);
        if (r < 0)
                return r;
        return json_object_set_new(digests, "here", json_string(digest)) < 0 ? -ENOMEM : 0;
}

static void ops_no_cancel(Work *work) {
        promise_log("txn");
}

static void ops_report(Work *work, const TxnReport *report) {
        promise_log("txn");
        if (report->phase == TXN_PHASE_END)
                promise_end(report->state);
}

static void ops_pause(Work *work, uint64_t usec) {
}

static const TxnOps ops = {
        .snapshot = ops_snapshot,
        .undo_commit = undo_commit,
        .undo = undo,
        .no_cancel = ops_no_cancel,
        .report = ops_report,
        .pause = ops_pause,
};

static int drive(bool recover, uint64_t recover_usec, Error **reterr) {
        _cleanup_(txn_freep) Txn *t = NULL;
        int r;

        r = mkdir_durable(in("txn"), 0700);
        if (r < 0)
                return r;
        promise_folder("txn");
        r = txn_new(in("txn"), steps, ELEMENTSOF(steps), &ops, &(TxnLimits){ .recover_usec = recover_usec }, NULL, &t,
                    reterr);
        if (r < 0)
                return r;
        return recover ? txn_recover(t, reterr) : txn_run(t, reterr);
}

int plan_recover(uint64_t recover_usec, Error **reterr) {
        orders.before = orders.after = orders.fails = NULL;
        return drive(true, recover_usec, reterr);
}

const char *scenario_to_string(Scenario s) {
        static const char *const names[_SCENARIO_MAX] = { "commit", "rollback", "recover-back", "recover-forward" };

        return names[s];
}

Scenario scenario_from_string(const char *name) {
        Scenario s = 0;

        while (s < _SCENARIO_MAX && !streq(scenario_to_string(s), name))
                s++;
        return s;
}

int scenario_prepare(Scenario s) {
        int status, r = world_prepare();
        pid_t pid;

        forward_only = s == SCENARIO_RECOVER_FORWARD;
        if (r < 0 || s < SCENARIO_RECOVER_BACK)
                return r;
        pid = fork();
        if (pid == 0) {
                *(s == SCENARIO_RECOVER_BACK ? &orders.before : &orders.after) = "promote";
                (void) (drive(false, 0, NULL) < 0);
                _exit(1);
        }
        if (pid < 0 || waitpid(pid, &status, 0) < 0)
                return -errno;
        return WIFSIGNALED(status) ? 0 : -ENOTRECOVERABLE;
}

/* A step that fails by itself would hide behind a right end of the scenario in which another one is told to. */
bool scenario_ends_well(Scenario s) {
        static const TxnState ends[_SCENARIO_MAX] = { TXN_SUCCEEDED, TXN_ROLLED_BACK, TXN_ROLLED_BACK, TXN_SUCCEEDED };
        _cleanup_(txn_records_freep) TxnRecords *records = NULL;
        int r = scenario_run(s, 0);

        if (r != (int) ends[s])
                return complain("FAILED: undisturbed, %s ends %s", scenario_to_string(s),
                                r < 0 ? strerror(-r) : txn_state_to_string((TxnState) r));
        if (s == SCENARIO_ROLLBACK && (txn_log_read(in("txn"), &records, NULL, NULL) < 0 ||
                                       !strstr(error_text(txn_reason_of(records), 0), "is told to fail")))
                return complain("FAILED: undisturbed, %s has another reason: %s", scenario_to_string(s),
                                records ? error_text(txn_reason_of(records), 0) : "");
        return true;
}

int scenario_run(Scenario s, uint64_t recover_usec) {
        if (s >= SCENARIO_RECOVER_BACK)
                return plan_recover(recover_usec, NULL);
        orders.fails = s == SCENARIO_ROLLBACK ? "links" : NULL;
        return drive(false, recover_usec, NULL);
}

/* ---- the oracle ---- */

bool plan_must_commit(void) {
        return forward_only || path_exists(in("world/promoted")) == 1;
}

static int fingerprint(char ret[static 2 * DIGEST_HEX_SIZE]) {
        char path[PATH_MAX], *roots[] = { path, NULL };
        int r;

        (void) snprintf(path, sizeof(path), "%s", in("world"));
        r = snapshot_digest_now(roots, ret, NULL);
        (void) memset(ret + DIGEST_HEX_SIZE, 0, DIGEST_HEX_SIZE);
        if (r >= 0)
                r = digest_file(in("txn/log.jsonl"), ret + DIGEST_HEX_SIZE);
        return r == -ENOENT ? 0 : r;
}

static bool only_log_in(const char *folder) {
        _cleanup_(closedirp) DIR *dir = opendir(in(folder));
        struct dirent *entry;

        while (dir && (entry = readdir(dir)))
                if (entry->d_name[0] != '.' && !streq(entry->d_name, "log.jsonl"))
                        return complain("%s/%s is left over", folder, entry->d_name);
        return true;
}

int plan_check(bool must_commit) {
        char before[2 * DIGEST_HEX_SIZE], after[2 * DIGEST_HEX_SIZE];
        _cleanup_(txn_records_freep) TxnRecords *records = NULL;
        _cleanup_free_ Error *why = NULL;
        TxnState state;
        bool torn, is_new;
        int r;

        r = txn_log_read(in("txn"), &records, &torn, &why);
        if (r < 0)
                return complain("%s", error_text(why, r)) ? 0 : r;
        state = txn_state_of(records);
        if (torn || (state != TXN_SUCCEEDED && state != TXN_ROLLED_BACK && state != TXN_REFUSED))
                return complain("the log ends %s, %s: %s", torn ? "torn" : "well", txn_state_to_string(state),
                                error_text(txn_reason_of(records), 0)),
                       -EUCLEAN;
        is_new = state == TXN_SUCCEEDED;
        if (must_commit && !is_new)
                return complain("what is not undone had happened, and the log says %s", txn_state_to_string(state)),
                       -EUCLEAN;
        if (!world_is(is_new) || !store_is_clean(in("store")) || !only_log_in("txn"))
                return complain("and the log says %s", txn_state_to_string(state)), -EUCLEAN;

        r = fingerprint(before);
        if (r >= 0)
                r = plan_recover(0, NULL);
        if (r >= 0 && r != (int) state)
                return complain("recovered again it is %s", txn_state_to_string((TxnState) r)), -EUCLEAN;
        if (r >= 0)
                r = fingerprint(after);
        if (r < 0)
                return complain("cannot be checked: %s", strerror(-r)), r;
        if (memcmp(before, after, sizeof(before)) != 0)
                return complain("recovering again changed something"), -EUCLEAN;
        return is_new ? TXN_SUCCEEDED : TXN_ROLLED_BACK;
}

int plan_recover_and_check(void) {
        _cleanup_free_ Error *why = NULL;
        bool must_commit = plan_must_commit();
        int r;

        if (!world_config_is_whole())
                return -EUCLEAN;
        r = plan_recover(0, &why);
        if (r < 0)
                return complain("cannot be recovered: %s", error_text(why, r)) ? 0 : r;
        return plan_check(must_commit);
}
