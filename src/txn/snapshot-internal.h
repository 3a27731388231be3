/* SPDX-License-Identifier: LGPL-2.1-or-later */
#pragma once

#include "tree.h"

#define SNAPSHOT_FILES "files"

/* Tells the observer of one change, unless it concerns only a directory or a time. Either entry may be NULL. */
void snapshot_report_change(const char *path, const TreeEntry *from, const TreeEntry *to, bool undo);

/* Loads the entries of a snapshot. *ret_roots (may be NULL) is a string vector. A content that is damaged is noticed
 * where it is copied: it has not the digest that the entry says. */
int snapshot_load(const char *path, Tree **ret, char ***ret_roots, Error **reterr) _must_check_;
