/* SPDX-License-Identifier: LGPL-2.1-or-later */
#pragma once

/* The error convention of the whole tree.
 *
 * A function that can fail returns a negative errno; 0 or more is success, and > 0 is documented at the prototype.
 * Where an operator will read the failure, the function also takes `Error **reterr`, which may be NULL. On failure, and
 * only then, it replaces *reterr with an Error: a sentence (cause, host, then the command that fixes it) with its data.
 * An Error is one allocation, which the caller frees with free().
 *
 * The formats of fail() and error_new() take an Error for "%s", as well as the results of advise() and quote(). The new
 * Error keeps the data of all of them:
 *
 *      return fail(reterr, -EBUSY, "job %s is stuck; %s", id, advise("recover it first", "dhetcd recover %s", id));
 *      return fail(reterr, r, "%s cannot be started: %s", unit, CAUSE(why, r));
 *
 * So a command is in "next" only if dhetcd itself has advised it, whatever a file's name or a program's output says.
 * Functions of basic, systemd, etcd, txn and host never log above debug. */

#include <stdbool.h>
#include <stdint.h>
#include <string.h>

#include "cleanup.h"

#define NEXT_COMMANDS_MAX 32U
#define JOINED_MAX 16U
#define PURPOSE_SIZE 512U
#define QUOTATIONS_MAX 8U
#define QUOTED_LINES_MAX 8U   /* the last ones are kept */
#define QUOTED_LINE_SIZE 400U /* a longer line is cut */

typedef struct NextCommand {
        const char *command;
        const char *host; /* NULL: the host that gave the answer */
        const char *text; /* the words that go with the command: its purpose or its condition */
} NextCommand;

typedef struct NextCommands {
        NextCommand *items;
        size_t n_items;
} NextCommands;

typedef struct Quotation {
        const char *source; /* the program that wrote the lines */
        const char *host;   /* NULL: the host that gave the answer */
        char *const *lines;
        bool restricted; /* the lines may hold secrets, so only root and operators see them */
} Quotation;

typedef struct Error {
        const char *text;
        const char *host;   /* where it happened; NULL if that is no single host, or unknown */
        bool several_hosts; /* no field: it joins the failures of different hosts */
        Quotation *evidence;
        size_t n_evidence;
        NextCommands next;
        char *const *joined; /* the first words of each sentence that fail_also() has appended; may be NULL */
} Error;

/* The result of advise() or quote() (advice.h). It must be an argument of exactly one message, which frees it. */
typedef struct Phrase Phrase;

/* An Error that is only a sentence; and `error`, or else strerror(r). Both are borrowed until the block ends. */
#define PLAIN(sentence) (&(const Error){ .text = (sentence) })
#define CAUSE(error, r) ((const Error *) ((error) ?: PLAIN(strerror(abs(r)))))

/* Returns the sentence of CAUSE() without its data, for a log or a terminal. */
const char *error_text(const Error *error, int r);

/* Returns a new Error, or NULL if memory runs out. An argument that is a NULL Error or Phrase adds nothing. */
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
 * the first error, and appends the sentence to *reterr unless it is there already. The data is kept in any case. */
int fail_also(Error **reterr, int first, int r, const Error *why);

/* These return a copy, within the limits above; NULL for NULL, and if memory runs out. error_reword() gives the copy
 * another sentence. The original may be anybody's, such as the answer of a host. */
Error *error_copy(const Error *error);
Error *error_reword(const Error *error, const char *text);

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

/* Notes the error in its slot, and returns its sentence. */
const char *error_part(ErrorPart *slot, uintptr_t error, bool owned);
Error *error_format(ErrorPart parts[static PARTS_MAX], const char *format, ...) _printf_(2, 3);
int fail_format(ErrorPart parts[static PARTS_MAX], Error **reterr, int r, const char *format, ...) _printf_(4, 5);

/* Each argument that is an Error or a Phrase is replaced by its sentence, so the compiler still checks the format. The
 * slots count from the last argument, since C does not say in which order arguments are evaluated. */
/* clang-format off */
#define WITH_PARTS(call) ({ ErrorPart _parts[PARTS_MAX] = {}; call; })
#define PART(i, x) _Generic((x),                                                                                       \
        Error *: error_part(_parts + (i), (uintptr_t) (x), false),                                                     \
        const Error *: error_part(_parts + (i), (uintptr_t) (x), false),                                               \
        Phrase *: error_part(_parts + (i), (uintptr_t) (x), true),                                                     \
        default: (x))
#define PARTS_0(...)
#define PARTS_1(x, ...) , PART(0, x) PARTS_0(__VA_ARGS__)
#define PARTS_2(x, ...) , PART(1, x) PARTS_1(__VA_ARGS__)
#define PARTS_3(x, ...) , PART(2, x) PARTS_2(__VA_ARGS__)
#define PARTS_4(x, ...) , PART(3, x) PARTS_3(__VA_ARGS__)
#define PARTS_5(x, ...) , PART(4, x) PARTS_4(__VA_ARGS__)
#define PARTS_6(x, ...) , PART(5, x) PARTS_5(__VA_ARGS__)
#define PARTS_7(x, ...) , PART(6, x) PARTS_6(__VA_ARGS__)
#define PARTS_8(x, ...) , PART(7, x) PARTS_7(__VA_ARGS__)
#define PARTS_9(x, ...) , PART(8, x) PARTS_8(__VA_ARGS__)
#define PARTS_10(x, ...) , PART(9, x) PARTS_9(__VA_ARGS__)
#define PARTS_11(x, ...) , PART(10, x) PARTS_10(__VA_ARGS__)
#define PARTS_12(x, ...) , PART(11, x) PARTS_11(__VA_ARGS__)
#define PARTS_COUNT(f, a, b, c, d, e, g, h, i, j, k, l, m, n, ...) PARTS_##n
#define PARTS_JOIN(parts, format, ...) format parts(__VA_ARGS__)
#define PARTS_FORMAT(...) PARTS_JOIN(PARTS_COUNT(__VA_ARGS__, 12, 11, 10, 9, 8, 7, 6, 5, 4, 3, 2, 1, 0), __VA_ARGS__)
/* clang-format on */
