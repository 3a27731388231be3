/* SPDX-License-Identifier: LGPL-2.1-or-later */

/* Restore: this host's part of a restore, or of a rescue from a backup. protocol/host-requests.h has the
 * actions. */

#include <sys/stat.h>

#include "basic/advice.h"
#include "basic/config.h"
#include "basic/names.h"
#include "deephaven/yaml/config-yaml.h"
#include "disk/backup/backup-file.h"
#include "disk/backup/backup-store.h"
#include "disk/backup/data-swap.h"
#include "disk/data-directory.h"
#include "disk/data-path.h"
#include "disk/history/history.h"
#include "disk/lock-file.h"
#include "disk/restore-program.h"
#include "host/etcd-account.h"
#include "host/member.h"
#include "host/restore.h"
#include "protocol/method-files.h"
#include "systemd/unit-state.h"

typedef struct SwapNote {
        const char *path; /* the data directory */
        bool keep_used;
} SwapNote;
DECLARE_RECORD_PART(SwapNote, swap_note);

DEFINE_RECORD(SwapNote, swap_note,
        FIELD(path, .required = true),
        FIELD(keep_used));

static const NoteKind note_kind = { "swap", swap_note_type };

/* ---- staging ---- */

static int make_command(const Call *c, const Backup *b, char ***ret, Error **reterr) {
        _cleanup_(config_yaml_freep) ConfigYaml *config = NULL;
        _cleanup_free_ char *program = NULL;
        int r;

        r = config_yaml_read(DH_ETCD_CONFIG, &config, reterr);
        if (r < 0)
                return r;
        if (!config->name || !config->initial_advertise_peer_urls)
                return fail(reterr, -ENOKEY, "%s lacks name or initial-advertise-peer-urls", DH_ETCD_CONFIG);
        if (!c->request.restore.cluster || !c->request.restore.token)
                return fail(reterr, -EINVAL, "a restore needs a cluster and a token");

        r = restore_program_find(NULL, &program, reterr);
        if (r < 0)
                return r;
        *ret = restore_program_command(&(RestoreCommand){ .program = program,
                                                          .snapshot = b->path,
                                                          .name = config->name,
                                                          .peer_url = config->initial_advertise_peer_urls,
                                                          .cluster = c->request.restore.cluster,
                                                          .token = c->request.restore.token,
                                                          .bump = c->request.restore.bump });
        return 0;
}

static int open_copy(const char *id, Backup **ret, Error **reterr) {
        _cleanup_(config_freep) Config *config = NULL;
        _cleanup_(pool_freep) Pool *pool = NULL;
        StoredBackup copy;
        int r;

        r = config_load(NULL, &config, NULL, reterr);
        if (r < 0)
                return r;

        r = backup_store_find(BACKUP_STORE(config), id, &pool, &copy);
        if (r < 0)
                return fail(reterr, r, "backup %s was not found", SHORT(id));

        return backup_open(copy.path, ret, reterr);
}

typedef struct Source {
        const RestoreRequest *request;
        Backup *backup;
} Source;

static int check_source(void *userdata, Error **reterr) {
        const Source *s = userdata;
        struct stat st;
        int r;

        /* Instead of sending the backup to its own host, the worker links the file that it has just checked. */
        if (!s->request->copy && fstat(s->backup->fd, &st) >= 0 && st.st_nlink > 1)
                return 0;

        r = backup_check(s->backup, s->request->sha256 ?: "", reterr);
        if (r < 0)
                return fail_prefix(reterr, r, "the %s differs from the backup that was verified",
                                   s->request->copy ? "copy" : "received file");
        return 0;
}

static int stage_data(const Call *c, Error **reterr) {
        _cleanup_free_ Error *why = NULL;
        _cleanup_free_ char *delivered = format("%s/" PACKAGE_FOLDER "/" BACKUP_SNAPSHOT, c->dir),
                            *tag = format("%s.%s", c->job, c->step);
        _cleanup_(backup_freep) Backup *b = NULL;
        _cleanup_strv_ char **command = NULL;
        ServiceAccount etcd;
        DataPlace p;
        int r;

        r = etcd_account_find(c, DH_ETCD_CONFIG, &etcd, reterr);
        if (r < 0)
                return r;
        r = data_place_find_own(&p, reterr);
        if (r < 0)
                return r;

        if (c->request.restore.copy)
                r = open_copy(c->request.restore.copy, &b, reterr);
        else
                r = backup_open(delivered, &b, reterr);
        if (r < 0)
                return r;
        r = make_command(c, b, &command, reterr);
        if (r < 0)
                return r;

        if (setenv("ETCDCTL_API", "3", 1) < 0)
                return -errno;
        r = call_note(c, &note_kind, &(SwapNote){ p.path, c->request.restore.keep_used }, reterr);
        if (r < 0)
                return r;

        const FillProgram program = {
                .argv = command,
                .uid = etcd.uid,
                .gid = c->admin.gid,
                .check = check_source,
                .userdata = &(Source){ &c->request.restore, b },
        };
        r = data_swap_stage(p.path, tag, &program, &why);
        if (r < 0)
                return fail(reterr, r, "%s", CAUSE(why, r),
                            advise("For details, run", "journalctl -u " METHOD_UNIT, c->job, c->step, c->method));
        return 0;
}

/* ---- swapping ---- */

static int block_member(const Call *c, Error **reterr) {
        return member_block(c, BLOCK_ACROSS_BOOTS, reterr);
}

static int swap_staged(const Call *c, const char *step, const void *record, Error **reterr) {
        const SwapNote *note = record;
        _cleanup_free_ char *tag = format("%s.%s", c->job, step);
        const char *path = note->path;
        int r;

        if (data_directory_runs(path))
                return fail(reterr, -EBUSY, "an etcd other than %s is running on %s", DH_ETCD_UNIT, path,
                            advise_text("Stop it"));

        r = data_swap(path, tag, reterr);
        if (r < 0)
                return r;

        call_event(c, EVENT_HOST_CHANGED, LOG_INFO, "%s has the restored data", path);
        return 1;
}

static int swap_data(const Call *c, Error **reterr) {
        int r;

        r = member_stop(c, BLOCK_ACROSS_BOOTS, reterr);
        if (r < 0)
                return r;
        CALL_FAILPOINT(c, "stopped");

        r = call_each_note(c, &note_kind, swap_staged, reterr);
        if (r == 0)
                return fail(reterr, -ENOENT, "job %s has staged no data on this host", c->job);
        return r;
}

static int undo_swap(const Call *c, const char *step, const void *record, Error **reterr) {
        const SwapNote *note = record;
        _cleanup_free_ char *tag = format("%s.%s", c->job, step);
        const char *path = note->path;
        int r;

        if (data_swap_has_begun(path, tag)) {
                r = member_stop(c, BLOCK_UNTIL_BOOT, reterr);
                if (r < 0)
                        return r;
        }
        return data_swap_undo(path, tag, note->keep_used, reterr);
}

int restore_undo(const Call *c, Error **reterr) {
        if (history_has_decision(c->job) && call_each_note(c, &note_kind, /* work= */ NULL, NULL) != 0)
                return fail(reterr, -EPERM, "job %s is past its point of no return on this host", c->job);
        return call_each_note(c, &note_kind, undo_swap, reterr);
}

/* ---- after the point of no return ---- */

static int finish_swap(const Call *c, const char *step, const void *record, Error **reterr) {
        const SwapNote *note = record;
        _cleanup_free_ char *tag = format("%s.%s", c->job, step);
        const char *path = note->path;

        return data_swap_finish(path, tag, reterr);
}

static int finish_data(const Call *c, Error **reterr) {
        return call_each_note(c, &note_kind, finish_swap, reterr);
}

static int start_member(const Call *c, Error **reterr) {
        _cleanup_(portable_plan_done) PortablePlan kept = {};
        _cleanup_(unit_state_done) UnitState unit = {};
        int r;

        /* A job of release 1.1.0 has its decision in the plan. */
        if (!history_has_decision(c->job) && !(host_plan_find(c->job, &kept) && kept.plan.decided))
                return fail(reterr, -EPERM, "the decision of job %s is not recorded on this host", c->job);

        r = finish_data(c, reterr);
        if (r < 0)
                return r;

        r = unit_read_state(c->bus, DH_ETCD_UNIT, &unit, reterr);
        if (r < 0)
                return r;
        if (streq(unit.load_state, "not-found")) /* a fresh host gets its unit from the vendor's script */
                return member_unblock(c, reterr);

        return member_start(c, reterr);
}

int restore_run(const Call *c, json_t **ret, Error **reterr) {
        static const struct {
                const char *name;
                int (*run)(const Call *c, Error **reterr);
        } actions[] = {
                { "stage", stage_data },   { "block", block_member },     { "swap", swap_data },
                { "start", start_member }, { "unblock", member_unblock }, { "finish", finish_data },
        };

        for (size_t i = 0; i < ELEMENTSOF(actions); i++)
                if (streq(actions[i].name, c->request.restore.action))
                        return actions[i].run(c, reterr);
        return fail(reterr, -EINVAL, "'%s' is not a valid action of Restore", SHORT(c->request.restore.action ?: ""));
}
