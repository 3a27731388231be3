/* SPDX-License-Identifier: LGPL-2.1-or-later */

#include "add-timer.h"

#include <errno.h>
#include <string.h>
#include <unistd.h>

#include "basic/error.h"
#include "basic/fs.h"
#include "basic/json-file.h"
#include "basic/string-util.h"

#define ON_SIZE_MAX 256U
#define DROPIN_SIZE_MAX (64U * 1024U)
#define PREFIX "dhetcd-add@"
#define SUFFIX ".timer.d"

char *add_timer_name(const char *node) {
        return format(PREFIX "%s.timer", node);
}

char *add_timer_path(const char *dir, const char *node) {
        return format("%s/" PREFIX "%s" SUFFIX "/50-schedule.conf", dir, node);
}

bool add_timer_takes(const char *on) {
        static const char taken[] = "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789 *-:,./~+_";
        size_t n = strlen(on);

        return n > 0 && n <= ON_SIZE_MAX && strspn(on, taken) == n && strspn(on, " ") < n;
}

int add_timer_write(const char *dir, const char *node, const json_t *schedule, char **reterr) {
        _cleanup_json_ json_t *stored = record_with_format(schedule);
        _cleanup_free_ char *folder = format("%s/" PREFIX "%s" SUFFIX, dir, node),
                            *path = format("%s/50-schedule.conf", folder), *record = json_to_text(stored, JSON_COMPACT),
                            *text = NULL;
        int r;

        text = format("# Written by dhetcdd. To change it: dhetcd unschedule %s, then dhetcd schedule.\n"
                      "# %s\n[Timer]\nOnCalendar=\nOnCalendar=%s\n",
                      node, record ?: "", json_get_string(schedule, "on") ?: "");
        r = folder && path && record && text ? mkdir_durable(folder, 0755) : -ENOMEM;
        if (r >= 0)
                r = write_file_durable(path, text, strlen(text), 0644, (uid_t) -1, (gid_t) -1);
        return r < 0 ? fail(reterr, r, "%s cannot be written: %s", path, strerror(-r)) : 0;
}

int add_timer_remove(const char *dir, const char *node, char **reterr) {
        _cleanup_free_ char *folder = format("%s/" PREFIX "%s" SUFFIX, dir, node),
                            *path = format("%s/50-schedule.conf", folder);
        int r = folder && path ? unlink_durable(path) : -ENOMEM;

        if (r >= 0 && rmdir(folder) < 0)
                r = errno == ENOENT || errno == ENOTEMPTY || errno == EEXIST ? 0 : -errno;
        else if (r >= 0)
                r = fsync_parent(folder);
        return r < 0 ? fail(reterr, r, "%s cannot be removed: %s", path, strerror(-r)) : 0;
}

static int parse_schedule_file(const char *path, const char *node, json_t **ret, char **reterr) {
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
        if (!streq(json_string_value(json_array_get(json_object_get(v, "nodes"), 0)), node) ||
            !json_get_string(v, "on") || !json_get_string(v, "until") || !json_is_object(json_object_get(v, "options")))
                return fail(reterr, -EBADMSG, "%s is damaged; run \"dhetcd unschedule %s\" and schedule it again", path,
                            node);
        *ret = TAKE_PTR(v);
        return 0;
}

/* Returns NULL where the folder has only the operator's own drop-ins, and on OOM. */
static json_t *read_schedule_file(const char *dir, const char *node) {
        _cleanup_free_ char *path = add_timer_path(dir, node), *why = NULL;
        json_t *v = NULL;
        int r;

        if (!path)
                return NULL;
        r = parse_schedule_file(path, node, &v, &why);
        if (r >= 0 || r == -ENOENT)
                return v;
        return json_pack("{s[s] s{} ss ss sI ss}", "nodes", node, "options", "on",
                         r == -EPROTONOSUPPORT ? "(newer format)" : "(damaged)", "until", "", "uid", (json_int_t) 0,
                         "unreadable", error_text(why, r));
}

json_t *add_timers_read(const char *dir) {
        _cleanup_(closedirp) DIR *d = opendir(dir);
        _cleanup_json_ json_t *all = json_array();
        const size_t prefix = strlen(PREFIX), suffix = strlen(SUFFIX);
        struct dirent *e;

        while (all && d && (e = readdir(d))) {
                size_t n = strlen(e->d_name);
                _cleanup_free_ char *node = NULL;
                json_t *v;

                if (n <= prefix + suffix || strncmp(e->d_name, PREFIX, prefix) != 0 ||
                    !streq(e->d_name + n - suffix, SUFFIX))
                        continue;
                node = strndup(e->d_name + prefix, n - prefix - suffix);
                v = node && address_check(node) >= 0 ? read_schedule_file(dir, node) : NULL;
                if (v && json_array_append_new(all, v) < 0)
                        return NULL;
        }
        return TAKE_PTR(all);
}
