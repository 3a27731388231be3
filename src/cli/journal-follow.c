/* SPDX-License-Identifier: LGPL-2.1-or-later */

#include "journal-follow.h"

#include <systemd/sd-journal.h>

#include "basic/names.h"
#include "basic/string-util.h"
#include "systemd/journal.h"

struct JournalFollow {
        sd_journal *journal;
        JournalCallback callback;
        void *userdata;
};

JournalFollow *journal_follow_free(JournalFollow *f) {
        if (!f)
                return NULL;
        sd_journal_close(f->journal);
        free(f);
        return NULL;
}

static uint64_t get_number(sd_journal *j, const char *name, uint64_t otherwise) {
        _cleanup_free_ char *text = journal_get_field(j, name);

        return text ? strtoull(text, NULL, 10) : otherwise;
}

enum { MESSAGE, MESSAGE_ID, HOST, STEP, PHASE, NODE, WHAT, UNIT, _FIELD_MAX };

static const char *const fields[_FIELD_MAX] = {
        [MESSAGE] = "MESSAGE",    [MESSAGE_ID] = "MESSAGE_ID", [HOST] = "DHETCD_HOST", [STEP] = "DHETCD_STEP",
        [PHASE] = "DHETCD_PHASE", [NODE] = "DHETCD_NODE",      [WHAT] = "DHETCD_WHAT", [UNIT] = "DHETCD_UNIT",
};

static void hand_over(JournalFollow *f) {
        char *found[_FIELD_MAX] = {};
        JournalLine line;

        for (size_t i = 0; i < _FIELD_MAX; i++)
                found[i] = journal_get_field(f->journal, fields[i]);
        line = (JournalLine){
                .priority = (int) get_number(f->journal, "PRIORITY", 6),
                .of_systemd = get_number(f->journal, "_PID", 0) == 1,
                .step_index = (unsigned) get_number(f->journal, "DHETCD_STEP_INDEX", 0),
                .step_count = (unsigned) get_number(f->journal, "DHETCD_STEP_COUNT", 0),
                .done = get_number(f->journal, "DHETCD_DONE", 0),
                .total = get_number(f->journal, "DHETCD_TOTAL", 0),
                .rate = get_number(f->journal, "DHETCD_RATE", 0),
                .message = found[MESSAGE],
                .message_id = found[MESSAGE_ID],
                .host = found[HOST],
                .step = found[STEP],
                .phase = found[PHASE],
                .node = found[NODE],
                .what = found[WHAT],
                .unit = found[UNIT],
        };
        if (line.message && sd_journal_get_realtime_usec(f->journal, &line.usec) >= 0)
                f->callback(f->userdata, &line);
        for (size_t i = 0; i < _FIELD_MAX; i++)
                free(found[i]);
}

void journal_follow_read(JournalFollow *f) {
        (void) sd_journal_process(f->journal); /* there may be new files */
        while (sd_journal_next(f->journal) > 0)
                hand_over(f);
}

/* Anybody may write to the journal, and call it a job's: only root's lines count, and those of our own units. That a
 * step has begun is a line of the worker's unit alone. */
static int add_matches(sd_journal *j, const char *job) {
        static const char *const trusted[] = { "_UID=0", "_SYSTEMD_SLICE=dhetcd.slice" };
        _cleanup_free_ char *match = format("DHETCD_JOB=%s", job),
                            *worker = format("_SYSTEMD_UNIT=" DHETCD_JOB_UNIT, job);
        int r = 0;

        for (size_t i = 0; i < ELEMENTSOF(trusted) && r >= 0; i++) {
                r = sd_journal_add_match(j, match, 0);
                if (r >= 0)
                        r = sd_journal_add_match(j, trusted[i], 0);
                if (r >= 0)
                        r = sd_journal_add_disjunction(j);
        }
        return r < 0 ? r : sd_journal_add_match(j, worker, 0);
}

int journal_follow_new(const char *job, uint64_t since, JournalCallback callback, void *userdata, JournalFollow **ret) {
        _cleanup_(journal_follow_freep) JournalFollow *f = xcalloc(1, sizeof(JournalFollow));
        int r;

        *f = (JournalFollow){ .callback = callback, .userdata = userdata };
        r = sd_journal_open(&f->journal, SD_JOURNAL_LOCAL_ONLY);
        if (r >= 0)
                r = add_matches(f->journal, job);
        if (r >= 0)
                r = sd_journal_get_fd(f->journal); /* from here on new files are noticed */
        if (r >= 0)
                r = sd_journal_seek_realtime_usec(f->journal, since);
        if (r < 0)
                return r;
        *ret = TAKE_PTR(f);
        return 0;
}
