/* SPDX-License-Identifier: LGPL-2.1-or-later */
#pragma once

#include "command-line.h"

/* The last of `verbs` has no name. The overview fits a screen of 80 by 24. */
void help_overview(const Verb *verbs);
void help_all(const Verb *verbs);
void help_verb(const Verb *verb);
