/* SPDX-License-Identifier: LGPL-2.1-or-later */
#pragma once

#include "cleanup.h"

/* The error convention of the whole tree.
 *
 * A function that can fail returns a negative errno; 0 or more is success, and > 0 is documented at the
 * prototype. Where an operator will read the failure, it also takes `Error **reterr`: on failure, and only
 * then, *reterr is set to a sentence of its own (cause, host, then the command that fixes it); the caller
 * frees it. reterr may be NULL. A text that is already there is replaced. Functions of basic, bus, etcd, txn
 * and host never log above debug. */

typedef char Error;

/* Sets *reterr and returns `error`, which must be negative: a zero or positive one is a mistake of the caller and
 * becomes -ENOTRECOVERABLE, so that an error path can never return success. */
int fail(Error **reterr, int error, const char *format, ...) _printf_(3, 4);

/* Puts "context: " in front of the text in *reterr (strerror(error) where there is none) and returns `error`. */
int fail_prefix(Error **reterr, int error, const char *format, ...) _printf_(3, 4);

/* As fail(), for an error of read_file(): names the path and the cause, which for -EFBIG is the limit `max`. */
int fail_to_read(Error **reterr, int error, const char *path, size_t max);

/* Collects the errors of independent attempts: `first` is the result so far, `error` and `why` are this attempt's.
 * Returns the first error, and appends the text to *reterr unless it is there already. */
int fail_also(Error **reterr, int first, int error, const char *why);

/* For messages: `text`, or strerror(error) where it is NULL. Borrowed, never NULL. */
const char *error_text(const char *text, int error);
