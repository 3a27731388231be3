/* SPDX-License-Identifier: LGPL-2.1-or-later */
#pragma once

#include "engine/work.h"

/* Runs the vendor's script that enables and starts etcd on a new node, for the present step. */
int start_node(Work *w, Host *node, Error **reterr) _must_check_;

/* Checks once that dh-etcd is active and enabled there. -EHOSTDOWN may pass, -EUCLEAN does not. */
int start_check_unit(Work *w, Host *node, Error **reterr) _must_check_;
