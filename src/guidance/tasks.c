/* SPDX-License-Identifier: LGPL-2.1-or-later */

#include "tasks.h"

#include "basic/string-util.h"

void tasks_done(Tasks *tasks) {
        pool_free(tasks->pool);
        free(tasks->items);
        *tasks = (Tasks){};
}

static void append(Tasks *tasks, Hint task, char *text, char *command) {
        tasks->items = xreallocarray(tasks->items, tasks->n + 1, sizeof(Hint));
        task.host = pool_text(&tasks->pool, task.host);
        task.text = pool_take(&tasks->pool, text);
        task.command = pool_take(&tasks->pool, command);

        tasks->items[tasks->n++] = task;
}

void tasks_add_on(Tasks *tasks, const char *host, const char *id, char *text, char *command) {
        append(tasks, (Hint){ .id = id, .host = host }, text, command);
}

void tasks_add(Tasks *tasks, const char *id, char *text, char *command) {
        tasks_add_on(tasks, /* host= */ NULL, id, text, command);
}

void tasks_add_copy(Tasks *tasks, const Hint *task) {
        append(tasks, *task, xstrdup(task->text ?: "?"), copy_or_null(task->command));
}

bool tasks_have_id(const Tasks *tasks, const char *id) {
        FOREACH_TASK (task, tasks)
                if (streq(task->id, id))
                        return true;
        return false;
}

bool tasks_have_command(const Tasks *tasks, const char *command) {
        FOREACH_TASK (task, tasks)
                if (task->command && streq(task->command, command))
                        return true;
        return false;
}

char *tasks_join_commands(const Tasks *tasks) {
        _cleanup_strv_ char **commands = NULL;

        FOREACH_TASK (task, tasks) {
                if (!task->command || !streq(task->host, tasks->items[0].host))
                        break;

                /* A successful repair exits with status 3 while the later tasks remain. */
                const char *command = task->command;
                if (streq(command, REPAIR_COMMAND))
                        command = "(" REPAIR_COMMAND " || test $? = 3)";
                strv_append(&commands, command);
        }
        return commands ? strv_join(commands, " && ") : NULL;
}
