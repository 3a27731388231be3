/* SPDX-License-Identifier: LGPL-2.1-or-later */
#pragma once

/* Reads lines back from the journal, newest last; made printable, each at most 1 KiB and all together at most 128 KiB
 * (the oldest go first). *ret is NULL where there are none. */

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>
#include <systemd/sd-journal.h>

#include "basic/cleanup.h"

/* Returns an unaltered copy of a field of the current entry, or NULL. */
char *journal_get_field(sd_journal *j, const char *name);

/* What the processes of a unit printed, in all of its runs. *ret_earlier: so many lines are left out, counted up to
 * JOURNAL_EARLIER_MAX. */
#define JOURNAL_EARLIER_MAX 10000U
int journal_read_output(const char *unit, size_t max, char ***ret, size_t *ret_earlier) _must_check_;

/* Returns when journald stored the unit's newest line (CLOCK_REALTIME); 0 if there is none or it cannot be read. */
uint64_t journal_last_output(const char *unit);

/* What a unit printed, and what systemd said of it, since then (CLOCK_REALTIME). */
int journal_read_unit(const char *unit, uint64_t since, size_t max, char ***ret) _must_check_;

/* Reads the newest message that root has logged with this MESSAGE_ID and DHETCD_UNIT after `since`. */
int journal_read_event(const char *message_id, const char *unit, uint64_t since, char ***ret) _must_check_;

/* Returns true if journald certainly drops entries at the level of a job's steps. Logs one to find out. Needs root. */
bool journal_drops_steps(void);

/* Returns why a reboot erases this host's journal, "runtime" or "tmpfs". Returns NULL if it is not known to. */
const char *journal_why_volatile(void);
