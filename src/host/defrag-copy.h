/* SPDX-License-Identifier: LGPL-2.1-or-later */
#pragma once

#include "method.h"

#define DEFRAG_FOLDER ".dhetcd-defrag" /* in etcd's data directory */

/* "dhetcd-host defrag check|run DATA-DIR PROGRAM", the main process of dhetcd-etcd-defrag.service. It runs as the user
 * of etcd, so root neither follows a link nor parses a file of that account. PROGRAM is etcdutl or etcdctl. Returns an
 * exit status, and prints its result as the last line. */
int defrag_copy_main(const char *verb, const char *data_dir, const char *program);

/* For Undo: removes the copy that an interrupted call of this job has left. */
int defrag_forget(const Call *c, Error **reterr) _must_check_;
