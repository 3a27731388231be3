/* SPDX-License-Identifier: LGPL-2.1-or-later */

#include <time.h>

#include "basic/json-file.h"
#include "basic/string-util.h"
#include "cli.h"
#include "pager.h"

static bool has_colours(int fd) {
        static int known[3] = { -1, -1, -1 };

        if (fd < 0 || fd > 2)
                return false;
        if (known[fd] < 0) {
                const char *no = getenv("NO_COLOR"), *term = getenv("TERM");

                known[fd] = isatty(pager_terminal(fd)) && !(no && *no) && term && !streq(term, "dumb");
        }
        return known[fd];
}

const char *colour_on(int fd, Colour c) {
        static const char *const codes[] = {
                [COLOUR_NONE] = "",
                [COLOUR_GREY] = "\033[0;90m",
                [COLOUR_GREEN] = "\033[0;1;32m",
                [COLOUR_YELLOW] = "\033[0;1;33m",
                [COLOUR_RED] = "\033[0;1;31m",
                [COLOUR_BOLD] = "\033[0;1m",
        };

        return has_colours(fd) ? codes[c] : "";
}

const char *colour_off(int fd) {
        return has_colours(fd) ? "\033[0m" : "";
}

/* What is shown in a colour: of jobs with their exit codes, then of steps, members, and what the doctor finds. */
static const struct {
        const char *word;
        Colour colour;
        int code; /* of what is no state of a job it does not matter */
} words[] = {
        { "queued", COLOUR_NONE, -1 },
        { "running", COLOUR_YELLOW, -1 },
        { "succeeded", COLOUR_GREEN, EXIT_DONE },
        { "refused", COLOUR_RED, EXIT_FAILED },
        { "canceled", COLOUR_GREY, EXIT_FAILED },
        { "rolled-back", COLOUR_RED, EXIT_ROLLED_BACK },
        { "failed", COLOUR_RED, EXIT_FAILED },
        { "stuck", COLOUR_RED, EXIT_STUCK },
        { "rescued", COLOUR_GREY, EXIT_STUCK },
        { "unreadable", COLOUR_RED, EXIT_FAILED },
        { "done", COLOUR_GREEN, EXIT_FAILED },
        { "undone", COLOUR_YELLOW, EXIT_FAILED },
        { "undoing", COLOUR_YELLOW, EXIT_FAILED },
        { "skipped", COLOUR_GREY, EXIT_FAILED },
        { "none", COLOUR_NONE, EXIT_FAILED },
        { "leader", COLOUR_BOLD, EXIT_FAILED },
        { "healthy", COLOUR_GREEN, EXIT_FAILED },
        { "error", COLOUR_RED, EXIT_FAILED },
        { "warning", COLOUR_YELLOW, EXIT_FAILED },
        { "note", COLOUR_GREY, EXIT_FAILED },
};

Colour word_colour(const char *word, Colour otherwise) {
        for (size_t i = 0; i < ELEMENTSOF(words); i++)
                if (streq(words[i].word, word))
                        return words[i].colour;
        return otherwise;
}

int state_exit_code(const char *state) {
        for (size_t i = 0; i < ELEMENTSOF(words); i++)
                if (streq(words[i].word, state))
                        return words[i].code;
        return EXIT_FAILED; /* a newer daemon's word: no success that is not known to be one */
}

char *time_to_string(uint64_t usec, const char *how) {
        time_t seconds = (time_t) (usec / USEC_PER_SEC);
        char text[64];
        struct tm tm;

        if (usec == 0)
                return xstrdup("-");
        if (!localtime_r(&seconds, &tm) || strftime(text, sizeof(text), how, &tm) == 0)
                return xstrdup("?");
        return xstrdup(text);
}

static bool json_printed;

bool json_was_printed(void) {
        return json_printed;
}

int print_json(const json_t *v) {
        _cleanup_free_ char *text = NULL;
        _cleanup_free_ Error *why = NULL;
        int r;

        r = json_encode(v, JSON_ENCODE_ANY | (args.json == JSON_PRETTY ? JSON_INDENT(2) : JSON_COMPACT), &text, &why);
        if (r < 0) {
                fprintf(stderr, "dhetcd: The result cannot be printed as JSON: %s\n", error_text(why, r));
                return EXIT_FAILED;
        }

        json_printed = true;
        return puts(text) == EOF ? client_fail(-EIO) : EXIT_DONE;
}

int print_json_string(const char *key, const char *value) {
        _cleanup_json_ json_t *v = JSON_STRINGS(key, value);

        return print_json(v);
}

void print_clean(FILE *f, const char *text) {
        for (; *text; text++)
                fputc((unsigned char) *text < ' ' && *text != '\t' ? ' ' : *text, f);
}

void print_clean_line(FILE *f, const char *fmt, ...) {
        _cleanup_free_ char *text = NULL;
        va_list ap;

        va_start(ap, fmt);
        text = format_args(fmt, ap);
        va_end(ap);

        print_clean(f, text);
        fputc('\n', f);
}

bool asked_yes(const char *question) {
        char answer[16] = "";

        fprintf(stderr, "%s Type \"yes\": ", question);
        fflush(stderr);
        if (!fgets(answer, sizeof(answer), stdin))
                return false;
        answer[strcspn(answer, "\r\n")] = '\0';
        return streq(answer, "yes");
}

int confirm(const char *what) {
        if (args.yes)
                return EXIT_DONE;
        if (!isatty(STDIN_FILENO)) {
                fprintf(stderr,
                        "dhetcd: There is no terminal to ask for confirmation; nothing was changed. Use --yes\n");
                return EXIT_FAILED;
        }
        fflush(stdout);
        fprintf(stderr, "\n%s\n", what);
        if (asked_yes("Continue?"))
                return EXIT_DONE;
        fprintf(stderr, "Nothing was changed.\n");
        return EXIT_FAILED;
}

void print_diff(const char *diff) {
        while (*diff) {
                size_t n = strcspn(diff, "\n");
                _cleanup_free_ char *line = xstrndup(diff, strcspn(diff, "\r\n"));
                Colour colour = *diff == '+'   ? COLOUR_GREEN
                                : *diff == '-' ? COLOUR_RED
                                : *diff == '@' ? COLOUR_GREY
                                               : COLOUR_NONE;

                fputs(colour_on(1, colour), stdout);
                print_clean(stdout, line);
                printf("%s\n", colour_off(1));
                diff += n + (diff[n] == '\n');
        }
        fflush(stdout);
}

void html_escape(FILE *f, const char *text) {
        for (; *text; text++)
                switch (*text) {
                case '&':
                        fputs("&amp;", f);
                        break;
                case '<':
                        fputs("&lt;", f);
                        break;
                case '>':
                        fputs("&gt;", f);
                        break;
                case '"':
                        fputs("&quot;", f);
                        break;
                case '\'':
                        fputs("&#39;", f);
                        break;
                default:
                        fputc((unsigned char) *text < ' ' || *text == 0x7f ? ' ' : *text, f);
                }
}

int client_fail(int error) {
        fprintf(stderr, "dhetcd: %s\n", strerror(error < 0 ? -error : error));
        return EXIT_FAILED;
}
