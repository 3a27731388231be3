/* SPDX-License-Identifier: LGPL-2.1-or-later */

#include "retention.h"

#include <assert.h>
#include <time.h>

#include "basic/string-util.h"

typedef struct Periods {
        int64_t last;
        unsigned n;
} Periods;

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

static void choose_among(const StoredBackups *all, size_t begin, size_t end, const Retention *keep, bool expired[]) {
        unsigned verified = 0, unverified = 0;
        Periods days = {}, weeks = {};

        for (size_t i = end; i-- > begin;) {
                const BackupDescription *d = &all->items[i].about;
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
                expired[i] = !kept;
        }
}

void retention_choose(const StoredBackups *all, const Retention *keep, bool expired[]) {
        uint64_t now = UINT64_MAX;
        size_t past = 0;

        assert(keep->days > 0);

        FOREACH_ITEM (b, all, items)
                if (streq(b->about.job, keep->tonight))
                        now = b->about.usec;
        while (past < all->n_items && all->items[past].about.usec <= now)
                past++;

        choose_among(all, 0, past, keep, expired);
        choose_among(all, past, all->n_items, keep, expired);
}

static int mark_held(StoredBackups *all, char *const *held, Error **reterr) {
        FOREACH_ITEM (b, all, items) {
                int r;

                if (b->about.held || !strv_contains(held, b->about.job))
                        continue;
                b->about.held = true;
                r = backup_store_describe(b->path, &b->about, reterr);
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
