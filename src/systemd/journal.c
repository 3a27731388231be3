/* SPDX-License-Identifier: LGPL-2.1-or-later */

#include "journal.h"

#include <inttypes.h>
#include <jansson.h>
#include <linux/magic.h>
#include <sys/vfs.h>
#include <unistd.h>

#include "basic/fs.h"
#include "basic/string-util.h"

#define LINE_SIZE_MAX 1024U
#define TOTAL_SIZE_MAX (128U * 1024U)
#define TEST_TIMEOUT USEC_PER_SEC
#define TEST_PAUSE_USEC 20000U

char *journal_get_field(sd_journal *j, const char *name) {
        size_t size, skipped = strlen(name) + 1;
        const void *data;

        if (sd_journal_get_data(j, name, &data, &size) < 0 || size < skipped)
                return NULL;
        return xstrndup((const char *) data + skipped, size - skipped);
}

static int append_message(sd_journal *j, char ***lines) {
        _cleanup_free_ char *line = NULL;
        const void *data;
        size_t size;
        int r;

        r = sd_journal_get_data(j, "MESSAGE", &data, &size);
        if (r < 0)
                return r == -ENOENT || r == -EBADMSG || r == -E2BIG || r == -EPROTONOSUPPORT ? 0 : r;
        if (size < strlen("MESSAGE="))
                return 0;
        size -= strlen("MESSAGE=");
        line = xstrndup((const char *) data + strlen("MESSAGE="), size < LINE_SIZE_MAX ? size : LINE_SIZE_MAX);
        text_make_printable(line);
        strv_append(lines, line);
        return 0;
}

/* How many were dropped. */
static size_t drop_oldest(char **lines) {
        size_t total = 0, n = strv_length(lines), first = n;

        while (first > 0 && total + strlen(lines[first - 1]) + 1 <= TOTAL_SIZE_MAX)
                total += strlen(lines[--first]) + 1;
        if (first == 0)
                return 0;
        for (size_t i = 0; i < first; i++)
                free(lines[i]);
        memmove(lines, lines + first, (n - first + 1) * sizeof(*lines));
        return first;
}

/* How many entries there are before the newest `max`. */
static int count_earlier(sd_journal *j, size_t max, size_t *ret) {
        int r;

        r = sd_journal_seek_tail(j);
        if (r >= 0)
                r = sd_journal_previous_skip(j, max + JOURNAL_EARLIER_MAX);
        if (r < 0)
                return r;
        *ret = (size_t) r > max ? (size_t) r - max : 0;
        return 0;
}

/* The newest `max` entries of what the matches select. */
static int read_newest(sd_journal *j, uint64_t since, size_t max, char ***ret, size_t *ret_earlier) {
        _cleanup_strv_ char **lines = NULL;
        size_t earlier = 0, dropped = 0;
        int r;

        (void) sd_journal_set_data_threshold(j, 64U * 1024U);
        r = ret_earlier ? count_earlier(j, max, &earlier) : 0;
        if (r >= 0)
                r = sd_journal_seek_tail(j);
        if (r >= 0)
                r = sd_journal_previous_skip(j, max);
        while (r > 0) {
                uint64_t when = 0;

                if (sd_journal_get_realtime_usec(j, &when) >= 0 && when >= since) {
                        r = append_message(j, &lines);
                        if (r < 0)
                                break;
                }
                r = sd_journal_next(j);
        }
        if (r < 0)
                return r;
        if (lines)
                dropped = drop_oldest(lines);
        if (ret_earlier)
                *ret_earlier = earlier + dropped;
        *ret = TAKE_PTR(lines);
        return 0;
}

static int add_journal_match(sd_journal *j, const char *field, const char *value) {
        _cleanup_free_ char *m = format("%s=%s", field, value);

        return sd_journal_add_match(j, m, 0);
}

/* Selects what the unit's processes have written. journald keeps the lines of an account with a UID of 1000 or more in
 * a file of their own, so all files are read. It derives _SYSTEMD_UNIT from the sender's cgroup, and accepts no such
 * field from a sender. */
static int open_unit_output(const char *unit, sd_journal **ret) {
        _cleanup_(sd_journal_closep) sd_journal *j = NULL;
        int r;

        r = sd_journal_open(&j, SD_JOURNAL_LOCAL_ONLY);
        if (r < 0)
                return r;

        r = add_journal_match(j, "_SYSTEMD_UNIT", unit);
        if (r < 0)
                return r;

        *ret = TAKE_PTR(j);
        return 0;
}

int journal_read_output(const char *unit, size_t max, char ***ret, size_t *ret_earlier) {
        _cleanup_(sd_journal_closep) sd_journal *j = NULL;
        int r;

        r = open_unit_output(unit, &j);
        if (r < 0)
                return r;

        return read_newest(j, 0, max, ret, ret_earlier);
}

uint64_t journal_last_output(const char *unit) {
        _cleanup_(sd_journal_closep) sd_journal *j = NULL;
        uint64_t when;

        if (open_unit_output(unit, &j) < 0 || sd_journal_seek_tail(j) < 0 || sd_journal_previous(j) <= 0 ||
            sd_journal_get_realtime_usec(j, &when) < 0)
                return 0;
        return when;
}

int journal_read_unit(const char *unit, uint64_t since, size_t max, char ***ret) {
        _cleanup_(sd_journal_closep) sd_journal *j = NULL;
        int r;

        r = open_unit_output(unit, &j);
        if (r < 0)
                return r;

        /* Every account can send a field UNIT, so it counts only in the lines of PID 1. */
        RET_GATHER(r, sd_journal_add_disjunction(j));
        RET_GATHER(r, add_journal_match(j, "_PID", "1"));
        RET_GATHER(r, add_journal_match(j, "_UID", "0"));
        RET_GATHER(r, add_journal_match(j, "UNIT", unit));
        if (r < 0)
                return r;

        return read_newest(j, since, max, ret, NULL);
}

int journal_read_event(const char *message_id, const char *unit, uint64_t since, char ***ret) {
        _cleanup_(sd_journal_closep) sd_journal *j = NULL;
        int r;

        r = sd_journal_open(&j, SD_JOURNAL_LOCAL_ONLY);
        if (r < 0)
                return r;

        RET_GATHER(r, add_journal_match(j, "MESSAGE_ID", message_id));
        RET_GATHER(r, add_journal_match(j, "DHETCD_UNIT", unit));
        RET_GATHER(r, add_journal_match(j, "_UID", "0"));
        if (r < 0)
                return r;

        return read_newest(j, since, /* max= */ 1, ret, NULL);
}

static bool has_entry(const char *field) {
        _cleanup_(sd_journal_closep) sd_journal *j = NULL;

        return sd_journal_open(&j, SD_JOURNAL_LOCAL_ONLY | SD_JOURNAL_SYSTEM) >= 0 &&
               sd_journal_add_match(j, field, 0) >= 0 && sd_journal_next(j) > 0;
}

static bool stores_entry(int priority, const char *field) {
        if (sd_journal_send("MESSAGE=Testing which log levels the journal stores", "PRIORITY=%d", priority, "%s", field,
                            NULL) < 0)
                return false;

        for (uint64_t end = now_boot() + TEST_TIMEOUT; now_boot() < end; usleep(TEST_PAUSE_USEC))
                if (has_entry(field))
                        return true;
        return false;
}

/* journald may only be slow. It stores entries in their order, so one has been dropped if a later one is there. */
bool journal_drops_steps(void) {
        _cleanup_free_ char *step = format("DHETCD_TEST=%d-%" PRIu64, (int) getpid(), now_real());
        _cleanup_free_ char *later = format("%s-later", step);

        if (stores_entry(LOG_INFO, step))
                return false;
        return (stores_entry(LOG_WARNING, later) || stores_entry(LOG_ERR, later)) && !has_entry(step);
}

static int journal_exists(const char *dir, sd_id128_t machine) {
        _cleanup_free_ char *path =
                format("%s/" SD_ID128_FORMAT_STR "/system.journal", dir, SD_ID128_FORMAT_VAL(machine));

        return path_exists(path);
}

/* journald removes its files in /run when it begins to write to /var. */
const char *journal_why_volatile(void) {
        struct statfs fs;
        sd_id128_t machine;

        if (sd_id128_get_machine(&machine) < 0)
                return NULL;
        if (journal_exists("/run/log/journal", machine) > 0 || journal_exists("/var/log/journal", machine) == 0)
                return "runtime";
        if (statfs("/var/log/journal", &fs) == 0 && (fs.f_type == TMPFS_MAGIC || fs.f_type == RAMFS_MAGIC))
                return "tmpfs";
        return NULL;
}
