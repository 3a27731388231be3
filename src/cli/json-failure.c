/* SPDX-License-Identifier: LGPL-2.1-or-later */

#include "json-failure.h"

#include <stdio.h>
#include <string.h>

#include "basic/string-util.h"
#include "cli.h"
#include "protocol/explanation.h"
#include "protocol/probe.h"
#include "table.h"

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
        if (error && error->next.n_items > 0)
                (void) fail(&advised, -EINVAL, "%s%s", advised, error);
}

void print_explanation(const char *label, const Error *error) {
        FieldLayout layout = field_layout(stderr, strlen("dhetcd"));
        _cleanup_(pool_freep) Pool *pool = NULL;
        Explanation e;

        if (error_explain(error, &pool, &e) < 0)
                return field_print(&layout, label, error->text, NULL);

        STRV_FOREACH (cause, e.causes)
                field_print(&layout, label, *cause, NULL);
        FOREACH_ITEM (next, &e.next, items)
                field_print(&layout, "Next", next->text, next->command);
}

/* Returns false if the message stays as it is: in a pipe, for JSON, and if it fits or has its own layout. */
static bool explain_long_line(const Error *message) {
        size_t width = field_layout(stderr, 0).width, n = strcspn(message->text, "\n"), prefix = strlen(MESSAGE_PREFIX);
        _cleanup_free_ char *text = NULL;

        if (real_stderr || width == 0 || n <= width || !streq(message->text + n, "\n") ||
            strncmp(message->text, MESSAGE_PREFIX, prefix) != 0)
                return false;

        text = strndup(message->text + prefix, n - prefix);
        if (!text)
                return false;

        /* The commands of an error on the bus have arrived separately. */
        print_explanation("dhetcd",
                          &(Error){ .text = text, .next = (advised ?: message)->next, .joined = message->joined });
        return true;
}

void say_taken_error(Error *error) {
        json_failure_advise(error);
        if (!error || !explain_long_line(error))
                fputs(error ? error->text : "dhetcd: Out of memory\n", stderr);
        if (!real_stderr)
                free(TAKE_PTR(advised));
        free(error);
}

int print_failure(const char *prefix, const Error *why, int error) {
        _cleanup_free_ char *text = text_limit(error_text(why, error), MESSAGES_SIZE_MAX, /* printable= */ true);
        _cleanup_free_ Error *clean = error_reword(CAUSE(why, error), text);

        say_error(MESSAGE_PREFIX "%s%s\n", prefix, CAUSE(clean, -ENOMEM));
        return EXIT_FAILED;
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
