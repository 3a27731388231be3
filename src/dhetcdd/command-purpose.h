/* SPDX-License-Identifier: LGPL-2.1-or-later */
#pragma once

/* A command's purpose is written to stand before the command: "If it is lost, first run here". The account shows it
 * behind the command, where the words that only lead to the command would end the line in mid-sentence. */

/* Returns how many bytes of the purpose stand by themselves; 0 if none do. `purpose` may be NULL. */
int command_purpose_length(const char *purpose);
