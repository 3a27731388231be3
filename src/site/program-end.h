/* SPDX-License-Identifier: LGPL-2.1-or-later */
#pragma once

/* How a program of the installer has ended, and what it has printed. */

#include <stdbool.h>
#include <stddef.h>

#include "basic/error.h"

#define PROGRAM_NOT_EXECUTABLE 126
#define PROGRAM_NOT_FOUND 127
#define PROGRAM_SSH_FAILED 255 /* ssh exits with this status, and so does a script that passes its status on */

typedef struct ProgramEnd {
        char **lines; /* the last ones that are not empty */
        char *output; /* of a query: all lines, as far as they fit */
        size_t output_size;
        char *ssh_outage; /* the last line that reports a failed or lost ssh connection, or NULL */
        bool names_check; /* some line contains "setup_check", as the expected failure of a first run does */
        bool has_asked;   /* some line is a prompt for which dhetcd.conf has no answer */
        bool crashed;     /* it ran out of memory, or died of a signal that people do not send */
        int status;       /* -1: it has not exited by itself */
        bool not_started; /* the program has certainly not run */
} ProgramEnd;

void program_end_done(ProgramEnd *end);

/* Takes note of the next line of the program's output. */
void program_end_add_line(ProgramEnd *end, const char *line);

/* Returns whether the program, or a program that it has run, was ended by a signal or a timeout. */
bool program_was_terminated(const ProgramEnd *end);

/* Returns whether people send this signal to end a program. */
bool signal_is_sent_by_people(int number);

/* Returns whether the program was terminated in a way that a person may have caused. */
bool program_was_killed(const ProgramEnd *end);

/* Returns whether the last lines show a prompt for which dhetcd.conf has no answer. */
bool program_ended_at_question(const ProgramEnd *end);

/* Returns whether the program has exited by itself with an error, and has shown no such prompt on any line. */
bool program_has_given_up(const ProgramEnd *end);

/* Explains a failure at a prompt, and how to configure the answer. */
int program_fail_at_question(const char *job, const Error *failure, Error **reterr);
