/* SPDX-License-Identifier: LGPL-2.1-or-later */
#pragma once

#include "engine/work.h"

/* Refuses a new node that this host's member would reach from an address that its peer certificate lacks. etcd rejects
 * such a connection. It happens where host names lead to a management network. */
int preflight_check_network(Work *w, Error **reterr) _must_check_;
