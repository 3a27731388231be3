/* SPDX-License-Identifier: LGPL-2.1-or-later */

#include "json-failure.h"

#include <stdio.h>
#include <string.h>

#include "basic/advice.h"
#include "basic/string-util.h"
#include "cli.h"
#include "protocol/probe.h"
#include "table.h"

#define MESSAGES_SIZE_MAX (64U * 1024U)
#define MESSAGE_PREFIX "dhetcd: "

static FILE *real_stderr;
static char messages[MESSAGES_SIZE_MAX + 1];
static Error *problem; /* the causes and hints of those messages */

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

        tee = check_alloc(fopencookie(NULL, "w", (cookie_io_functions_t){ .write = copy_message }));

        (void) setvbuf(tee, NULL, _IONBF, 0);
        real_stderr = stderr;
        stderr = tee;
}

void json_failure_advise(const Error *error) {
        if (real_stderr)
                (void) fail(&problem, -EINVAL, "%s", problem, advice_of(error));
}

static void print_quotation(FieldLayout *layout, const Quotation *q) {
        field_print(layout, "Output", PURPOSE("the last lines of %s", SHORT(q->source ?: "?")), NULL);
        STRV_FOREACH (line, q->lines)
                field_print(layout, "", PURPOSE("| %s", *line), NULL);
}

void print_explanation(const char *label, const Error *error) {
        FieldLayout layout = field_layout(stderr, strlen("dhetcd"));

        FOREACH_ITEM (reason, error, reasons)
                field_print(&layout, label, reason->text, NULL);

        /* A cause quotes any other evidence itself. */
        FOREACH_ITEM (q, error, evidence)
                if (q->restricted)
                        print_quotation(&layout, q);

        FOREACH_ITEM (hint, error, hints)
                if (hint->command || *hint->text)
                        field_print_hint(&layout, field_print_label(&layout, "Next"), "", hint);
}

void say_taken_error(Error *taken) {
        _cleanup_free_ Error *error = taken;
        size_t width = field_layout(stderr, 0).width;

        error_make_printable(error);
        if (real_stderr)
                (void) fail_also(&problem, problem ? -EINVAL : 0, -EINVAL, error);

        if (real_stderr || width == 0 || strlen(MESSAGE_PREFIX) + strlen(error->text) <= width)
                fprintf(stderr, MESSAGE_PREFIX "%s\n", error->text);
        else
                print_explanation("dhetcd", error);
}

void say_taken_note(Error *taken) {
        _cleanup_free_ Error *note = taken;

        json_failure_advise(note);
        fflush(stdout);
        fprintf(stderr, "%s\n", note->text);
}

int print_failure(const char *prefix, const Error *why, int error) {
        _cleanup_free_ Error *limited = error_limit(CAUSE(why, error), MESSAGES_SIZE_MAX);

        say_error("%s%s", prefix, limited);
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

        if (!problem || problem->n_reasons == 0)
                (void) fail(&problem, -EINVAL, "%s", text, advice_of(problem));

        json = record_write(probe_failure_type(), &(ProbeFailure){ text, problem });
        if (json)
                (void) print_json(json);
}
