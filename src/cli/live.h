/* SPDX-License-Identifier: LGPL-2.1-or-later */
#pragma once

/* The picture of a running job that a terminal shows: fed with the journal's lines, drawn as text. It knows neither
 * terminal nor journal. */

#include "cli.h"
#include "journal-follow.h"

typedef struct Live Live;

Live *live_new(const char *job);
Live *live_free(Live *l);
DEFINE_CLEANUP(Live *, live_free)

/* Stops the clock when the job has ended, until it resumes, if ever. */
void live_end(Live *l, uint64_t usec);

void live_feed(Live *l, const JournalLine *line);

/* What the job does now, as the daemon says: shown where that is not the newest line. */
void live_status(Live *l, const char *text);

/* Returns at most `height` lines (3 or more) of at most `width` columns, each ended by a newline; `now` is
 * CLOCK_REALTIME. Colours where descriptor `fd` has them. */
char *live_draw(const Live *l, size_t width, size_t height, uint64_t now, int fd);
