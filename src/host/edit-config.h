/* SPDX-License-Identifier: LGPL-2.1-or-later */
#pragma once

/* What calls change in the copies. */

#include "deephaven/yaml/config-yaml.h"
#include "stage.h"

char *call_package_path(const Call *c);

/* Reads the copy of config.yaml. */
int stage_read_config(const Stage *s, ConfigYaml **ret, Error **reterr) _must_check_;

/* Edits config.yaml as given by {KEY: value, or null to remove it}. */
int edit_config(const Stage *s, const json_t *values, Error **reterr) _must_check_;

/* Fails unless the host's own config.yaml has these values. */
int edit_config_prove(const json_t *values, Error **reterr) _must_check_;
