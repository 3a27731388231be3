/* SPDX-License-Identifier: LGPL-2.1-or-later */
#pragma once

/* The drop-in that makes dh-etcd.service wait for the file systems that hold its data. Without it, a disk that is
 * mounted late lets etcd start on the empty mount point, and a majority of such members forms a new cluster. */

#include "method.h"

/* Brings the drop-in in line with config.yaml and the current mounts. A host with all data on the root file system has
 * none. etcd is not restarted, and Undo reverts the change. */
int mount_drop_in_update(const Call *c, Error **reterr) _must_check_;
