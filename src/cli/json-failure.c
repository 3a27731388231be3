/* SPDX-License-Identifier: LGPL-2.1-or-later */

#include "json-failure.h"

#include <stdio.h>
#include <string.h>

#include "basic/string-util.h"
#include "cli.h"
#include "protocol/probe.h"

#define MESSAGES_SIZE_MAX (64U * 1024U)
#define MESSAGE_PREFIX "dhetcd: "

static FILE *real_stderr;
static char messages[MESSAGES_SIZE_MAX + 1];
static Error *advised; /* has the commands of those messages */

static ssize_t copy_message(void *cookie, const char *data, size_t size) {
        size_t room = MESSAGES_SIZE_MAX - strlen(messages);

        if (size <= room)
                strncat(messages, data, size);
        return (ssize_t) fwrite(data, 1, size, real_stderr);
}

void json_failure_begin(void) {
        FILE *tee;

        if (args.json == JSON_OFF || streq(args.export, "-"))
                return;

        tee = fopencookie(NULL, "w", (cookie_io_functions_t){ .write = copy_message });
        if (!tee)
                return;

        (void) setvbuf(tee, NULL, _IONBF, 0);
        real_stderr = stderr;
        stderr = tee;
}

void json_failure_advise(const Error *error) {
        if (real_stderr && error && error->next.n_items > 0)
                (void) fail(&advised, -EINVAL, "%s%s", advised, error);
}

void print_cause(const Error *why, int error) {
        json_failure_advise(why);
        print_clean(stderr, error_text(why, error));
}

void say_taken_error(Error *error) {
        json_failure_advise(error);
        fputs(error ? error->text : "dhetcd: Out of memory\n", stderr);
        free(error);
}

void json_failure_end(int exit_code) {
        _cleanup_json_ json_t *json = NULL;
        size_t n = strlen(messages);
        const char *text = messages;
        FILE *tee = stderr;

        if (!real_stderr)
                return;
        stderr = real_stderr;
        (void) fclose(tee);

        if (exit_code == EXIT_DONE || n == 0 || json_was_printed())
                return;

        if (messages[n - 1] == '\n')
                messages[n - 1] = '\0';
        if (strncmp(text, MESSAGE_PREFIX, strlen(MESSAGE_PREFIX)) == 0)
                text += strlen(MESSAGE_PREFIX);

        json = probe_failure_of(&(Error){ .text = text, .next = advised ? advised->next : (NextCommands){} });
        if (json)
                (void) print_json(json);
}
