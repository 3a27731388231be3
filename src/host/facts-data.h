/* SPDX-License-Identifier: LGPL-2.1-or-later */
#pragma once

#include "deephaven/yaml/config-yaml.h"
#include "protocol/host-facts.h"

/* These describe etcd's data on this host. `c` is NULL if the host has no usable config.yaml. */
void data_add_directory(HostFacts *facts, const ConfigYaml *c);
MemberIdentity data_read_identity(const ConfigYaml *c);

/* The data directory must be in `facts` already. */
void data_add_removed_members(HostFacts *facts);

/* Returns the fact `data_directories`. Caller frees. */
json_t *data_list_directories(void);
