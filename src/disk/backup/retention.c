/* SPDX-License-Identifier: LGPL-2.1-or-later */

#include "retention.h"

#include <assert.h>
#include <time.h>

#include "basic/string-util.h"

typedef struct Periods {
        int64_t last;
        unsigned n;
} Periods;

typedef struct Candidate {
        BackupDescription about;
        bool *expired;
} Candidate;

static int64_t local_day(uint64_t usec) {
        time_t seconds = (time_t) (usec / USEC_PER_SEC);
        struct tm tm = {};

        (void) localtime_r(&seconds, &tm);
        return ((int64_t) seconds + tm.tm_gmtoff) / 86400;
}

/* Returns whether the period is a new one, and among the first `max`. */
static bool enter_period(Periods *p, int64_t period, unsigned max) {
        if (p->n > 0 && p->last == period)
                return false;
        p->last = period;
        return ++p->n <= max;
}

static void keep_among(const Candidate all[], size_t begin, size_t end, const Retention *keep) {
        unsigned verified = 0, unverified = 0;
        Periods days = {}, weeks = {};

        for (size_t i = end; i-- > begin;) {
                const BackupDescription *d = &all[i].about;
                int64_t day = local_day(d->usec);
                bool kept = d->held || streq(d->job, keep->tonight);

                if (!streq(d->reason, BACKUP_NIGHTLY) || !streq(d->cluster_id, keep->cluster_id))
                        kept = true;
                else if (d->verified) {
                        kept |= ++verified <= keep->days;
                        kept |= enter_period(&days, day, keep->days);
                        kept |= enter_period(&weeks, (day + 3) / 7, keep->weeks); /* 1970 began on a Thursday */
                } else
                        kept |= ++unverified <= keep->days && verified < keep->days;
                if (kept)
                        *all[i].expired = false;
        }
}

static int compare_candidates(const void *first, const void *second) {
        const Candidate *a = first, *b = second;

        if (a->about.usec == b->about.usec)
                return strcmp(a->about.job, b->about.job);
        return a->about.usec < b->about.usec ? -1 : 1;
}

static void keep_candidates(Candidate all[], size_t n, const Retention *keep) {
        uint64_t now = UINT64_MAX;
        size_t past = 0;

        qsort(all, n, sizeof(Candidate), compare_candidates);

        for (size_t i = 0; i < n; i++)
                if (streq(all[i].about.job, keep->tonight))
                        now = all[i].about.usec;
        while (past < n && all[past].about.usec <= now)
                past++;

        keep_among(all, 0, past, keep);
        keep_among(all, past, n, keep);
}

/* The rules are applied three times, and a backup stays if any round keeps it. */
void retention_choose(const StoredBackups *all, const Retention *keep, bool expired[]) {
        _cleanup_free_ Candidate *list = xcalloc(all->n_items + 1, sizeof(Candidate));
        enum { AS_LISTED, WITHOUT_DAMAGE, BY_MODIFICATION_TIME };

        assert(keep->days > 0);
        memset(expired, true, all->n_items * sizeof(bool));

        for (int round = AS_LISTED; round <= BY_MODIFICATION_TIME; round++) {
                for (size_t i = 0; i < all->n_items; i++) {
                        const StoredBackup *b = all->items + i;

                        list[i] = (Candidate){ b->about, expired + i };
                        if (round != AS_LISTED && b->was_verified)
                                list[i].about.verified = true;
                        if (round == BY_MODIFICATION_TIME && backup_is_misdated(b))
                                list[i].about.usec = b->mtime_usec;
                }
                keep_candidates(list, all->n_items, keep);
        }
}

static int mark_held(StoredBackups *all, char *const *held, Error **reterr) {
        FOREACH_ITEM (b, all, items) {
                int r;

                if (b->about.held || !strv_contains(held, b->about.job))
                        continue;
                b->about.held = true;
                r = backup_store_mark_held(b->path, reterr);
                if (r < 0)
                        return r;
        }
        return 0;
}

int retention_apply(const BackupStore *s, const Retention *keep, Error **reterr) {
        _cleanup_(stored_backups_done) StoredBackups all = {};
        int r, result = 0, removed = 0;
        bool *expired;

        backup_store_list(s, &all);

        r = mark_held(&all, keep->held, reterr);
        if (r < 0)
                return r;

        expired = pool_calloc(&all.pool, all.n_items, sizeof(bool));
        retention_choose(&all, keep, expired);

        for (size_t i = 0; i < all.n_items; i++)
                if (expired[i] && RET_GATHER(result, backup_store_remove(all.items + i, reterr)) >= 0)
                        removed++;
        if (result < 0)
                return result;
        return removed;
}
