/* SPDX-License-Identifier: LGPL-2.1-or-later */
#pragma once

/* JSON that root keeps for itself: jobs, plans, locks, notes. */

#include "basic/json-util.h"

/* Reads a JSON object or array. Returns -EBADMSG for anything else, and -ENOENT, without a text, if there is no
 * file. */
int json_file_read(const char *path, json_t **ret, char **reterr) _must_check_;

/* Writes the file durably, readable only by root. A NULL value or path is -ENOMEM, so that a caller need not check what
 * it has just made. */
int json_file_write(const char *path, const json_t *v, char **reterr) _must_check_;
