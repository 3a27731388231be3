/* SPDX-License-Identifier: LGPL-2.1-or-later */

#include "script-cause.h"

#include <string.h>

#include "basic/string-util.h"
#include "deephaven/vendor-scripts.h"

#define LETTERS "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz"

bool script_line_reports_read_only(const char *line) {
        if (strstr(line, "Read-only file system"))
                return true;

        /* "install -d" hides the error of mkdir(), and reports that of the following chown() or chmod(). */
        return strstr(line, "install: cannot change ") && strstr(line, "No such file or directory");
}

static bool reports_missing_command(const char *line) {
        /* The isolation hides monit. */
        if (strstr(line, "monit"))
                return false;

        return strstr(line, ": command not found");
}

static bool reports_missing_variable(const char *line) {
        return strstr(line, ": unbound variable") || strstr(line, ": parameter not set") ||
               strstr(line, ": parameter null or not set");
}

/* These words say only that the script has ended, or that a write has failed. */
static bool is_generic_word(const char *word, size_t n) {
        static const char generic[] =
                " a aborted aborting at back backup broken bytes canceled cancelled cannot child cleaning code command"
                " copy could create directory due error errors exit exited exiting failed failure fatal file in is line"
                " not now of on only pipe previous recoverable returned save script status tar the to unable up with"
                " write wrote ";
        _cleanup_free_ char *wanted = format(" %.*s ", (int) n, word);

        return strcasestr(generic, wanted);
}

static bool has_only_generic_words(const char *text) {
        for (text += strcspn(text, LETTERS); *text; text += strcspn(text, LETTERS)) {
                size_t n = strspn(text, LETTERS);

                if (!is_generic_word(text, n))
                        return false;
                text += n;
        }
        return true;
}

/* Returns true for a line such as "tar: Child returned status 2" or "Aborted", which only follows the real error. */
static bool states_no_cause(const char *line) {
        _cleanup_free_ char *copy = xstrdup(line);
        char *saved = NULL;

        /* tar may print this notice after the error of its compressor. */
        if (strstr(line, "tar: Removing leading"))
                return true;

        for (char *word = strtok_r(copy, " ", &saved); word; word = strtok_r(NULL, " ", &saved))
                if (!strchr(word, '/') && !strstr(word, ".sh") && !has_only_generic_words(word))
                        return false;
        return true;
}

bool script_output_is_conclusive(char *const *lines) {
        for (size_t i = strv_length(lines); i > 0; i--) {
                const char *line = lines[i - 1];

                if (script_line_reports_read_only(line) || strstr(line, DIALOG_UNANSWERED) ||
                    reports_missing_command(line) || reports_missing_variable(line))
                        return true;

                /* An earlier error may be one that the script has ignored. */
                if (!states_no_cause(line))
                        return false;
        }
        return false;
}

static bool contains_any(const char *line, char *const *words) {
        STRV_FOREACH (word, words)
                if (strcasestr(line, *word))
                        return true;
        return false;
}

bool script_may_hide_failed_write(char *const *lines) {
        char *const errors[] = { "error", "fatal", "fail", "cannot", "could not", "unable", "refused", NULL };
        char *const writes[] = { "write", "writing", "writable", "create", "save", "permission denied", NULL };

        for (size_t i = strv_length(lines); i > 0; i--) {
                const char *line = lines[i - 1];

                if (contains_any(line, writes))
                        return true;
                if (!states_no_cause(line))
                        return !contains_any(line, errors);
        }
        return true;
}
