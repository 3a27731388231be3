/* SPDX-License-Identifier: LGPL-2.1-or-later */
#pragma once

/* How functions report errors.
 *
 * A function that can fail returns a negative errno. If an operator will read the failure, the function also takes
 * `Error **reterr`, which may be NULL, and sets it with fail():
 *
 *      return fail(reterr, -EIO, "etcd on %s exited with %s", host, quote(host, "etcd", line),
 *                  advise_text("Check that the disk has free space"),
 *                  advise_on(host, "For details, run", "journalctl -u %s", unit));
 *
 * This error has one cause (the formatted sentence), one piece of evidence (the quoted line) and two hints. Advice
 * comes after the arguments of the format and has no "%s", because it is not part of the cause.
 *
 * To add context, pass an Error for a "%s". Its first cause is inserted there. Its other causes, its evidence and its
 * hints are carried over:
 *
 *      return fail(reterr, r, "%s cannot be started: %s", unit, CAUSE(why, r));
 *
 * An Error is a single allocation, which the caller frees with free(). */

#include <stdbool.h>
#include <stdint.h>
#include <string.h>

#include "alloc.h"

#define HINTS_MAX 32U
#define REASONS_MAX 17U /* further causes are appended to the last one */
#define PURPOSE_SIZE 512U
#define QUOTATIONS_MAX 8U
#define QUOTED_LINES_MAX 8U   /* the last ones are kept */
#define QUOTED_LINE_SIZE 400U /* a longer line is cut */

typedef struct Quotation {
        const char *source; /* the program that wrote the lines */
        const char *host;   /* NULL: the host that gave the answer */
        char *const *lines;
        bool restricted; /* the lines may hold secrets, so only root and operators see them */
} Quotation;

/* One cause of an error. */
typedef struct Reason {
        const char *text;
        const char *host; /* NULL if the cause is not about one host, or if the host is unknown */
} Reason;

/* Something that the reader can do. It is printed as "TEXT on HOST: COMMAND # COMMENT". All advice has this form: the
 * hints of an error or a finding, the next steps of a job, and what a job leaves behind. */
typedef struct Hint Hint;
struct Hint {
        const char *text;
        const char *command; /* may be NULL */
        const char *host;    /* where the hint applies; NULL for the host that reports it */
        const char *comment; /* a shell comment on the command; may be NULL */

        /* Only a task, which is an item of a numbered list, has these. */
        const char *id;    /* see dhetcd-next-steps(7) */
        const Hint *hints; /* alternatives, which the text repeats */
        size_t n_hints;
};

typedef struct Error {
        Reason *reasons; /* empty in a PLAIN() error, whose only cause is `text` */
        size_t n_reasons;
        Quotation *evidence;
        size_t n_evidence;
        Hint *hints;
        size_t n_hints;

        const char *host;   /* where it happened; NULL if that is no single host, or unknown */
        bool several_hosts; /* no field: the error combines failures of different hosts */

        const char *text; /* all causes and hints in one line, for logs and JSON */
} Error;

/* The results of advise() and quote() in advice.h. Each must be passed to exactly one message, which frees it. */
typedef struct Advice Advice;
typedef struct Phrase Phrase;

/* An Error that is only a sentence; and `error`, or else strerror(r). Both are borrowed until the block ends. */
#define PLAIN(sentence) (&(const Error){ .text = (sentence) })
#define CAUSE(error, r) ((const Error *) ((error) ?: PLAIN(strerror(abs(r)))))

/* Return the causes and hints of CAUSE(error, r) in one line, and its first cause alone. */
const char *error_text(const Error *error, int r);
const char *error_first_cause(const Error *error, int r);

/* Returns a hint as it is printed, which may be empty. Caller frees. */
char *hint_to_string(const Hint *hint);

/* Returns a new Error. A NULL Error, Phrase or Advice adds nothing. */
#define error_new(...) WITH_PARTS(error_format(_parts, PARTS_FORMAT(__VA_ARGS__)))

/* Sets *reterr and returns `r`, which must be negative. Any other value is a mistake of the caller and becomes
 * -ENOTRECOVERABLE, so that an error path can never return success. *reterr may be one of the arguments. */
#define fail(reterr, r, ...) WITH_PARTS(fail_format(_parts, reterr, r, PARTS_FORMAT(__VA_ARGS__)))

/* As fail(), with the sentence and the data of CAUSE(why, r). */
int fail_with(Error **reterr, int r, const Error *why);

/* Puts "context: " in front of CAUSE(*reterr, r), and returns `r`. */
int fail_prefix(Error **reterr, int r, const char *format, ...) _printf_(3, 4);

/* As fail(), for an error of read_file(): names the path and the cause, which for -EFBIG is the limit `max`. */
int fail_to_read(Error **reterr, int r, const char *path, size_t max);

/* Collects the errors of independent attempts: `first` is the result so far, `r` and `why` are this attempt's. Returns
 * the first error, and adds the causes, evidence and hints of `why` to *reterr, without repeating any. */
int fail_also(Error **reterr, int first, int r, const Error *why);

/* These return a copy within the limits above, so the original may be untrusted. They return NULL for NULL.
 * error_limit() also shortens the causes to about `max` bytes in total, and the text likewise. */
Error *error_copy(const Error *error);
Error *error_limit(const Error *error, size_t max);

/* These edit an allocated error in place, and accept NULL. The first replaces control characters. The second deletes
 * every occurrence of a string from the causes and hints. */
void error_make_printable(Error *error);
void error_delete_string(Error *error, const char *string);

/* These replace *error, unless it is NULL. error_locate() names the host on which it happened, unless that is known.
 * error_attach() adds evidence that the sentence need not show. */
void error_locate(Error **error, const char *host);
void error_attach(Error **error, const Quotation *evidence);

/* Return whether an error is only a sentence, and whether it advises a command that begins with these words. */
bool error_is_plain(const Error *error);
bool error_advises(const Error *error, const char *command);

/* ---- only for the macros above ---- */

#define PARTS_MAX 12U /* arguments of one format */

typedef struct ErrorPart {
        const Error *error;
        bool owned;
} ErrorPart;

/* Notes the error in its slot, and returns its first cause. */
const char *error_part(ErrorPart *slot, uintptr_t error, bool owned);
Error *error_format(ErrorPart parts[static PARTS_MAX], const char *format, ...) _printf_(2, 3);
int fail_format(ErrorPart parts[static PARTS_MAX], Error **reterr, int r, const char *format, ...) _printf_(4, 5);

/* Each argument that is an Error or a Phrase is replaced by its first cause, so the compiler still checks the format.
 * Advice has no cause and becomes "", for which PARTS_JOIN() appends a "%s" to the format. The slots count from the
 * last argument, since C does not say in which order arguments are evaluated. */
/* clang-format off */
#define WITH_PARTS(call) ({ ErrorPart _parts[PARTS_MAX] = {}; call; })
#define PART(i, x) , _Generic((x),                                                                                     \
        Error *: error_part(_parts + (i), (uintptr_t) (x), false),                                                     \
        const Error *: error_part(_parts + (i), (uintptr_t) (x), false),                                               \
        Phrase *: error_part(_parts + (i), (uintptr_t) (x), true),                                                     \
        Advice *: error_part(_parts + (i), (uintptr_t) (x), true),                                                     \
        default: (x))
#define PLUS_IF_ADVICE(i, x) + _Generic((x), Advice *: 1, default: 0) /* NOLINT(bugprone-macro-parentheses) */
#define PARTS_0(...)
#define PARTS_1(each, x, ...) each(0, x) PARTS_0(each, __VA_ARGS__)
#define PARTS_2(each, x, ...) each(1, x) PARTS_1(each, __VA_ARGS__)
#define PARTS_3(each, x, ...) each(2, x) PARTS_2(each, __VA_ARGS__)
#define PARTS_4(each, x, ...) each(3, x) PARTS_3(each, __VA_ARGS__)
#define PARTS_5(each, x, ...) each(4, x) PARTS_4(each, __VA_ARGS__)
#define PARTS_6(each, x, ...) each(5, x) PARTS_5(each, __VA_ARGS__)
#define PARTS_7(each, x, ...) each(6, x) PARTS_6(each, __VA_ARGS__)
#define PARTS_8(each, x, ...) each(7, x) PARTS_7(each, __VA_ARGS__)
#define PARTS_9(each, x, ...) each(8, x) PARTS_8(each, __VA_ARGS__)
#define PARTS_10(each, x, ...) each(9, x) PARTS_9(each, __VA_ARGS__)
#define PARTS_11(each, x, ...) each(10, x) PARTS_10(each, __VA_ARGS__)
#define PARTS_12(each, x, ...) each(11, x) PARTS_11(each, __VA_ARGS__)
#define PARTS_COUNT(f, a, b, c, d, e, g, h, i, j, k, l, m, n, ...) PARTS_##n
#define PARTS_JOIN(parts, format, ...)                                                                                 \
        _Generic((char (*)[1 parts(PLUS_IF_ADVICE, __VA_ARGS__)]) NULL,                                                \
                char (*)[1]: (format),                                                                                 \
                char (*)[2]: format "%s",                                                                              \
                char (*)[3]: format "%s%s",                                                                            \
                char (*)[4]: format "%s%s%s") parts(PART, __VA_ARGS__)
#define PARTS_FORMAT(...) PARTS_JOIN(PARTS_COUNT(__VA_ARGS__, 12, 11, 10, 9, 8, 7, 6, 5, 4, 3, 2, 1, 0), __VA_ARGS__)
/* clang-format on */
