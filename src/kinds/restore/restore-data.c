/* SPDX-License-Identifier: LGPL-2.1-or-later */

/* How a backup becomes the data of members: what is found out before, and its way to each host. */

#include <fcntl.h>
#include <inttypes.h>
#include <stdarg.h>
#include <systemd/sd-id128.h>

#include "basic/error.h"
#include "basic/fs.h"
#include "engine/backup/holders.h"
#include "engine/hosts.h"
#include "engine/notes.h"
#include "etcd/etcd-mend.h"
#include "protocol/host-methods.h"
#include "protocol/method-files.h"
#include "remote/host-transfer.h"
#include "restore.h"

#define STAGE_TIMEOUT (3600 * USEC_PER_SEC)
#define REVISION_MARGIN 10000000 /* for what clients write until the members are stopped */

void restore_say(Work *w, PlanPart part, const char *fmt, ...) {
        RestoreState *state = w->state;
        _cleanup_free_ char *text = NULL;
        va_list ap;

        va_start(ap, fmt);
        text = format_args(fmt, ap);
        va_end(ap);

        if (state->previews)
                strv_append(&state->plan[part], text);

        /* The summary of a preview contains the plan, so the command must not print it twice. */
        work_event(w, w->transaction ? EVENT_RESCUE_PLAN : EVENT_JOB_NOTE, state->previews ? LOG_DEBUG : LOG_NOTICE,
                   NULL, "%s", text);
}

/* ---- before anything is changed ---- */

static bool gets_data(const Work *w, const Host *h) {
        return h->number > 0;
}

/* All members must restore alike, so the revision is raised only if each of them can do that. */
static int check_programs(Work *w, bool *ret_bumps, Error **reterr) {
        *ret_bumps = true;

        FOREACH_HOST (h, w, HOSTS_PRESENT) {
                _cleanup_(check_restore_answer_done) CheckRestoreAnswer answer = {};
                int r;

                if (!gets_data(w, h))
                        continue;
                r = host_check_restore(h->client, CALL_TIMEOUT, &answer, reterr);
                if (r < 0)
                        return r;
                *ret_bumps = *ret_bumps && answer.bumps;
        }
        return 0;
}

static int64_t highest_revision(const Backup *b, const View *v) {
        int64_t known = b->revision;

        FOREACH_VIEW_MEMBER (m, v)
                if (member_answers(m) && m->status.revision > known)
                        known = m->status.revision;
        return known;
}

/* Without a quorum the present revision may be unknown, and an earlier restore may have raised it. No cluster makes a
 * million revisions a second, so the time in microseconds is above all of them. */
static int64_t choose_revision(const Backup *b, const View *v) {
        int64_t least = highest_revision(b, v) + REVISION_MARGIN, now = (int64_t) now_real();

        return least > now ? least : now;
}

static uint64_t old_cluster_id(const Backup *b, const View *v) {
        FOREACH_VIEW_MEMBER (m, v)
                if (m->health > MEMBER_OTHER)
                        return m->status.cluster_id;
        return strtoull(b->manifest.etcd_cluster_id ?: "0", NULL, 16);
}

static void report_backup(Work *w, const View *v, bool bumps) {
        const Backup *b = restore_backup(w);
        _cleanup_free_ char *locked_out = strv_join(b->locked_out, ", "), *keys = backup_compare_keys(w, b, v);
        char time[64];

        restore_say(w, PLAN_FOUND, "The backup %s (%" PRIu64 " KiB, revision %" PRId64 ") %s.", b->path, b->bytes >> 10,
                    b->revision, b->proved_earlier ? "is unchanged since it was verified" : "passed a test restore");
        restore_say(w, PLAN_FOUND, "%s", keys);
        if (!b->has_manifest)
                restore_say(w, PLAN_FOUND,
                            "The backup has etcd's data only, so the hosts keep their configuration, client "
                            "directories, package and cluster.cnf.");
        if (!b->has_checksum)
                restore_say(w, PLAN_FOUND,
                            "The backup is a copied database. It has no checksum, and is missing any writes that were "
                            "only in etcd's write-ahead log.");
        restore_say(w, PLAN_LOSS,
                    "Everything that was written after %s%s will be lost, including leases and changes to etcd users "
                    "and passwords.",
                    backup_time(b->usec, time), b->has_manifest ? "" : " (the time of the file)");

        if (b->changes_passwords)
                restore_say(w, PLAN_ACTION,
                            "The client directories and the package on the job's hosts will get the passwords of the "
                            "backup. Other Deephaven hosts cannot log in to etcd until the installer has run.");
        if (b->locked_out)
                restore_say(w, PLAN_LOSS,
                            "These client directories will be locked out, because the backup has other passwords: %s.",
                            locked_out);
        if (bumps)
                restore_say(w, PLAN_ACTION,
                            "The revision is raised, so that watchers get an error instead of silently missing "
                            "changes. The Deephaven processes must be restarted afterwards.");
        else
                restore_say(w, PLAN_ACTION,
                            "The revision falls to %" PRId64
                            ", because raising it needs etcd 3.4.27 or 3.5.10. Watchers miss writes without an error "
                            "until Deephaven's processes are restarted.",
                            b->revision);
}

/* A cluster that cannot be asked counts as one with authentication, which every installation begins with. */
static int prove_and_mend(Work *w, const View *v, const HostFacts *own, Error **reterr) {
        _cleanup_free_ char *path = format("%s/mended.snapshot", w->dir);
        _cleanup_free_ Error *why = NULL;
        Backup *b = restore_backup(w);
        Mending mending = {
                .enables_auth = !v->cluster.auth_off && !w->request->options.without_auth,
                .path = w->transaction ? path : NULL,
        };
        int r;

        FOREACH_HOST (h, w, HOSTS_PRESENT)
                if (gets_data(w, h) && !fits_quota(b->bytes, host_facts_quota(&h->facts)))
                        mending.shrinks = true;

        r = proof_run(w, b, w->request->options.backup, own, &mending, &why);
        (void) unlink(path);
        if (r == -ENOKEY)
                return fail(reterr, r, "%s", CAUSE(why, r),
                            advise_option(w->request, NULL, "without-authentication",
                                          "To let everybody read and write without a password"));
        if (r < 0)
                return fail_with(reterr, r, why);

        if (b->auth_off && mending.enables_auth)
                restore_say(w, PLAN_ACTION,
                            "Authentication is off in the backup. It will be enabled before any member gets the data.");
        else if (b->auth_off)
                restore_say(w, PLAN_ACTION,
                            "Authentication is off in the backup, and stays off: everybody can read and write "
                            "without a password.");
        if (b->has_alarm)
                restore_say(
                        w, PLAN_ACTION,
                        "The backup contains an etcd alarm, which will be cleared before any member gets the data.");
        if (mending.shrinks)
                restore_say(w, PLAN_LOSS,
                            "The old revisions in the backup will be discarded, because the database would otherwise "
                            "be full.");
        return 0;
}

int restore_prepare(Work *w, const View *v, const HostFacts *own, Error **reterr) {
        char token[SD_ID128_STRING_MAX], old[17];
        int64_t revision;
        sd_id128_t id;
        bool bumps;
        int r;

        r = check_programs(w, &bumps, reterr);
        if (r < 0)
                return r;
        r = prove_and_mend(w, v, own, reterr);
        if (r < 0)
                return r;

        report_backup(w, v, bumps);
        if (!w->transaction)
                return 0;

        /* With the vendor's token the old cluster ID would come back, and old members could take part. */
        r = sd_id128_randomize(&id);
        if (r < 0)
                return r;
        revision = bumps ? choose_revision(restore_backup(w), v) : restore_backup(w)->revision;
        (void) snprintf(old, sizeof(old), "%" PRIx64, old_cluster_id(restore_backup(w), v));
        /* etcdutl counts from the newest key in the file, which may be older than the backup's revision. */
        const RestoredCluster cluster = {
                .token = sd_id128_to_string(id, token),
                .bump = revision - restore_backup(w)->revision,
                .revision = bumps ? highest_revision(restore_backup(w), v) + 1 : revision,
                .old_cluster = old,
        };
        return NOTE(w, restore_notes, cluster, &cluster, reterr);
}

/* ---- the way to a host ---- */

/* Returns whether this host needs no copy, since the backup is a file of its own on the same file system. */
static bool link_backup(const Work *w) {
        _cleanup_free_ char *folder = format("%s/%s/" PACKAGE_FOLDER, DHETCD_HOST_DIR, w->job),
                            *to = format("%s/" BACKUP_SNAPSHOT, folder);

        return restore_backup(w)->file && mkdir_durable(folder, 0700) >= 0 &&
               linkat(AT_FDCWD, restore_backup(w)->file, AT_FDCWD, to, AT_SYMLINK_FOLLOW) >= 0;
}

typedef struct Delivery {
        Work *work;
        Host *host;
} Delivery;

static uint64_t whole_mib(uint64_t bytes) {
        return (bytes + (1U << 20) - 1) >> 20;
}

static void report_delivery(void *userdata, uint64_t done, uint64_t total, uint64_t rate) {
        const Delivery *d = userdata;

        work_progress_of(d->work, d->host, &(Progress){ .done = done, .total = total, .rate = rate, .what = "bytes" },
                         "%s has received %" PRIu64 " of %" PRIu64 " MiB, at %" PRIu64 " MiB/s", d->host->address,
                         whole_mib(done), whole_mib(total), rate >> 20);
}

static int deliver_backup(Work *w, Host *h, Error **reterr) {
        const Backup *b = restore_backup(w);
        const FileTransfer transfer = {
                .method = HOST_METHOD(DeliverBackup),
                .job = w->job,
                .fd = b->fd,
                .offset = b->offset,
                .size = b->bytes,
                .timeout = w->config->step_timeout_usec,
                .progress = report_delivery,
                .userdata = &(Delivery){ w, h },
        };
        return host_send_file(h->client, &transfer, reterr);
}

/* Returns 1 if the host has restored its own copy of the backup, and 0 if the backup has to be sent. The host checks
 * the digest of its copy. */
static int stage_from_copy(Work *w, Host *h, const char *step, RestoreRequest request, Error **reterr) {
        _cleanup_(stored_backups_done) StoredBackups backups = {};
        _cleanup_free_ Error *why = NULL;
        Holder holder = { .client = h->client };
        int r;

        r = holder_list_backups(&holder, &why);
        if (r == -ECANCELED || r == -EHOSTUNREACH)
                return fail_with(reterr, r, why);
        if (r < 0)
                return 0;

        backups = holder.backups;
        FOREACH_ITEM (b, &backups, items)
                if (!b->about.damaged && streq(b->about.sha256, request.sha256))
                        request.copy = b->about.job;
        if (!request.copy)
                return 0;

        r = host_restore(h->client, w->job, step, &request, STAGE_TIMEOUT, &why);
        if (r == -EREMOTEIO) {
                work_event(w, EVENT_JOB_NOTE, LOG_NOTICE, h,
                           "Sending the backup, because a member's copy could not be used: %s",
                           error_first_cause(why, r));
                return 0;
        }
        if (r < 0)
                return fail_with(reterr, r, why);

        work_progress(w, "%s has restored its own copy of backup %s", h->address, request.copy);
        return 1;
}

int restore_stage_host(Work *w, Host *h, const char *step, const char *cluster, bool keep_used, Error **reterr) {
        const RestoredCluster *note = NOTES(w, restore_notes).cluster;
        int r;

        r = describe_host(w, h, reterr);
        if (r < 0)
                return r;
        if (!streq(h->facts.data_directory.state, "in-use")) {
                r = host_prepare_data_directory(h->client, w->job, w->step->name, &(PrepareDataDirectoryRequest){},
                                                CALL_TIMEOUT, reterr);
                if (r < 0)
                        return r;
        }

        const RestoreRequest request = {
                .action = "stage",
                .sha256 = restore_backup(w)->sha256,
                .cluster = cluster,
                .token = note->token,
                .bump = note->bump,
                .keep_used = keep_used,
        };

        if (!h->this_host || !link_backup(w)) {
                r = stage_from_copy(w, h, step, request, reterr);
                if (r < 0)
                        return r;
                if (r > 0)
                        return 0;

                r = deliver_backup(w, h, reterr);
                if (r < 0)
                        return r;
        }

        return host_restore(h->client, w->job, step, &request, STAGE_TIMEOUT, reterr);
}

int restore_act(Work *w, Host *h, const char *step, const char *action, Error **reterr) {
        const RestoreRequest request = { .action = action };

        return host_restore(h->client, w->job, step, &request, w->config->step_timeout_usec, reterr);
}

const json_t *restore_passwords(const Work *w) {
        return restore_backup(w) && json_object_size(restore_backup(w)->passwords) > 0 ? restore_backup(w)->passwords
                                                                                       : NULL;
}

/* ---- afterwards ---- */

static int set_cluster_id(Work *w, Host *h, Error **reterr) {
        const char *old = NOTES(w, restore_notes).cluster->old_cluster;
        _cleanup_free_ char *new = format("%" PRIx64, w->roster.etcd_cluster_id);

        return host_configure(h->client, w->job, w->step->name, &(ConfigureRequest){ .etcd_cluster_id = { old, new } },
                              CALL_TIMEOUT, reterr);
}

/* A host that has taken the job over has no such note, and nor has a rescue that an earlier release began. */
int restore_adopt_cluster(Work *w, const EtcdStatus *status, Error **reterr) {
        const RestoredCluster *note = NOTES(w, restore_notes).cluster;

        w->roster.etcd_cluster_id = status->cluster_id;
        if (!note)
                return 0;

        if (status->revision < note->revision)
                return fail(reterr, -EUCLEAN,
                            "the cluster has revision %" PRId64 ", so it does not have the restored data",
                            status->revision);
        return on_hosts(w, NULL, set_cluster_id, reterr);
}
