/* SPDX-License-Identifier: LGPL-2.1-or-later */
#pragma once

#include "host/method.h"

/* start, stop, restart, enable or disable dh-etcd.service; the timeout is of systemd's job. -EIO names its last lines.
 * */
int manage_unit(const Call *c, const char *verb, uint64_t timeout, char **reterr) _must_check_;
