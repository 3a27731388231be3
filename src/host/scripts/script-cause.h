/* SPDX-License-Identifier: LGPL-2.1-or-later */
#pragma once

/* Recognizes the messages with which a shell or a common tool reports that the sandbox has stopped a script. */

#include <stdbool.h>

/* Returns whether the line reports a write to a read-only file system. */
bool script_line_reports_read_only(const char *line);

/* Returns whether the last error in a failed script's output is a forbidden write, an unanswered prompt, or a missing
 * command or variable. Such a script would fail without isolation too. */
bool script_output_is_conclusive(char *const *lines);

/* Returns whether a failed script may have discarded the error of a forbidden write. That is so unless its output ends
 * with a specific error that does not mention a write. */
bool script_may_hide_failed_write(char *const *lines);
