/* SPDX-License-Identifier: LGPL-2.1-or-later */

#include "host-history.h"

#include <fcntl.h>
#include <string.h>
#include <sys/stat.h>

#include "basic/fs.h"
#include "basic/string-util.h"
#include "protocol/job-kind.h"
#include "protocol/method-files.h"

#define USEC_PER_DAY (86400 * USEC_PER_SEC)

/* One job, and when something was last made or removed in its record; CLOCK_REALTIME. */
typedef struct Entry {
        char *job;
        uint64_t time;
        bool done; /* it went through to its last step, and can be rolled back as long as its snapshots are there */
} Entry;

typedef struct Entries {
        Entry *items;
        size_t n;
} Entries;

static void entries_done(Entries *e) {
        for (size_t i = 0; i < e->n; i++)
                free(e->items[i].job);
        free(e->items);
}

/* ---- what is there ---- */

static void add_history_entry(Entries *e, const char *records, const char *job) {
        _cleanup_free_ char *dir = format("%s/%s", records, job), *last = format("%s/" SNAPSHOTS_FOLDER "/unlock", dir);
        struct stat st = {};

        (void) lstat(dir, &st);
        e->items = xreallocarray(e->items, e->n + 1, sizeof(Entry));
        e->items[e->n++] = (Entry){
                .job = xstrdup(job),
                .time = (uint64_t) st.st_mtim.tv_sec * USEC_PER_SEC + (uint64_t) st.st_mtim.tv_nsec / 1000,
                .done = path_exists(last) > 0,
        };
}

static int list(const char *records, Entries *e, Error **reterr) {
        _cleanup_close_ int fd = open(records, O_RDONLY | O_DIRECTORY | O_CLOEXEC);
        _cleanup_strv_ char **names = NULL;
        int r;

        if (fd < 0 && errno == ENOENT)
                return 0;
        r = fd < 0 ? -errno : list_directory(fd, SIZE_MAX, &names);
        if (r < 0)
                return fail(reterr, r, "%s cannot be listed: %s", records, strerror(-r));
        STRV_FOREACH (name, names)
                if (job_id_is_valid(*name))
                        add_history_entry(e, records, *name);
        return 0;
}

/* ---- what is old ---- */

static int newest_first(const void *a, const void *b) {
        const Entry *x = a, *y = b;

        if (x->time != y->time)
                return x->time > y->time ? -1 : 1;
        return strcmp(x->job, y->job);
}

/* The decision itself, which reads neither the disk nor the clock. It sorts the entries. */
static char **choose_old(Entries e, const char *open_job, const HistoryLimits *limits, uint64_t now) {
        _cleanup_strv_ char **old = NULL;
        unsigned newer[2] = { 0, 0 };

        if (e.n > 0) {
                uint64_t second;

                qsort(e.items, e.n, sizeof(Entry), newest_first);
                second = e.items[e.n > 1].time;
                if (now > second) /* a host may boot with a clock that is years ahead, and run a job at once */
                        now = second;
        }

        for (size_t i = 0; i < e.n; i++) {
                const Entry *x = e.items + i;

                if (streq(x->job, open_job))
                        continue;
                if (++newer[x->done] <= limits->keep_jobs &&
                    (now < x->time || now - x->time <= limits->keep_days * USEC_PER_DAY))
                        continue;
                strv_append(&old, x->job);
        }
        return TAKE_PTR(old);
}

int host_history_old(const char *records, const char *open_job, const HistoryLimits *limits, uint64_t now, char ***ret,
                     Error **reterr) {
        _cleanup_(entries_done) Entries e = {};
        int r;

        r = list(records, &e, reterr);
        if (r < 0)
                return r;

        *ret = choose_old(e, open_job, limits, now);
        return 0;
}
