/* SPDX-License-Identifier: LGPL-2.1-or-later */
#pragma once

#include "engine/work.h"

/* Explains the cluster's active alarms. Returns 1 if there are any, 0 if not, or an error of etcd-client.h. */
int alarms_find(Work *w, Error **ret, Error **reterr) _must_check_;
