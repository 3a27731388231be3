/* SPDX-License-Identifier: LGPL-2.1-or-later */
#pragma once

/* Applies text_keep_words() to standard output and standard error from now on, while they go to a terminal. */
void word_wrap_begin(void);
