/* SPDX-License-Identifier: LGPL-2.1-or-later */
#pragma once

/* A script has no business with etcd's data, and sees an empty file system in its place. But it may check that the
 * folders are there, and whose they are. So its unit gets empty folders like the host's. */

#define DATA_FOLDERS_VARIABLE "DHETCD_DATA_FOLDERS"

/* Returns the assignment for the unit's environment that describes the host's folders. Caller frees. */
char *data_folders_describe(void);

/* In the script's unit: makes the folders that the environment describes, as far as that is possible. */
void data_folders_make(void);
