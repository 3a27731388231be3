/* SPDX-License-Identifier: LGPL-2.1-or-later */
#pragma once

/* Shows on a terminal that a blocking call is still running: after two seconds the text, then a dot every second.
 * The caller prints nothing until waiting_end(). Returns NULL if nothing will be shown. */
typedef struct Waiting Waiting;

Waiting *waiting_begin(const char *text);
void waiting_end(Waiting *w);
