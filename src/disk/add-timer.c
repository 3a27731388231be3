/* SPDX-License-Identifier: LGPL-2.1-or-later */

#include "add-timer.h"

#include <errno.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#include "basic/advice.h"
#include "basic/fs.h"
#include "basic/json-file.h"
#include "basic/string-util.h"

#define ON_SIZE_MAX 256U
#define DROPIN_SIZE_MAX (1024U * 1024U) /* systemd reads no longer line. */
#define PREFIX "dhetcd-add@"
#define SUFFIX ".timer.d"
#define ON_CALENDAR "\nOnCalendar=\nOnCalendar="

char *add_timer_name(const char *node) {
        return format(PREFIX "%s.timer", node);
}

char *add_timer_of(const ScheduleEntry *entry) {
        return entry->timer ? xstrdup(entry->timer) : add_timer_name(entry->schedule.nodes[0]);
}

char *add_timer_service(const char *node) {
        return format("dhetcd-scheduled@%s.service", node);
}

static char *note_path(const char *dir, const char *node) {
        return format("%s/" PREFIX "%s" SUFFIX "/last.json", dir, node);
}

char *add_timer_path(const char *dir, const char *node) {
        return format("%s/" PREFIX "%s" SUFFIX "/50-schedule.conf", dir, node);
}

bool add_timer_takes(const char *on) {
        static const char taken[] = "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789 *-:,./~+_";
        size_t n = strlen(on);

        return n > 0 && n <= ON_SIZE_MAX && strspn(on, taken) == n && strspn(on, " ") < n;
}

int add_timer_write(const char *dir, const char *node, const Schedule *schedule, Error **reterr) {
        _cleanup_json_ json_t *json = schedule_write(schedule), *stored = record_with_format(json);
        _cleanup_free_ char *folder = format("%s/" PREFIX "%s" SUFFIX, dir, node),
                            *path = format("%s/50-schedule.conf", folder), *record = NULL, *text = NULL;
        int r;

        r = json_encode(stored, JSON_COMPACT, &record, reterr);
        if (r < 0)
                return r;

        text = format("# Written by dhetcdd. To change it: dhetcd unschedule %s, then dhetcd schedule.\n"
                      "# %s\n[Timer]\nOnCalendar=\nOnCalendar=%s\n",
                      node, record, schedule->on);
        r = mkdir_durable(folder, 0755);
        if (r >= 0)
                r = write_file_durable(path, text, strlen(text), 0644, (uid_t) -1, (gid_t) -1);
        return r < 0 ? fail(reterr, r, "%s cannot be written: %s", path, strerror(-r)) : 0;
}

int add_timer_note(const char *dir, const char *node, const ScheduleTurn *turn, Error **reterr) {
        _cleanup_free_ char *path = note_path(dir, node);

        return schedule_turn_save(path, turn, reterr);
}

/* The note is removed after the drop-in, because a drop-in without its note would make the date due again. */
int add_timer_remove(const char *dir, const char *node, Error **reterr) {
        _cleanup_free_ char *folder = format("%s/" PREFIX "%s" SUFFIX, dir, node), *path = add_timer_path(dir, node),
                            *note = note_path(dir, node);
        int r;

        r = unlink_durable(path);
        if (r < 0)
                return fail(reterr, r, "%s cannot be removed: %s", path, strerror(-r));

        r = unlink_durable(note);
        if (r < 0)
                return fail(reterr, r, "%s cannot be removed: %s", note, strerror(-r));

        if (rmdir(folder) == 0)
                r = fsync_parent(folder);
        else if (errno != ENOENT && errno != ENOTEMPTY && errno != EEXIST)
                r = -errno;
        if (r < 0)
                return fail(reterr, r, "%s cannot be removed: %s", folder, strerror(-r));
        return 0;
}

/* Finds the date of a schedule whose record is unreadable, so that the damage is reported at that date. */
static const char *find_calendar(const char *path, Pool **pool) {
        _cleanup_free_ char *text = NULL;
        char *on;

        if (read_file(path, DROPIN_SIZE_MAX, /* follow= */ false, &text, NULL) < 0)
                return NULL;

        on = strstr(text, ON_CALENDAR);
        if (!on)
                return NULL;

        on += strlen(ON_CALENDAR);
        on[strcspn(on, "\r\n")] = '\0';
        return add_timer_takes(on) ? pool_strdup(pool, on) : NULL;
}

/* An earlier release removes a schedule without its note, so a note may belong to another schedule. */
static int read_note(const char *dir, const char *node, const char *on, Pool **pool, const ScheduleTurn **ret,
                     Error **reterr) {
        ScheduleTurn *turn = pool_calloc(pool, 1, sizeof(ScheduleTurn));
        _cleanup_free_ char *path = note_path(dir, node);
        json_t *json = NULL;
        int r;

        r = json_file_read(path, &json, reterr);
        if (r == -ENOENT)
                return 0;
        if (r < 0)
                return r;
        pool_take_json(pool, json);

        r = record_read(schedule_turn_type(), json, pool, turn, reterr);
        if (r < 0)
                return fail_prefix(reterr, r, "%s is damaged", path);

        if (streq(turn->on, on))
                *ret = turn;
        return 0;
}

static int parse_schedule_file(const char *path, const char *node, Pool **pool, Schedule *ret, Error **reterr) {
        _cleanup_free_ char *text = NULL;
        _cleanup_json_ json_t *v = NULL;
        const char *record;
        int r;

        r = read_file(path, DROPIN_SIZE_MAX, /* follow= */ false, &text, NULL);
        if (r < 0)
                return fail_to_read(reterr, r, path, DROPIN_SIZE_MAX);
        record = strstr(text, "\n# {");
        v = record ? json_loads(record + 3, JSON_REJECT_DUPLICATES | JSON_DISABLE_EOF_CHECK, NULL) : NULL;
        r = record_take_format(v, path, reterr);
        if (r < 0)
                return r;

        if (v)
                pool_take_json(pool, json_incref(v));

        r = record_read(schedule_type(), v, pool, ret, NULL);
        if (r < 0 || !streq(ret->nodes[0], node))
                return fail(reterr, -EBADMSG, "%s is damaged", path,
                            advise("Remove the schedule before you schedule it again", "dhetcd unschedule %s", node));
        return 0;
}

/* Returns false if the folder has only the operator's own drop-ins. */
static bool read_entry(const char *dir, char *node, Pool **pool, ScheduleEntry *ret) {
        _cleanup_free_ char *path = add_timer_path(dir, node);
        _cleanup_free_ Error *why = NULL;
        const char *on;
        struct stat st;
        int r;

        r = parse_schedule_file(path, node, pool, &ret->schedule, &why);
        if (r == -ENOENT)
                return false;

        if (lstat(path, &st) == 0)
                ret->since_usec = (uint64_t) st.st_mtim.tv_sec * USEC_PER_SEC;

        if (r < 0) {
                on = find_calendar(path, pool);
                (void) (read_note(dir, node, on, pool, &ret->last, NULL) < 0);
        } else {
                ret->since_usec = ret->schedule.made_usec ?: ret->since_usec;
                on = ret->schedule.on;
                r = read_note(dir, node, on, pool, &ret->last, &why);
                if (r >= 0)
                        return true;
        }

        ret->calendar = on;
        ret->schedule = (Schedule){
                .nodes = pool_take_strv(pool, strv_copy((char *[]){ node, NULL })),
                .on = r == -EPROTONOSUPPORT ? "(newer format)" : "(damaged)",
                .until = "",
        };
        ret->damage = pool_take(pool, error_copy(CAUSE(why, r)));
        ret->unreadable = ret->damage->text;
        return true;
}

static void list_timer_nodes(const char *dir, char ***nodes) {
        _cleanup_(closedirp) DIR *d = opendir(dir);
        const size_t prefix = strlen(PREFIX), suffix = strlen(SUFFIX);
        struct dirent *e;

        while (d && (e = readdir(d))) {
                size_t n = strlen(e->d_name);
                _cleanup_free_ char *node = NULL;

                if (n <= prefix + suffix || strncmp(e->d_name, PREFIX, prefix) != 0 ||
                    !streq(e->d_name + n - suffix, SUFFIX))
                        continue;

                node = xstrndup(e->d_name + prefix, n - prefix - suffix);
                if (address_check(node) >= 0)
                        strv_append(nodes, node);
        }
}

void add_timers_read(const char *dir, ScheduleList *ret) {
        _cleanup_strv_ char **nodes = NULL;

        *ret = (ScheduleList){};
        list_timer_nodes(dir, &nodes);

        ret->items = pool_calloc(&ret->pool, strv_length(nodes), sizeof(ScheduleEntry));

        STRV_FOREACH (node, nodes)
                if (read_entry(dir, *node, &ret->pool, ret->items + ret->n_items))
                        ret->n_items++;
}
