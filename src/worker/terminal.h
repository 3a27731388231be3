/* SPDX-License-Identifier: LGPL-2.1-or-later */
#pragma once

/* "dhetcd-worker terminal DEVICE PROGRAM [ARGUMENT]...": executes the program with the device, unless that is empty, as
 * its controlling terminal and standard input. Its output goes to the FIFO that $DHETCD_OUTPUT names.
 * Returns an exit status if the program cannot be executed. */
int terminal_exec(const char *device, char *const *argv);
