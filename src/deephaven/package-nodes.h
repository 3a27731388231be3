/* SPDX-License-Identifier: LGPL-2.1-or-later */
#pragma once

#include "package.h"

/* Checks that a generated package is for this cluster, and lists these addresses in this order. A package in which no
 * nodes are recognized passes, because only the packager can tell. */
int package_check_nodes(const PackageInfo *package, const char *cluster_id, char *const *nodes,
                        Error **reterr) _must_check_;
