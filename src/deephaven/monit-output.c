/* SPDX-License-Identifier: LGPL-2.1-or-later */

#include "monit-output.h"

#include <assert.h>
#include <limits.h>

#include "basic/string-util.h"
#include "installer-output.h"

#define STATUS_SIZE_MAX 100U
#define BOX_LINE "│"

static char *trim(char *text) {
        size_t size = strlen(text);

        while (size > 0 && text[size - 1] == ' ')
                text[--size] = '\0';
        return text + strspn(text, " ");
}

/* Columns are separated by a border or by several spaces. Returns the first one, or NULL if none is left. */
static char *take_column(char **rest) {
        char *column, *end;

        while ((end = strstr(*rest, BOX_LINE)))
                memset(end, ' ', strlen(BOX_LINE));

        column = trim(*rest);
        if (!*column)
                return NULL;

        end = strstr(column, "  ");
        *rest = end ? end + 1 : column + strlen(column);
        if (end)
                *end = '\0';
        return column;
}

static bool is_type(const char *word) {
        static const char *const types[] = { "Process", "Program",    "Remote Host", "File",    "Directory",
                                             "Fifo",    "Filesystem", "System",      "Network", NULL };

        return strv_contains((char *const *) types, word);
}

/* Besides "OK", these are remarks on a service that works. The last three are those of monit 5.17. */
static bool remark_is_good(const char *remark) {
        static const char *const good[] = { "OK",          "Running",      "Waiting",   "Resource limit matched",
                                            "PID changed", "PPID changed", "Status ok", "Accessible",
                                            "Online" };

        if (strstr(remark, "failed"))
                return false;
        if (strstr(remark, " matched limit")) /* From 6.1 on, monit names the resource. */
                return true;

        for (size_t i = 0; i < ELEMENTSOF(good); i++)
                if (strncasecmp(remark, good[i], strlen(good[i])) == 0)
                        return true;
        return false;
}

/* monit joins the remarks of a status with " | ". */
static bool status_is_good(const char *status) {
        _cleanup_free_ char *copy = xstrdup(status);

        for (char *rest = copy; rest;)
                if (!remark_is_good(trim(strsep(&rest, "|"))))
                        return false;
        return true;
}

/* A summary may cut the word "pending". */
static void set_status(DeephavenFacts *facts, DeephavenProcess *process, const char *status) {
        bool starts = strstr(status, "start p") || strstr(status, " monitor p");
        bool stops = strstr(status, "stop p") || strstr(status, "unmonitor p");
        bool waits = !process->no_daemon && strcasestr(status, "waiting"); /* monit says so of a dead process, too */

        process->status = pool_take(&facts->pool, text_limit(status, STATUS_SIZE_MAX, /* printable= */ true));
        process->stopped = stops || (strcasestr(status, "not monitored") && !starts);
        process->unchecked = !stops && !starts && waits;
        process->running = !stops && !waits && status_is_good(status);
        process->starting = !stops && (starts || waits || strcasestr(status, "initializing"));
}

/* *ret is NULL for a service that is left out. */
static int add_service(DeephavenFacts *facts, const char *type, const char *name, const char *status,
                       DeephavenProcess **ret) {
        static const char *const etcd[] = { "etcd", "dh-etcd", "dh_etcd", NULL };

        facts->answered = true;
        if (!*name || deephaven_find_process(facts, SHORT(name)))
                return 0;
        if (facts->n_processes == PROCESSES_MAX)
                return -E2BIG;

        *ret = facts->processes + facts->n_processes++;
        **ret = (DeephavenProcess){
                .name = pool_strdup(&facts->pool, SHORT(name)),
                .other_type = !streq(type, "Process"),
                .no_daemon = !streq(type, "Process") && !streq(type, "Program") && !streq(type, "Remote Host"),
                .unreported = streq(type, "System") || strv_contains((char *const *) etcd, name),
        };

        set_status(facts, *ret, *status ? status : "unknown");
        return 0;
}

/* Reads "TYPE 'NAME'", which begins a service in the status. The summary of monit 5.17 has the status behind it. */
static int read_heading(DeephavenFacts *facts, char *line, DeephavenProcess **ret) {
        char *name = strchr(line, '\''), *end = strrchr(line, '\'');

        *ret = NULL;
        if (name == end)
                return 0;

        *name++ = '\0';
        *end++ = '\0';
        return is_type(trim(line)) ? add_service(facts, line, name, trim(end), ret) : 0;
}

/* A property of the status has two columns, and a row of the summary three: name, status and type. */
static int read_columns(DeephavenFacts *facts, char *line, DeephavenProcess *process) {
        const char *key = take_column(&line), *value = take_column(&line), *type = take_column(&line);

        if (!process && type && is_type(type))
                return add_service(facts, type, key, value, &process);
        if (!process || !value)
                return 0;

        if (streq(key, "monitoring mode"))
                process->active = streq(value, "active");
        if (streq(key, "pid") && !process->other_type && strtoul(value, NULL, 10) <= INT_MAX)
                process->pid = (unsigned) strtoul(value, NULL, 10);

        /* Before 6.0, the status stays good for the cycles of a rule "if does not exist for N cycles". */
        if (streq(key, "pid") && streq(value, "-") && process->running)
                process_set_ended(process, pool_format(&facts->pool, "%s, but without a process", process->status));
        if (streq(key, "status"))
                set_status(facts, process, value);
        return 0;
}

static int read_line(DeephavenFacts *facts, char *line, DeephavenProcess **current) {
        /* monit indents a property by two spaces, and the further lines of a program's output by more. */
        if (starts_with(line, "   "))
                return 0;
        if (*line == ' ' || starts_with(line, BOX_LINE))
                return read_columns(facts, line, *current);
        if (*line == '\0' || starts_with(line, "This incident ")) /* sudo says so after its refusal */
                return 0;

        /* Only sudo's words are quoted. Every account can read the error, and monit may print its control file. */
        facts->error = NULL;
        if (starts_with(line, "sudo: ") || strstr(line, " sudoers file") || strstr(line, " is not allowed to "))
                facts->error = pool_format(&facts->pool, "sudo refuses to run monit: \"%s\"", SHORT(line));

        if (strcasestr(line, "monit ") && strstr(line, " uptime: "))
                facts->answered = true;
        return read_heading(facts, line, current);
}

int monit_output_parse(const char *text, DeephavenFacts *facts) {
        DeephavenProcess *current = NULL;

        assert(text);
        assert(facts && !facts->answered);

        facts->error = NULL;
        facts->processes = pool_calloc(&facts->pool, PROCESSES_MAX, sizeof(DeephavenProcess));

        while (*text) {
                size_t size = strcspn(text, "\n");
                _cleanup_free_ char *line = installer_line_clean(text, size);
                int r;

                r = read_line(facts, line, &current);
                if (r < 0) { /* a part of the list would hide what is down */
                        facts->answered = false;
                        facts->n_processes = 0;
                        return r;
                }

                text += size + (text[size] == '\n');
        }

        facts->monit_down = !facts->answered && !facts->error;
        if (facts->monit_down || facts->answered)
                facts->error = facts->answered ? NULL : "monit does not answer";
        return 0;
}
