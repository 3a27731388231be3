/* SPDX-License-Identifier: LGPL-2.1-or-later */
#pragma once

/* Fills an empty data directory of etcd, as root, though the directory above it belongs to the user etcd. All is
 * written in a directory that only root can enter, and moved into place as a whole: nobody is led elsewhere by a
 * link, and etcd finds either an empty directory or a complete one. What fills is for a process of its own. */

#include "basic/error.h"

/* Fills the data directory with a copy of the directory `from`: files and directories, with owner, mode and time of
 * change. -ELOOP where a symbolic link is in it. */
int data_fill_copy(const char *path, const char *from, Error **reterr) _must_check_;

typedef struct FillProgram {
        char *const *argv; /* "--data-dir DIRECTORY" is added */
        uid_t uid;         /* the owner of the result */
        gid_t gid;

        /* If set, this checks the program's input while the program runs. A failure discards the result. */
        int (*check)(void *userdata, Error **reterr);
        void *userdata;
} FillProgram;

/* Fills the data directory by running a program. */
int data_fill_run(const char *path, const FillProgram *program, Error **reterr) _must_check_;

/* Frees the disk space left in use by a call that was killed. */
void data_fill_forget(const char *path);

/* Copies the folder "member" of an open data directory into a folder that only root can reach. Nothing is synced.
 * `similar` is NULL, or a file that is much like the database. It is used up: only the differences are written. */
int data_copy_member(int from, const char *to, const char *similar, Error **reterr) _must_check_;
