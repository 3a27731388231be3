/* SPDX-License-Identifier: LGPL-2.1-or-later */

#include "program-end.h"

#include <signal.h>

#include "basic/advice.h"
#include "basic/string-util.h"
#include "deephaven/vendor-scripts.h"
#include "remote/ssh-failure.h"

#define LAST_LINES 8U
#define SHELL_SIGNAL_BASE 128 /* a shell reports a signal as this exit status plus the signal's number */

void program_end_done(ProgramEnd *end) {
        strv_free(TAKE_PTR(end->lines));
        free(TAKE_PTR(end->output));
        free(TAKE_PTR(end->ssh_outage));
}

static bool is_unanswered_question(const char *line) {
        return strncmp(line, DIALOG_UNANSWERED, strlen(DIALOG_UNANSWERED)) == 0;
}

void program_end_add_line(ProgramEnd *end, const char *line) {
        if (ssh_line_reports_outage(line)) {
                free(end->ssh_outage);
                end->ssh_outage = xstrdup(line);
        }
        if (strstr(line, "setup_check"))
                end->names_check = true;
        if (is_unanswered_question(line))
                end->has_asked = true;

        if (line[strspn(line, " ")] == '\0')
                return;
        strv_append(&end->lines, line);
        if (strv_length(end->lines) <= LAST_LINES)
                return;

        free(end->lines[0]);
        memmove(end->lines, end->lines + 1, (LAST_LINES + 1) * sizeof(char *));
}

bool program_was_terminated(const ProgramEnd *end) {
        return end->status < 0 || (end->status >= SHELL_SIGNAL_BASE && end->status != PROGRAM_SSH_FAILED);
}

bool signal_is_sent_by_people(int number) {
        return number == SIGHUP || number == SIGINT || number == SIGTERM || number == SIGKILL;
}

bool program_was_killed(const ProgramEnd *end) {
        if (end->not_started || end->crashed)
                return false;
        return end->status < 0 || signal_is_sent_by_people(end->status - SHELL_SIGNAL_BASE);
}

bool program_ended_at_question(const ProgramEnd *end) {
        STRV_FOREACH (line, end->lines)
                if (is_unanswered_question(*line))
                        return true;
        return false;
}

bool program_has_given_up(const ProgramEnd *end) {
        return end->status > 0 && !program_was_terminated(end) && !end->has_asked;
}

int program_fail_at_question(const char *job, const Error *failure, Error **reterr) {
        return fail(reterr, -EREMOTEIO, "%s after an unanswered question", failure,
                    advise_text("Add the line \"Answer=QUESTION => ANSWER\" to the section [scripts] of "
                                "/etc/dhetcd/dhetcd.conf"),
                    advise("To see the question, run", "dhetcd show %s", job));
}
