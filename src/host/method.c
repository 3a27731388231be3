/* SPDX-License-Identifier: LGPL-2.1-or-later */

#include "method.h"

#include <stdarg.h>

#include "basic/error.h"
#include "basic/fs.h"
#include "basic/json-file.h"
#include "basic/string-util.h"
#include "protocol/method-files.h"

unsigned method_flags(const char *name) {
#define FLAGS(method, function, flags)                                                                                 \
        if (streq(name, #method))                                                                                      \
                return flags;
        HOST_PROCESS_METHODS(FLAGS)
#undef FLAGS

        return 0;
}

uint64_t call_timeout(const Call *c) {
        return host_call_timeout(&c->request.call);
}

char *call_snapshot(const Call *c, const char *step) {
        return format("%s/" SNAPSHOTS_FOLDER "/%s", c->dir, step);
}

int call_note(const Call *c, const char *kind, const json_t *note, char **reterr) {
        _cleanup_free_ char *dir = format("%s/" NOTES_FOLDER, c->dir), *path = format("%s/%s.%s", dir, c->step, kind);
        int r = dir && path ? mkdir_durable(dir, 0700) : -ENOMEM;

        if (r >= 0)
                r = path_exists(path);
        if (r < 0)
                return fail(reterr, r, "%s cannot be created: %s", dir, strerror(-r));
        return r > 0 ? 0 : json_file_write(path, note, reterr);
}

int call_each_note(const Call *c, const char *kind,
                   int (*work)(const Call *c, const char *step, const json_t *note, char **reterr), char **reterr) {
        _cleanup_free_ char *dir = format("%s/" NOTES_FOLDER, c->dir);
        _cleanup_(closedirp) DIR *d = dir ? opendir(dir) : NULL;
        int r = 0, changed = 0;
        struct dirent *e;

        if (!d && errno != ENOENT)
                return fail(reterr, -errno, "%s cannot be listed: %s", dir, strerror(errno));
        while (d && r >= 0 && (errno = 0, e = readdir(d))) {
                _cleanup_free_ char *step = strdup(e->d_name), *path = format("%s/%s", dir, e->d_name);
                char *dot = step ? strrchr(step, '.') : NULL;
                _cleanup_json_ json_t *note = NULL;

                if (!dot || !streq(dot + 1, kind))
                        continue;
                *dot = '\0';
                r = path ? json_file_read(path, &note, reterr) : -ENOMEM;
                if (r >= 0)
                        r = work(c, step, note, reterr);
                changed = changed || r > 0;
        }
        if (d && r >= 0 && errno != 0)
                return fail(reterr, -errno, "%s cannot be listed: %s", dir, strerror(errno));
        return r < 0 ? r : changed;
}

int call_forget_note(const Call *c, const char *step, const char *kind, char **reterr) {
        _cleanup_free_ char *path = format("%s/" NOTES_FOLDER "/%s.%s", c->dir, step, kind);
        int r = path ? unlink_durable(path) : -ENOMEM;

        return r < 0 ? fail(reterr, r, "%s cannot be removed: %s", path, strerror(-r)) : 0;
}

int call_forget_notes(const Call *c, char **reterr) {
        _cleanup_free_ char *dir = format("%s/" NOTES_FOLDER, c->dir);
        int r = dir ? remove_tree(dir) : -ENOMEM;

        return r < 0 ? fail(reterr, r, "%s cannot be removed: %s", dir, strerror(-r)) : 0;
}

void call_event(const Call *c, EventKind kind, int priority, const char *fmt, ...) {
        EventContext context = { .job = c->job, .step = c->step, .host = c->address };
        va_list ap;

        va_start(ap, fmt);
        log_event_args(kind, priority, &context, fmt, ap);
        va_end(ap);
}
