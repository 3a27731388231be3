/* SPDX-License-Identifier: LGPL-2.1-or-later */
#pragma once

/* Compares the new nodes with what all members have in common, by HostFacts.outline. */

#include "work.h"

/* Tells the plan and the journal what the new nodes will not get, and why. */
void outline_announce(Work *w);

/* Adds the members' listen-*-urls to the values for a new node's config.yaml. */
void outline_add_urls(Work *w, const Host *node, json_t *values);

/* After the addition, these list the settings and drop-ins that all members have and a new node lacks, and the
 * settings that a new node has and no member has. They return NULL for nothing. Caller frees. */
char *outline_list_missing(Work *w);
char *outline_list_extra(Work *w);
