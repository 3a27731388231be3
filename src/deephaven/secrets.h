/* SPDX-License-Identifier: LGPL-2.1-or-later */
#pragma once

/* Masks passwords and private keys in the output of Deephaven's scripts, which may trace their commands. This is best
 * effort: an unknown or encoded password is not recognized. */

#include <stdbool.h>
#include <stddef.h>

#include "basic/cleanup.h"
#include "basic/config.h"
#include "cnf/cluster-cnf.h"

#define SECRET_MASK "[masked]"
#define SECRET_LINE_SIZE 8192U

typedef struct Secrets {
        char **passwords;
        unsigned key_lines; /* for how many more lines the text of a private key is expected */
        bool in_key_text;   /* some of that text has been seen */
} Secrets;

void secrets_done(Secrets *s);

/* Adds the first line of `text` as a password. */
void secrets_add(Secrets *s, const char *text);

/* These add the passwords of a configuration package, and those of this host's client directories and package. Files
 * that cannot be read are skipped. */
void secrets_add_package(Secrets *s, const char *path);
void secrets_add_host(Secrets *s);

/* Returns whether the name of a setting, or a prompt, has a word such as "password" or "token". */
bool secret_is_suggested(const char *name);

/* These add what the scripts and the installer are given: every answer that Answer= takes from a file, and those other
 * answers, variables of Environment= and settings of cluster.cnf whose prompt or name suggests a password. */
void secrets_add_settings(Secrets *s, const Config *config);
void secrets_add_cnf(Secrets *s, const ClusterCnf *cnf);

/* Returns the next line of the output with its secrets masked. A NUL becomes a space. Caller frees. */
char *secrets_mask(Secrets *s, const char *line, size_t size);

/* Returns where to divide a line that has filled its buffer, so that no secret is cut in two. */
size_t secrets_find_break(const Secrets *s, const char line[static SECRET_LINE_SIZE]);
