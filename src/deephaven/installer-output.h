/* SPDX-License-Identifier: LGPL-2.1-or-later */
#pragma once

/* The installer's lines are shown, and never judged: the vendor documents none of them. */

#include <stddef.h>

#define INSTALLER_LINE_SIZE_MAX 2048U

/* A line without its end, as it was written: owned and printable (no escape sequences). */
char *installer_line_clean(const char *text, size_t size);
