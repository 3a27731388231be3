/* SPDX-License-Identifier: LGPL-2.1-or-later */
#pragma once

/* What is at some paths ("roots": directories, files, symlinks, or nothing at all) and below them, and copies of it.
 * Private to snapshot*.c.
 *
 * Other accounts may write there. So everything is reached by the descriptor of the directory that it is in, and no
 * link is followed; only regular files, directories and symlinks count; and what else lies there is passed over, as are
 * a file below a root that never stands still, and what is beyond 20,000 entries and 1 GiB: nobody can hold up a job.
 * Hard links are files of their own. */

#include <stdbool.h>
#include <sys/stat.h>

#include "basic/error.h"
#include "basic/digest.h"

typedef struct TreeEntry {
        char *path;                    /* absolute, as the host has it */
        struct stat st;                /* st_mode is 0 where nothing is; st_size that of a file, or 0 */
        char content[DIGEST_HEX_SIZE]; /* of a file's content, or a link's target */
        char xattrs[DIGEST_HEX_SIZE];
} TreeEntry;

typedef struct Tree {
        TreeEntry *entries; /* a directory before what is in it, a tree in one piece; an absent root is one too */
        size_t n, room;
        size_t n_omitted;    /* files and directories that kept changing or exceeded the limits */
        char *first_omitted; /* the first of them, with the reason */
} Tree;

Tree *tree_free(Tree *t);
DEFINE_CLEANUP(Tree *, tree_free)

typedef struct TreeCopy {
        const char *to;      /* the copy of /A/B is below it at A/B; nothing may be there but folders on the way */
        bool sync;           /* durably, but for the folder `to` itself */
        const char *like_at; /* a copy whose files are linked instead where they are the same, or NULL */
        const Tree *like;
} TreeCopy;

/* Reads the roots: absolute, without "." and "..", none twice, none inside another (-EINVAL). `at`: "", or where a copy
 * of them is that is read instead. `copy` may be NULL. */
int tree_read(const char *at, char *const *roots, const TreeCopy *copy, Tree **ret, Error **reterr) _must_check_;

/* The same without the contents, of which nothing is read: they stay "". */
int tree_list(const char *at, char *const *roots, Tree **ret, Error **reterr) _must_check_;

/* Reads one entry of an open directory, not recursively; `path`, for messages, is borrowed. What is too
 * large, or changes all the time, has a content that no other entry has. */
int tree_inspect(int dir_fd, const char *name, const char *path, TreeEntry *ret, Error **reterr) _must_check_;

/* Makes `name` in the open directory what the copy of the entry below `at` is: -EBADMSG where that has another content
 * by now. tree_set_metadata(): its owner, mode, extended attributes and times alone, of something that is open. */
int tree_put_leaf(const char *at, const TreeEntry *e, int dir_fd, const char *name) _must_check_;
int tree_set_metadata(const char *at, const TreeEntry *e, int fd) _must_check_;

void tree_digest(const Tree *t, char ret[static DIGEST_HEX_SIZE]);
const TreeEntry *tree_find(const Tree *t, const char *path); /* borrowed; NULL where none */

/* Goes through two trees side by side: the entries of the next path, one of them NULL where the other tree alone has
 * it. `at` begins as zeros; false at the end. */
bool tree_next(const Tree *a, const Tree *b, size_t at[static 2], const TreeEntry **ret_a, const TreeEntry **ret_b);

static inline bool tree_is_there(const TreeEntry *e) {
        return e && e->st.st_mode != 0;
}

/* What differs between two entries that are there, as a string constant; NULL where nothing does. */
const char *tree_difference(const TreeEntry *a, const TreeEntry *b);

static inline bool tree_is_file_or_link(const TreeEntry *e) {
        return e && (S_ISREG(e->st.st_mode) || S_ISLNK(e->st.st_mode));
}

/* Describes how a file or link has changed. Returns NULL for directories, and if only a time differs. */
const char *tree_file_change(const TreeEntry *a, const TreeEntry *b);
#define TREE_TIME_DIFFERS "modification time"
#define TREE_XATTRS_DIFFER "extended attributes"
