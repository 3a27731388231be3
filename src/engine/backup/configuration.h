/* SPDX-License-Identifier: LGPL-2.1-or-later */
#pragma once

#include "disk/backup/backup-file.h"
#include "engine/work.h"
#include "protocol/backup-catalog.h"

/* Writes FOLDER/configuration.tar: all that is needed to use the snapshot beside it, as this host has it now. */
int configuration_save(Work *w, const char *folder, const BackupDescription *about, uint64_t etcd_cluster_id,
                       Error **reterr) _must_check_;

/* Returns the number of the address's server in the backup's package, or 0 if it has none. */
unsigned configuration_node_number(const Backup *b, const char *address);
