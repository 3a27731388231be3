/* SPDX-License-Identifier: LGPL-2.1-or-later */

#include "event.h"

#include <inttypes.h>
#include <limits.h>
#include <stdarg.h>
#include <string.h>
#include <systemd/sd-journal.h>

#include "string-util.h"

bool event_is_warning(EventKind kind) {
        static const bool warnings[_EVENT_KIND_MAX] = {
#define X(name, id) [EVENT_##name] = true,
                WARNING_KINDS(X)
#undef X
        };

        return warnings[kind];
}

const char *event_message_id(EventKind kind) {
        static const char *const ids[_EVENT_KIND_MAX] = {
#define X(name, id) [EVENT_##name] = id,
                EVENT_KINDS(X)
#undef X
        };

        return ids[kind];
}

typedef struct Fields {
        struct iovec *iov;
        size_t n;
} Fields;

static void fields_add(Fields *f, const char *name, const char *fmt, ...) _printf_(3, 4);

static void fields_add(Fields *f, const char *name, const char *fmt, ...) {
        _cleanup_free_ char *value = NULL;
        char *field;
        va_list ap;

        va_start(ap, fmt);
        value = format_args(fmt, ap);
        va_end(ap);

        field = format("%s=%s", name, value);
        f->iov = xreallocarray(f->iov, f->n + 1, sizeof(struct iovec));
        f->iov[f->n++] = (struct iovec){ field, strlen(field) };
}

static void fields_add_string(Fields *f, const char *name, const char *value) {
        if (value)
                fields_add(f, name, "%s", value);
}

static void fields_add_context(Fields *f, const EventContext *c) {
        fields_add_string(f, "DHETCD_JOB", c->job);
        fields_add_string(f, "DHETCD_STEP", c->step);
        if (c->step_index > 0)
                fields_add(f, "DHETCD_STEP_INDEX", "%u", c->step_index);
        if (c->step_count > 0)
                fields_add(f, "DHETCD_STEP_COUNT", "%u", c->step_count);
        fields_add_string(f, "DHETCD_NODE", c->node);
        fields_add_string(f, "DHETCD_HOST", c->host);
        fields_add_string(f, "DHETCD_PHASE", c->phase);
        fields_add_string(f, "DHETCD_UNIT", c->unit);
        if (c->member_id > 0)
                fields_add(f, "DHETCD_MEMBER_ID", "%" PRIx64, c->member_id);
        fields_add_string(f, "DHETCD_HASH_BEFORE", c->before);
        fields_add_string(f, "DHETCD_HASH_AFTER", c->after);
        if (c->what) {
                fields_add_string(f, "DHETCD_WHAT", c->what);
                fields_add(f, "DHETCD_DONE", "%" PRIu64, c->done);
                fields_add(f, "DHETCD_TOTAL", "%" PRIu64, c->total);
                if (c->rate > 0)
                        fields_add(f, "DHETCD_RATE", "%" PRIu64, c->rate);
        }
        fields_add_string(f, "DHETCD_ACTION", c->action);
        fields_add_string(f, "DHETCD_CALLER_UID", c->caller_uid);
        fields_add_string(f, "DHETCD_CALLER_COMM", c->caller_comm);
        fields_add_string(f, "DHETCD_CALLER_UNIT", c->caller_unit);
        fields_add_string(f, "DHETCD_REQUESTER", c->requester);
        fields_add_string(f, "DHETCD_REASON", c->reason);
        if (c->error != 0)
                fields_add(f, "ERRNO", "%d", c->error < 0 ? -c->error : c->error);
        STRV_FOREACH (unit, c->job_units)
                fields_add_string(f, "OBJECT_SYSTEMD_UNIT", *unit);
        STRV_FOREACH (file, c->files)
                fields_add_string(f, "DHETCD_FILE", *file);
        STRV_FOREACH (command, c->commands)
                fields_add_string(f, "DHETCD_COMMAND", *command);
}

void log_event_args(EventKind kind, int priority, const EventContext *context, const char *format, va_list ap) {
        static const EventContext nothing = {};
        _cleanup_free_ char *message = NULL;
        Fields f = {};
        int r;

        message = format_args(format, ap);

        fields_add(&f, "MESSAGE", "%s", message);
        fields_add(&f, "MESSAGE_ID", "%s", event_message_id(kind));
        fields_add(&f, "PRIORITY", "%d", priority);
        fields_add_context(&f, context ?: &nothing);

        r = sd_journal_sendv(f.iov, (int) f.n);
        if (r < 0 || isatty(STDERR_FILENO))
                fprintf(stderr, "%s\n", message);

        for (size_t i = 0; i < f.n; i++)
                free(f.iov[i].iov_base);
        free(f.iov);
}

void log_event(EventKind kind, int priority, const EventContext *context, const char *format, ...) {
        va_list ap;

        va_start(ap, format);
        log_event_args(kind, priority, context, format, ap);
        va_end(ap);
}

static const char *describe_file_change(bool existed, bool exists, bool undo) {
        if (!exists)
                return "Removed";
        if (undo)
                return "Restored";
        return existed ? "Changed" : "Created";
}

void log_file_change(EventContext context, const char *path, const char *before, const char *after, bool undo) {
        _cleanup_free_ char *name = text_limit(path, PATH_MAX, /* printable= */ true);
        char *const files[] = { name, NULL };

        context.files = files;
        context.phase = undo ? "undone" : "done";

        log_event(EVENT_FILE_CHANGED, LOG_INFO, &context, "%s %s", describe_file_change(before, after, undo), name);
}
