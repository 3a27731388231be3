/* SPDX-License-Identifier: LGPL-2.1-or-later */

#include "tasks.h"

#include <assert.h>

#include "notes.h"

void tasks_done(Tasks *tasks) {
        pool_free(tasks->pool);
}

void tasks_add_on(Tasks *tasks, const char *host, const char *id, char *text, char *command) {
        LeftTask task = { .id = id, .host = pool_text(&tasks->pool, host) };

        assert(tasks->n < TASKS_MAX);

        task.text = pool_take(&tasks->pool, text);
        task.command = pool_take(&tasks->pool, command);
        if (task.text)
                tasks->items[tasks->n++] = task;
}

void tasks_add(Tasks *tasks, const char *id, char *text, char *command) {
        tasks_add_on(tasks, /* host= */ NULL, id, text, command);
}

int tasks_report(Work *w, const Tasks *tasks, Error **reterr) {
        for (const LeftTask *task = tasks->items; task < tasks->items + tasks->n; task++)
                log_event(EVENT_LEFT_TO_DO, LOG_NOTICE,
                          &(EventContext){ .job = w->job, .job_units = w->request->units }, "Left to do: %s%s%s",
                          task->text, task->command ? ": " : "", task->command ?: "");

        return NOTE_LIST(w, job_notes, left, tasks->items, tasks->n, reterr);
}
