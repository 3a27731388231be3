/* SPDX-License-Identifier: LGPL-2.1-or-later */
#pragma once

/* JSON that root keeps for itself: jobs, plans, locks, notes. Every object is stored with the version of its format,
 * as the member "format", which callers neither set nor see. */

#include "error.h"
#include "json-util.h"

/* The format that this release writes, and the newest that it reads. It is raised only when an earlier release would
 * misread a record; a new member that an earlier release may ignore needs no new format. */
#define RECORD_FORMAT 1

/* Checks and removes the "format" of a record that was read from `path`. A record without one is of 1.0.0 or earlier.
 * Returns -EPROTONOSUPPORT for a newer format, and -EBADMSG for an invalid one. */
int record_take_format(json_t *record, const char *path, Error **reterr) _must_check_;

/* Returns a shallow copy of an object with "format" as its first member. */
json_t *record_with_format(const json_t *record);

/* Reads a JSON object or array. Returns -EBADMSG for anything else, -EPROTONOSUPPORT for an object of a newer format,
 * and -ENOENT, without a text, if there is no file. */
int json_file_read(const char *path, json_t **ret, Error **reterr) _must_check_;

/* Returns -EILSEQ if a key or a string is not UTF-8. The error names the key, but never quotes a value. */
int json_check_text(const json_t *v, Error **reterr) _must_check_;

/* Like json_dumps(), for JSON that leaves the process. Fails as json_check_text() does, so that text which was not
 * checked where it entered is neither altered nor stored. */
int json_encode(const json_t *v, size_t flags, char **ret, Error **reterr) _must_check_;

/* Writes the file durably, readable only by root. */
int json_file_write(const char *path, const json_t *v, Error **reterr) _must_check_;
