/* SPDX-License-Identifier: LGPL-2.1-or-later */

#include "former-backups.h"

#include <inttypes.h>

#include "basic/error.h"
#include "engine/backup/holders.h"

void former_backups_done(FormerBackups *f) {
        strv_free(f->chosen);
}

/* Returns whether the host lists a verified copy that has all files of the backup. */
static bool has_good_copy(const Holder *h, const StoredBackup *b) {
        const StoredBackup *copy = stored_backups_find(&h->backups, b->about.job);

        return h->result >= 0 && copy && backup_is_verified_night(&copy->about) &&
               streq(copy->about.sha256, b->about.sha256) && (copy->has_configuration || !b->has_configuration);
}

/* With a Directory= on a shared file system, the copy of the former member is also that of the members. */
static bool is_shared(Holders *members, const StoredBackup *b) {
        FOREACH_HOLDER (h, members) {
                const StoredBackup *copy = stored_backups_find(&h->backups, b->about.job);

                if (copy && copy->mtime_usec == b->mtime_usec)
                        return true;
        }
        return false;
}

/* Returns 1 if the backup may be deleted, and 0 if it has to stay. */
static int is_kept_by_member(Work *w, Holders *members, const StoredBackup *b) {
        if (!streq(b->about.reason, BACKUP_NIGHTLY) || is_shared(members, b))
                return 0;

        FOREACH_HOLDER (h, members) {
                if (has_good_copy(h, b) && w->transaction) {
                        h->result = holder_check_backup(w, h, b, NULL);
                        if (h->result >= 0)
                                h->result = holder_list_backups(h, NULL);
                }
                if (h->result == -ECANCELED)
                        return h->result;
                if (has_good_copy(h, b))
                        return 1;
        }
        return 0;
}

/* The holders borrow the addresses and connections of the job's hosts. */
static void forget_lists(Holders *all) {
        FOREACH_HOLDER (h, all)
                stored_backups_done(&h->backups);
}

static void list_members_backups(Work *w, const View *v, Holders *ret) {
        FOREACH_HOST (host, w, HOSTS_ALL) {
                Holder *h = ret->items + ret->n_items;

                if (ret->n_items == HOLDERS_MAX || !view_member_at(v, host->address) || !host_facts_known(&host->facts))
                        continue;
                *h = (Holder){ .address = host->address, .client = host->client };
                h->result = holder_list_backups(h, NULL);
                ret->n_items++;
        }
}

int former_backups_choose(Work *w, const View *v, Host *former, FormerBackups *ret, Error **reterr) {
        _cleanup_(forget_lists) Holders own = { .items[0].client = former->client, .n_items = 1 }, members = {};
        int r;

        r = holder_list_backups(own.items, reterr);
        if (r < 0)
                return r;

        if (v->cluster.source == LIST_OF_QUORUM)
                list_members_backups(w, v, &members);

        FOREACH_ITEM (b, &own.items[0].backups, items) {
                r = is_kept_by_member(w, &members, b);
                if (r < 0)
                        return r;
                if (r == 0) {
                        work_event(w, EVENT_JOB_NOTE, LOG_WARNING, former,
                                   "Kept on %s, because no member was found to have a good copy of its own: %s",
                                   former->address, SHORT(b->path));
                        ret->kept++;
                        continue;
                }

                work_event(w, EVENT_JOB_NOTE, LOG_NOTICE, former,
                           "To be deleted on %s: backup %s, %" PRIu64 " MiB, of which a member has a copy",
                           former->address, b->about.job, b->about.bytes >> 20);
                strv_append(&ret->chosen, b->about.job);
                ret->bytes += b->about.bytes;
        }
        return 0;
}

int former_backups_remove(Host *former, char *const *ids, Error **reterr) {
        STRV_FOREACH (id, ids) {
                const StoredBackup b = { .about = { .job = *id, .reason = BACKUP_NIGHTLY }, .path = *id };
                int r;

                r = holder_manage(&(Holder){ .client = former->client },
                                  &(ManageBackupsRequest){ .action = "remove", .backup = &b }, reterr);
                if (r < 0)
                        return r;
        }
        return 0;
}
