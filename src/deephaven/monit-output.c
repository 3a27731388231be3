/* SPDX-License-Identifier: LGPL-2.1-or-later */

#include "monit-output.h"

#include <assert.h>
#include <limits.h>

#include "basic/string-util.h"
#include "installer-output.h"

#define STATUS_SIZE_MAX 100U
#define BOX_LINE "│"

static bool begins_with(const char *text, const char *start) {
        return strncmp(text, start, strlen(start)) == 0;
}

/* Makes the words of a line stand one space apart, without the borders of a table. */
static void squeeze(char *line) {
        char *out = line;

        for (const char *in = line; *in; in++) {
                bool border = begins_with(in, BOX_LINE);

                if (border)
                        in += strlen(BOX_LINE) - 1;
                if (!border && *in != ' ')
                        *out++ = *in;
                else if (out > line && out[-1] != ' ')
                        *out++ = ' ';
        }
        if (out > line && out[-1] == ' ')
                out--;
        *out = '\0';
}

/* Besides "OK", these statuses are remarks on a process that works. */
static bool status_is_good(const char *status) {
        static const char *const good[] = { "OK",          "Running",     "Waiting", "Resource limit matched",
                                            "PID changed", "PPID changed" };

        if (strstr(status, "stop p") || strstr(status, "failed"))
                return false;

        for (size_t i = 0; i < ELEMENTSOF(good); i++)
                if (strncasecmp(status, good[i], strlen(good[i])) == 0)
                        return true;
        return false;
}

static int set_status(DeephavenFacts *facts, DeephavenProcess *process, const char *status) {
        process->status = pool_take(&facts->pool, text_limit(status, STATUS_SIZE_MAX, /* printable= */ true));
        process->running = status_is_good(status);
        process->stopped = strcasestr(status, "not monitored") && !strstr(status, "start p"); /* "pending" may be cut */
        return process->status ? 0 : -ENOMEM;
}

static bool is_wanted(const DeephavenFacts *facts, const char *name) {
        static const char *const etcd[] = { "etcd", "dh-etcd", "dh_etcd", NULL };

        return process_name_is_valid(name) && !strv_contains((char *const *) etcd, name) &&
               !deephaven_find_process(facts, name) && facts->n_processes < PROCESSES_MAX;
}

/* *ret is NULL for a process that is left out. */
static int add_process(DeephavenFacts *facts, const char *name, const char *status, DeephavenProcess **ret) {
        DeephavenProcess *process;

        facts->answered = true;
        *ret = NULL;
        if (!is_wanted(facts, name))
                return 0;

        process = facts->processes + facts->n_processes;
        *process = (DeephavenProcess){ .name = pool_strdup(&facts->pool, name) };
        if (!process->name || set_status(facts, process, *status ? status : "unknown") < 0)
                return -ENOMEM;

        facts->n_processes++;
        *ret = process;
        return 0;
}

/* Reads "TYPE 'NAME'", which begins a service in the status. The summary of monit 5.17 has the status behind it. */
static int read_heading(DeephavenFacts *facts, char *line, DeephavenProcess **ret) {
        char *name = strchr(line, '\'') + 1, *end = strchr(name, '\'');

        *ret = NULL;
        if (!begins_with(line, "Process '") || !end)
                return 0;

        *end++ = '\0';
        return add_process(facts, name, end + strspn(end, " "), ret);
}

static int read_property(DeephavenFacts *facts, const char *line, DeephavenProcess *process) {
        if (begins_with(line, "status "))
                return set_status(facts, process, line + strlen("status "));

        if (begins_with(line, "pid ")) {
                unsigned long pid = strtoul(line + strlen("pid "), NULL, 10);

                process->pid = pid <= INT_MAX ? (unsigned) pid : 0;
        }
        return 0;
}

/* Reads "NAME STATUS Process", a row of the summary. */
static int read_row(DeephavenFacts *facts, char *line) {
        char *status = strchr(line, ' '), *type = strrchr(line, ' ');
        DeephavenProcess *process;

        if (status == type || !streq(type, " Process"))
                return 0;

        *status++ = '\0';
        *type = '\0';
        return add_process(facts, line, status, &process);
}

static int read_line(DeephavenFacts *facts, char *line, DeephavenProcess **current) {
        bool indented = *line == ' ';

        squeeze(line);
        if (!indented && strchr(line, '\''))
                return read_heading(facts, line, current);
        if (*current && indented)
                return read_property(facts, line, *current);

        if (!indented && strcasestr(line, "monit ") && strstr(line, " uptime: "))
                facts->answered = true;
        return read_row(facts, line);
}

int monit_output_parse(const char *text, DeephavenFacts *facts) {
        DeephavenProcess *current = NULL;

        assert(text);
        assert(facts);

        facts->n_processes = 0;
        facts->processes = pool_calloc(&facts->pool, PROCESSES_MAX, sizeof(DeephavenProcess));
        if (!facts->processes)
                return -ENOMEM;

        while (*text) {
                size_t size = strcspn(text, "\n");
                _cleanup_free_ char *line = installer_line_clean(text, size);
                int r;

                if (!line)
                        return -ENOMEM;

                r = read_line(facts, line, &current);
                if (r < 0)
                        return r;

                text += size + (text[size] == '\n');
        }
        return 0;
}
