/* SPDX-License-Identifier: LGPL-2.1-or-later */
#pragma once

/* Decides what is secret in the output of scripts and in diffs. A secret is recognized by its name, as in
 * DH_LDAP_PASSWORD= or -Dx.password=, by its place in a URL, by the form of a private key, or because it has been added
 * to a Secrets. An unknown or encoded password without such a context is not recognized. */

#include <stdbool.h>
#include <stddef.h>

#include "basic/cleanup.h"
#include "basic/config.h"
#include "cnf/cluster-cnf.h"

#define SECRET_MASK "[masked]"
#define SECRET_LINE_SIZE 8192U

typedef struct Secrets {
        char **passwords;
        unsigned key_lines;    /* for how many more lines the text of a private key is expected */
        bool in_key_text;      /* some of that text has been seen */
        unsigned secret_parts; /* how many more parts of a long line belong to one secret, and are masked whole */
} Secrets;

void secrets_done(Secrets *s);

/* Adds the first line of `text` as a password. */
void secrets_add(Secrets *s, const char *text);

/* These add the passwords of a configuration package, and those of this host's client directories, package and
 * installed cluster.cnf. Files that cannot be read are skipped. */
void secrets_add_package(Secrets *s, const char *path);
void secrets_add_host(Secrets *s);

/* Returns whether even a number or a boolean may be a secret under this name. */
bool name_suggests_secret(const char *name);

/* These return whether the text of a configuration file, or a file, is or contains a secret. The hash of such a file
 * must not be logged, because a reader of the journal could test guesses against it. */
bool text_has_secret(const char *text);
bool file_has_secret(const char *path);

/* Adds the secrets in the text of a configuration file, or in a diff of it. */
void secrets_add_text(Secrets *s, const char *text);

/* These add what the scripts and the installer are given: every answer that Answer= takes from a file, and the secrets
 * in the other answers, in Environment= and in cluster.cnf. */
void secrets_add_settings(Secrets *s, const Config *config);
void secrets_add_cnf(Secrets *s, const ClusterCnf *cnf);

/* Returns the next line of the output with its secrets masked. A NUL becomes a space. Caller frees. */
char *secrets_mask(Secrets *s, const char *line, size_t size);

/* Returns where to divide a line that has filled its buffer, so that no secret is cut in two or separated from its
 * name. Pass both parts to secrets_mask(). */
size_t secrets_find_break(Secrets *s, const char line[static SECRET_LINE_SIZE]);
