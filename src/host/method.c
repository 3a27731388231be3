/* SPDX-License-Identifier: LGPL-2.1-or-later */

#include "method.h"

#include <stdarg.h>
#include <fcntl.h>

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

static char *note_path(const Call *c, const char *step, const NoteKind *kind) {
        return format("%s/" NOTES_FOLDER "/%s.%s", c->dir, step, kind->name);
}

static const RecordType *note_type(const NoteKind *kind) {
        static const Field none[1];
        static const RecordType empty = { .size = 1, .fields = none };

        return kind->type ? kind->type() : &empty;
}

int call_note(const Call *c, const NoteKind *kind, const void *note, Error **reterr) {
        _cleanup_free_ char *dir = format("%s/" NOTES_FOLDER, c->dir), *path = note_path(c, c->step, kind);
        int r;

        r = mkdir_durable(dir, 0700);
        if (r < 0)
                return fail(reterr, r, "%s cannot be created: %s", dir, strerror(-r));

        r = path_exists(path);
        if (r < 0)
                return fail(reterr, r, "%s cannot be examined: %s", path, strerror(-r));
        if (r > 0)
                return 0;

        return record_save(note_type(kind), path, note ?: "", reterr);
}

static int work_on_note(const Call *c, const char *step, const NoteKind *kind, NoteWork work, Error **reterr) {
        _cleanup_free_ void *note = xmalloc(note_type(kind)->size);
        _cleanup_free_ char *path = note_path(c, step, kind);
        _cleanup_(pool_freep) Pool *pool = NULL;
        _cleanup_json_ json_t *json = NULL;
        int r;

        r = json_file_read(path, &json, reterr);
        if (r < 0)
                return r;

        r = record_read(note_type(kind), json, &pool, note, reterr);
        if (r < 0)
                return fail_prefix(reterr, r, "%s is damaged", path);

        return work ? work(c, step, note, reterr) : 1;
}

int call_each_note(const Call *c, const NoteKind *kind, NoteWork work, Error **reterr) {
        _cleanup_free_ char *dir = format("%s/" NOTES_FOLDER, c->dir);
        _cleanup_strv_ char **names = NULL;
        _cleanup_close_ int fd = -EBADF;
        bool changed = false;
        int r;

        fd = open(dir, O_RDONLY | O_DIRECTORY | O_CLOEXEC);
        if (fd < 0 && errno == ENOENT)
                return 0;
        if (fd < 0)
                return fail(reterr, -errno, "%s cannot be listed: %s", dir, strerror(errno));

        r = list_directory(fd, SIZE_MAX, &names);
        if (r < 0)
                return fail(reterr, r, "%s cannot be listed: %s", dir, strerror(-r));

        STRV_FOREACH (name, names) {
                char *dot = strrchr(*name, '.');

                if (!dot || !streq(dot + 1, kind->name))
                        continue;

                *dot = '\0';
                r = work_on_note(c, *name, kind, work, reterr);
                if (r < 0)
                        return r;
                changed = changed || r > 0;
        }
        return changed;
}

int call_forget_note(const Call *c, const char *step, const NoteKind *kind, Error **reterr) {
        _cleanup_free_ char *path = note_path(c, step, kind);
        int r = unlink_durable(path);

        return r < 0 ? fail(reterr, r, "%s cannot be removed: %s", path, strerror(-r)) : 0;
}

int call_forget_notes(const Call *c, Error **reterr) {
        _cleanup_free_ char *dir = format("%s/" NOTES_FOLDER, c->dir);
        int r = remove_tree(dir);

        return r < 0 ? fail(reterr, r, "%s cannot be removed: %s", dir, strerror(-r)) : 0;
}

/* On the job's own host, the worker already reports under the job's units. */
EventContext call_context(const Call *c) {
        return (EventContext){
                .job = c->job,
                .step = c->step,
                .host = c->address,
                .job_units = streq(c->plan.coordinator, c->address) ? NULL : c->plan.job.units,
        };
}

void call_event(const Call *c, EventKind kind, int priority, const char *fmt, ...) {
        EventContext context = call_context(c);
        va_list ap;

        va_start(ap, fmt);
        log_event_args(kind, priority, &context, fmt, ap);
        va_end(ap);
}
