/* SPDX-License-Identifier: LGPL-2.1-or-later */
#pragma once

/* Sockets in the file system, between two of dhetcd's own processes. `type` is that of socket(). */

#include "cleanup.h"

/* Limits each later accept(), connect(), send and receive. An accepted connection needs its own limit. */
int unix_socket_set_timeout(int fd, unsigned seconds) _must_check_;

/* Both return the descriptor. */
int unix_socket_listen(const char *path, int type) _must_check_;
int unix_socket_connect(const char *path, int type, unsigned seconds) _must_check_;
