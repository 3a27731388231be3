/* SPDX-License-Identifier: LGPL-2.1-or-later */
#pragma once

/* The file "endpoints" of a client folder. The vendor documents one URL a line; commas and blanks separate entries
 * too, and "#" begins a comment. An edit leaves every byte alone that it does not have to change. */

#include <stdbool.h>

#include "basic/error.h"

#define ENDPOINTS_SIZE_MAX 8192U

/* Sets *ret to the entries as https://HOST:PORT, in their order; NULL if there is none. Returns the number of entries
 * that are no such endpoint, and are left out. */
int endpoints_split(const char *text, char ***ret);

/* Returns the text between the first two entries if that is a plain separator, else NULL. Caller frees. */
char *endpoints_separator(const char *text);

/* Appends https://HOST:PORT behind the last entry, with the file's own separator; a file with fewer than two entries
 * gets `separator`. The scheme is left out if the last entry has none. Replaces *text. */
void endpoints_append(char **text, const char *url, const char *separator);

/* Removes the entries for whose URL `drop` returns true, each with one separator. Edits the text in place. */
void endpoints_remove(char *text, bool (*drop)(const char *url, const void *userdata), const void *userdata);

/* Reads the client URLs that this host's root client has, one at least. */
int root_client_endpoints(char ***ret, Error **reterr) _must_check_;
