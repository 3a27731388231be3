/* SPDX-License-Identifier: LGPL-2.1-or-later */

#include "night.h"

#include <inttypes.h>

#include "basic/advice.h"
#include "basic/error.h"
#include "disk/backup/backup-store.h"
#include "disk/backup/night-turn.h"
#include "engine/backup/holders.h"
#include "engine/backup/proof.h"
#include "engine/hosts.h"
#include "engine/notes.h"
#include "engine/recover/lost-host.h"

#define LAST_NIGHT_FILE DHETCD_STATE_DIR "/night.json"
#define SAME_NIGHT (12 * 3600 * USEC_PER_SEC)
#define FALL_REMEMBERED (7 * 24 * 3600 * USEC_PER_SEC)

typedef struct Night {
        Pool *pool;
        Holders holders; /* until the step "check", without this job's backup */
        int turn;
        StoredBackup made;
        char **copies;              /* the hosts that have got one */
        unsigned replaced, damaged; /* copies of earlier backups; the damaged ones remain so */
} Night;

/* The other host's backup that this host's timer was last content with. One backup stands in for one run only, so a
 * timer that elapses several times a day still makes as many backups. */
typedef struct LastNight {
        Pool *pool;
        const char *backup;
} LastNight;
DECLARE_RECORD(LastNight, last_night);

DEFINE_RECORD(LastNight, last_night,
        FIELD(backup));

void night_free(void *state) {
        Night *n = state;

        closep(&n->turn);
        holders_done(&n->holders);
        strv_free(n->copies);
        pool_free(n->pool);
        free(n);
}

/* ---- whose turn it is ---- */

/* Returns the other host with the lowest address that claims the turn, or NULL. */
static const Holder *find_rival(Holders *all) {
        const Holder *rival = NULL;

        FOREACH_HOLDER (h, all)
                if (h != all->items && h->backups.has_turn && (!rival || strcmp(h->address, rival->address) < 0))
                        rival = h;
        return rival;
}

/* A host claims the turn before it looks at the others, so of two hosts at least one sees the other. The one with the
 * higher address withdraws its claim while it waits. After the deadline two backups are better than none. */
static int wait_for_turn(Work *w, Night *n, Error **reterr) {
        uint64_t deadline = now_boot() + w->config->sync_timeout_usec;
        bool yields = false;

        for (;;) {
                const Holder *rival;
                int r;

                if (!yields && n->turn < 0) {
                        n->turn = night_turn_take(reterr);
                        if (n->turn < 0)
                                return n->turn;
                }

                r = holders_ask(&n->holders, reterr);
                if (r < 0)
                        return r;

                rival = find_rival(&n->holders);
                if ((!rival && !yields) || now_boot() >= deadline)
                        return 0;

                yields = rival && strcmp(rival->address, n->holders.items[0].address) < 0;
                if (yields && n->turn >= 0)
                        close(TAKE_FD(n->turn));
                if (!rival)
                        continue;

                work_progress(w, "waiting for the nightly backup of %s", rival->address);
                r = work_sleep(w, 2 * USEC_PER_SEC);
                if (r < 0)
                        return r;
        }
}

/* Returns the last verified nightly backup on any host, or NULL. Ages are compared, and not two hosts' clocks. */
static const StoredBackup *find_last_night(Holders *all) {
        const StoredBackup *last = NULL;

        FOREACH_HOLDER (h, all) {
                const StoredBackup *b = stored_backups_newest(&h->backups, backup_is_verified_night);

                if (b && (!last || b->age_usec < last->age_usec))
                        last = b;
        }
        return last;
}

static bool has_left_its_host(Holders *all, const BackupDescription *d) {
        FOREACH_HOLDER (h, all)
                if (!streq(h->address, d->made_by) && stored_backups_find(&h->backups, d->job))
                        return true;
        return false;
}

static int accept_other_backup(Work *w, Night *n, Error **reterr) {
        const StoredBackup *b = find_last_night(&n->holders);
        _cleanup_(last_night_done) LastNight last = {};
        int r;

        if (!b || b->age_usec > SAME_NIGHT || streq(b->about.made_by, n->holders.items[0].address))
                return 0;
        if (w->config->backup_copies > 0 && !has_left_its_host(&n->holders, &b->about))
                return 0;
        if (last_night_load(LAST_NIGHT_FILE, &last, NULL) >= 0 && streq(last.backup, b->about.job))
                return 0;

        r = last_night_save(LAST_NIGHT_FILE, &(LastNight){ .backup = b->about.job }, reterr);
        if (r < 0)
                return r;

        w->needless = "another host has made this night's backup";
        return note_summary(w, reterr, "%s has already made and verified this night's backup, %s",
                            SHORT(b->about.made_by ?: "another host"), b->about.job);
}

int night_begin(Work *w, Error **reterr) {
        _cleanup_strv_ char **addresses = NULL;
        Night *n = xcalloc(1, sizeof(Night));
        int r;

        n->turn = -EBADF;
        w->state = n;

        FOREACH_HOST (h, w, HOSTS_ALL)
                strv_append(&addresses, h->address);
        strv_sort(addresses);

        holders_open(w, addresses, &n->holders);

        r = wait_for_turn(w, n, reterr);
        if (r < 0)
                return r;

        return accept_other_backup(w, n, reterr);
}

static int check_nightly(Work *w, Error **reterr) {
        if (w->state && !w->needless)
                return 1;
        return skip_step(reterr, w->needless ?: "only for a nightly backup");
}

/* A job that is interrupted after its backup was saved has failed, and has nothing to undo. */
static int keep_backup(Work *w, Error **reterr) {
        return 0;
}

/* ---- checking the earlier backups ---- */

/* Damaged backups are read again, because a read error can pass. A failure for one backup must not hide damage in
 * the others. */
static int check_holder(Work *w, Holder *h, Error **reterr) {
        int result = 0;

        FOREACH_ITEM (b, &h->backups, items) {
                _cleanup_free_ Error *why = NULL;
                int r;

                if (b->stray)
                        continue;
                r = holder_check_backup(w, h, b, &why);
                if (r < 0 && r != -EREMOTEIO)
                        return fail_with(reterr, r, why);
                if (r < 0)
                        result = fail_also(reterr, result, r, why);
        }
        if (result < 0)
                return result;
        return holder_list_backups(h, reterr);
}

/* Tries each host that has a good copy. Returns 1 if the copy was replaced, and 0 if it was not. */
static int replace_from_others(Work *w, Night *n, Holder *to, const StoredBackup *copy) {
        FOREACH_HOLDER (from, &n->holders) {
                const StoredBackup *good = stored_backups_find(&from->backups, copy->about.job);
                _cleanup_free_ Error *why = NULL;
                int r;

                if (from->result < 0 || !good || !backup_can_replace(good, copy))
                        continue;

                work_progress(w, "replacing backup %s on %s", copy->about.job, to->address);
                r = holder_send_copy(w, from == n->holders.items ? NULL : from, to, good, &why);
                if (r == -ECANCELED)
                        return r;
                if (r >= 0) {
                        work_event(w, EVENT_BACKUP_INCOMPLETE, LOG_WARNING, NULL,
                                   "Backup %s was damaged on %s, and was replaced with the copy on %s", copy->about.job,
                                   to->address, from->address);
                        return 1;
                }

                work_event(w, EVENT_BACKUP_INCOMPLETE, LOG_WARNING, NULL, "Backup %s was not replaced on %s: %s",
                           copy->about.job, to->address, CAUSE(why, r));
                if (host_is_unreachable(r))
                        break;
        }
        return 0;
}

static int replace_damaged(Work *w, Night *n, Holder *h) {
        FOREACH_ITEM (b, &h->backups, items) {
                int r;

                r = replace_from_others(w, n, h, b);
                if (r < 0)
                        return r;

                if (r > 0)
                        n->replaced++;
                else if (b->about.damaged && !b->stray) {
                        n->damaged++;
                        work_event(w, EVENT_BACKUP_INCOMPLETE, LOG_WARNING, NULL,
                                   "Backup %s is damaged on %s, and could not be replaced with a good copy. Its data "
                                   "is kept in %s",
                                   b->about.job, h->address, SHORT(b->path));
                }
        }
        return 0;
}

/* One host reads at a time, so that the disks of a quorum are never busy together. */
static int night_check_apply(Work *w, Error **reterr) {
        Night *n = w->state;
        int r;

        FOREACH_HOLDER (h, &n->holders) {
                _cleanup_free_ Error *why = NULL;

                if (h->result < 0)
                        continue;
                h->result = check_holder(w, h, &why);
                if (h->result == -ECANCELED)
                        return h->result;
                if (h->result < 0)
                        work_event(w, EVENT_BACKUP_INCOMPLETE, LOG_WARNING, NULL,
                                   "The backups on %s could not be checked, so none is deleted there: %s", h->address,
                                   CAUSE(why, h->result));
        }

        FOREACH_HOLDER (h, &n->holders) {
                if (h->result < 0)
                        continue;
                r = replace_damaged(w, n, h);
                if (r < 0)
                        return r;
        }
        return 0;
}

const Step step_night_check = {
        .name = "check",
        .title = "Checking the earlier backups and their copies",
        .refuses = true,
        .check = check_nightly,
        .apply = night_check_apply,
        .abandon = keep_backup,
};

/* ---- pruning ---- */

/* A host that was off when the keys fell learns of the held backup on a later night. */
static void list_held(Night *n, char ***held) {
        if (n->made.about.fell_from)
                strv_append(held, n->made.about.fell_from);

        FOREACH_HOLDER (h, &n->holders)
                FOREACH_ITEM (b, &h->backups, items) {
                        if (b->about.held)
                                strv_append(held, b->about.job);
                        if (b->about.fell_from)
                                strv_append(held, b->about.fell_from);
                }
}

static int prune_holder(Work *w, Holder *h, Error **reterr) {
        _cleanup_strv_ char **held = NULL;
        Night *n = w->state;

        list_held(n, &held);

        return holder_manage(h, &(ManageBackupsRequest){ .action = "prune", .backup = &n->made, .held = held }, reterr);
}

static int summarize_night(Work *w, const Night *n, Error **reterr) {
        _cleanup_free_ char *copies = strv_join(n->copies, ", ");
        const BackupDescription *d = &n->made.about;
        char damage[128] = "";

        if (n->replaced + n->damaged > 0)
                (void) snprintf(damage, sizeof(damage), ". Damaged copies of earlier backups: %u found, %u replaced",
                                n->replaced + n->damaged, n->replaced);
        return note_summary(w, reterr, "saved and verified a backup of %" PRId64 " keys%s, %s%s%s%s%s", d->keys,
                            n->made.has_configuration ? "" : " without the configuration",
                            n->copies ? "and copied it to " : "which is on this host only", copies,
                            d->fell_from ? ". The keys have fallen by half or more since backup " : "",
                            d->fell_from ?: "", damage);
}

static int night_prune_apply(Work *w, Error **reterr) {
        Night *n = w->state;

        FOREACH_HOLDER (h, &n->holders) {
                _cleanup_free_ Error *why = NULL;
                int r;

                if (h->result < 0)
                        continue;
                r = prune_holder(w, h, &why);
                if (r == -ECANCELED)
                        return r;
                if (r < 0)
                        work_event(w, EVENT_BACKUP_INCOMPLETE, LOG_WARNING, NULL, "Old backups were not pruned: %s",
                                   CAUSE(why, r));
        }
        return summarize_night(w, n, reterr);
}

const Step step_night_prune = {
        .name = "prune",
        .title = "Removing expired nightly backups",
        .refuses = true,
        .check = check_nightly,
        .apply = night_prune_apply,
        .abandon = keep_backup,
};

/* ---- verifying ---- */

static int find_made(Work *w, Night *n, Error **reterr) {
        int r;

        r = backup_store_find(BACKUP_STORE(w->config), w->job, &n->pool, &n->made);
        if (r < 0)
                return fail(reterr, r, "the new backup was not found in %s", BACKUP_HOME(w->config));
        return 0;
}

/* For a week after a fall, the backup from before it stays the measure: Friday's warning is read on Monday. */
static const StoredBackup *find_measure(Holders *all) {
        const StoredBackup *last = find_last_night(all);

        if (!last || !last->about.fell_from)
                return last;

        FOREACH_HOLDER (h, all) {
                const StoredBackup *before = stored_backups_find(&h->backups, last->about.fell_from);

                if (before && before->age_usec < FALL_REMEMBERED)
                        return before;
        }
        return last;
}

/* This comes before the verification, which makes the backup the one that the next night is compared with. */
static int compare_with_last_night(Work *w, Night *n, Error **reterr) {
        const StoredBackup *last = find_measure(&n->holders);
        BackupDescription *d = &n->made.about;

        if (!last || d->fell_from || d->keys < 0 || last->about.keys <= 0 || d->keys > last->about.keys / 2)
                return 0;

        work_event(w, EVENT_CHECK_WARNING, LOG_WARNING, NULL,
                   "The number of keys has fallen from %" PRId64 " to %" PRId64
                   " since backup %s, which is kept from now on",
                   last->about.keys, d->keys, last->about.job,
                   advise("For details, run", "dhetcd plan restore %s", last->about.job));
        d->fell_from = last->about.job;
        return backup_store_describe(n->made.path, d, reterr);
}

static int prove_made(Work *w, Error **reterr) {
        _cleanup_(host_facts_done) HostFacts facts = {};
        _cleanup_(backup_freep) Backup *b = NULL;
        int r;

        r = proof_open_backup(w, w->job, &b, reterr);
        if (r < 0)
                return r;

        r = describe_this_host(w, &facts, reterr);
        if (r < 0)
                return r;

        return proof_run(w, b, w->job, &facts, /* mending= */ NULL, reterr);
}

static int night_prove_apply(Work *w, Error **reterr) {
        Night *n = w->state;
        int r;

        r = find_made(w, n, reterr);
        if (r < 0)
                return r;

        r = compare_with_last_night(w, n, reterr);
        if (r < 0)
                return r;

        r = prove_made(w, reterr);
        if (r < 0) {
                /* Unverified backups must not fill the disk. They displace no verified one. */
                if (check_holder(w, n->holders.items, NULL) >= 0)
                        (void) prune_holder(w, n->holders.items, NULL);
                return fail_prefix(reterr, r, "the backup was saved, but neither verified nor copied");
        }

        r = find_made(w, n, reterr);
        if (r < 0)
                return r;

        if (!n->made.about.verified)
                return fail(reterr, -EIO, "the backup was verified, but that could not be recorded");
        return compare_with_last_night(w, n, reterr); /* the member may have failed to count the keys */
}

const Step step_night_prove = {
        .name = "prove",
        .title = "Restoring the backup into a throwaway etcd, and reading it",
        .refuses = true,
        .check = check_nightly,
        .apply = night_prove_apply,
        .abandon = keep_backup,
};

/* ---- copying ---- */

static int copy_to_holder(Work *w, Night *n, Holder *h, Error **reterr) {
        int r;

        if (h->result < 0)
                return fail_with(reterr, h->result, h->error);

        work_progress(w, "copying the backup to %s", h->address);
        r = holder_send_copy(w, /* from= */ NULL, h, &n->made, reterr);
        if (host_is_unreachable(r))
                h->result = r;
        return r;
}

/* One host after the other gets its copy, so that the disks of a quorum are never busy together. A host that cannot
 * take one is passed over. */
static int night_copy_apply(Work *w, Error **reterr) {
        Night *n = w->state;

        for (size_t i = 1; i < n->holders.n_items && strv_length(n->copies) < w->config->backup_copies; i++) {
                Holder *h = n->holders.items + i;
                _cleanup_free_ Error *why = NULL;
                int r;

                r = copy_to_holder(w, n, h, &why);
                if (r == -ECANCELED)
                        return r;
                if (r < 0)
                        work_event(w, EVENT_BACKUP_INCOMPLETE, LOG_WARNING, NULL,
                                   "The backup was not copied to a host: %s", CAUSE(why, r));
                else
                        strv_append(&n->copies, h->address);
        }
        return 0;
}

const Step step_night_copy = {
        .name = "copy",
        .title = "Copying the backup to other members' hosts",
        .refuses = true,
        .check = check_nightly,
        .apply = night_copy_apply,
        .abandon = keep_backup,
};
