/* SPDX-License-Identifier: LGPL-2.1-or-later */
#pragma once

/* Copy, check, replace: what a call changes of a host's configuration it changes in copies, and only when all is well
 * do the files that differ replace the host's, each by a rename. */

#include "method.h"

typedef struct Stage {
        char *snapshot; /* before the step */
        char *copies;   /* host/JOB/copies: the copy of /A/B is below it at A/B */
        char **roots;   /* without links */
        bool isolated;  /* its scripts can leave no trace on the host; see scripts/isolation.h */
} Stage;

void stage_done(Stage *s);

/* Works on the copies. Called again where somebody has changed a file of the host meanwhile: on new copies. */
typedef int (*StageWork)(const Call *c, const Stage *s, Error **reterr);

typedef enum StageEnd {
        STAGE_REPLACE, /* the host's files become what was made */
        STAGE_EDIT,    /* the same for work that runs no script, and so may be repeated after a failure */
        STAGE_KEEP,    /* what was made is kept, for stage_replace() in a later step */
} StageEnd;

/* Does the work on copies and applies the result to the host. Returns the number of files changed. Resumes if repeated
 * after a crash. */
int stage_run(const Call *c, StageWork work, StageEnd end, Error **reterr) _must_check_;

/* Does the work on copies, checks that the result could be applied to the host, and discards it. */
int stage_rehearse(const Call *c, StageWork work, Error **reterr) _must_check_;

/* Does the work on copies, with isolated scripts, and discards the result. The stage has no snapshot. */
int stage_try(const Call *c, StageWork work, Error **reterr) _must_check_;

/* Applies the files that an earlier step of the job prepared. Returns 0 if there are none. */
int stage_replace(const Call *c, const char *step, Error **reterr) _must_check_;

/* Makes the copy of a path what it was before the step, which may be nothing. Links are followed in the copies. */
int stage_reset(const Stage *s, const char *path, Error **reterr) _must_check_;

/* Logs the files that were left alone because somebody else has changed them. */
void stage_log_kept(const Call *c, char *const *kept);

/* Where the copy of a path of the host is, its links followed as the host would follow them. -ENOENT where it has none,
 * -EXDEV where it lies outside of what is copied. Caller frees. */
int stage_path(const Stage *s, const char *path, char **ret, Error **reterr) _must_check_;

/* The same in a directory of another account: -EXDEV where a link in it leads out of it. */
int stage_path_below(const Stage *s, const char *dir, const char *path, char **ret, Error **reterr) _must_check_;

/* The same where another account may have made the links: such a link may only lead to that account's own file, else
 * -EPERM. */
int stage_path_of_account(const Stage *s, const char *path, char **ret, Error **reterr) _must_check_;
