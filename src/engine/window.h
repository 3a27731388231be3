/* SPDX-License-Identifier: LGPL-2.1-or-later */
#pragma once

/* The window of a job that may not go on for ever (--until): what is not promoted by its end is rolled back, and no
 * step is begun when the promotion could not be reached in it. After the promotion there is no end: it only goes
 * forward. */

#include "work.h"

/* How long `step` and all that follow it up to the last promotion take, as the steps foresee it; 0 for those behind it.
 * Microseconds. */
uint64_t window_needed(Work *w, const char *step);

/* Returns the microseconds until the end of the window, or 0 if it has ended or the job has none. */
uint64_t window_left(const Work *w);

/* Returns -ETIME if the time needed exceeds the rest of the window. */
int window_check(Work *w, const char *step, Error **reterr) _must_check_;

/* A clock that was ahead can start a scheduled job early. If the job has changed nothing yet and its time has not come,
 * this waits for up to a minute, or else returns -ETIME. */
int window_check_start(Work *w, Error **reterr) _must_check_;

/* Schedules SIGTERM for this process at the window's end, as if the operator canceled then. */
int window_arm(const Work *w) _must_check_;

/* Records what has interrupted the job, if it is of a type that is repeated within its window. `cause` is as in
 * JobNotes.interrupted, and `usec` is when the job was last known to be running. */
void window_note_interruption(Work *w, const char *cause, uint64_t usec);

/* Returns -ECANCELED, with Work.given_up as the cause. */
int work_fail_given_up(const Work *w, Error **reterr) _must_check_;

/* Why the transaction was canceled, as a sentence that the caller frees; NULL where it was not the window's end. */
Error *window_canceled(const Work *w);
