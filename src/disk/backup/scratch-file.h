/* SPDX-License-Identifier: LGPL-2.1-or-later */
#pragma once

/* A backup that is unpacked, fetched or read from a pipe lies for a while in a file that only root can read. The file
 * of a process that has died is removed when the next one is made. */

#include <stdint.h>

#include "basic/error.h"

/* The prefix of the file name of a temporary copy of a backup, such as one that was read from a pipe. */
#define SCRATCH_FILE_PREFIX ".scratch.dhetcd-"

typedef struct ScratchFile {
        char *path; /* NULL: there is no file, and `fd` has no meaning */
        int fd;
} ScratchFile;

int scratch_file_open(const char *dir, ScratchFile *ret, Error **reterr) _must_check_;
void scratch_file_done(ScratchFile *f);

/* Removes the file when the process exits, or when a signal that it does not ignore ends it. A process may call this
 * for one file, which must be static. */
void scratch_file_remove_at_exit(ScratchFile *f);

/* Both return -ENOSPC rather than take the room that a member on the same file system needs for its next WAL files. */
int scratch_file_check_room(const ScratchFile *f, uint64_t bytes, Error **reterr) _must_check_;
int scratch_file_append(const ScratchFile *f, const void *data, size_t size, Error **reterr) _must_check_;
