/* SPDX-License-Identifier: LGPL-2.1-or-later */

#include "sudo-logs.h"

#include <glob.h>

#include "basic/fs.h"
#include "basic/string-util.h"

#define SESSIONS "/var/log/sudo-io"
#define SUDOERS_SIZE_MAX (4U * 1024U * 1024U)
#define INCLUDES_MAX 4U /* the deepest nesting of included files */
#define BLANKS " \t\r"

static void add_log(char ***logs, const char *path) {
        _cleanup_free_ char *real = realpath(path, NULL);

        if (!path_is_below(real ?: path, "/dev"))
                strv_append_once(logs, real ?: path);
}

/* Returns the value at the start of the text, which may be quoted. Caller frees. */
static char *copy_value(const char *text) {
        text += strspn(text, BLANKS);
        if (*text == '"')
                return xstrndup(text + 1, strcspn(text + 1, "\""));
        return xstrndup(text, strcspn(text, BLANKS ",\\#"));
}

/* If the option's path has an escape such as %{user}, the folder before the escape is added. */
static void add_option(const char *line, const char *option, char ***logs) {
        const char *found = strstr(line, option);
        _cleanup_free_ char *path = NULL;

        if (!found)
                return;
        found += strlen(option);
        found += strspn(found, BLANKS);
        if (*found != '=')
                return;

        path = copy_value(found + 1);
        if (*path != '/' || strstr(path, "/.."))
                return;

        if (strchr(path, '%')) {
                *strchr(path, '%') = '\0';
                *strrchr(path, '/') = '\0';
        }
        if (*path && path[1])
                add_log(logs, path);
}

static void read_sudoers(const char *path, unsigned depth, char ***logs);

/* `directive` is the rest of a line after "@include" or "#include". */
static void read_included(const char *from, const char *directive, unsigned depth, char ***logs) {
        bool is_folder = strncmp(directive, "dir", strlen("dir")) == 0;
        _cleanup_free_ char *name = copy_value(directive + (is_folder ? strlen("dir") : 0)), *pattern = NULL;
        _cleanup_(globfree) glob_t found = {};

        pattern = format("%.*s%s%s", *name == '/' ? 0 : (int) (strrchr(from, '/') + 1 - from), from, name,
                         is_folder ? "/*" : "");

        (void) glob(pattern, 0, NULL, &found);
        for (size_t i = 0; i < found.gl_pathc; i++) {
                if (is_folder && strpbrk(strrchr(found.gl_pathv[i], '/'), ".~")) /* as sudo does */
                        continue;
                read_sudoers(found.gl_pathv[i], depth + 1, logs);
        }
}

static void read_line(const char *path, const char *line, unsigned depth, char ***logs) {
        if (strchr("@#", *line) && *line && strncmp(line + 1, "include", strlen("include")) == 0)
                return read_included(path, line + strlen("@include"), depth, logs);
        if (*line == '#')
                return;

        add_option(line, "iolog_dir", logs);

        add_option(line, "logfile", logs);

        if (strcasestr(line, "log_output") || strcasestr(line, "log_input"))
                add_log(logs, SESSIONS);
}

static void read_sudoers(const char *path, unsigned depth, char ***logs) {
        _cleanup_free_ char *text = NULL;
        char *saved = NULL;

        if (depth > INCLUDES_MAX || read_file(path, SUDOERS_SIZE_MAX, /* follow= */ true, &text, NULL) < 0)
                return;

        for (char *line = strtok_r(text, "\n", &saved); line; line = strtok_r(NULL, "\n", &saved))
                read_line(path, line + strspn(line, BLANKS), depth, logs);
}

char **sudo_logs_find(const char *sudoers) {
        char **logs = NULL;

        /* The rules may come from a directory service. */
        if (path_exists(SESSIONS) > 0)
                add_log(&logs, SESSIONS);

        read_sudoers(sudoers, 0, &logs);
        return logs;
}
