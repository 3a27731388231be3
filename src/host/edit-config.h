/* SPDX-License-Identifier: LGPL-2.1-or-later */
#pragma once

/* What calls change in the copies. */

#include "stage.h"

char *call_package_path(const Call *c);

/* Edits config.yaml as given by {KEY: value, or null to remove it}. */
int edit_config(const Stage *s, const json_t *values, Error **reterr) _must_check_;

/* Fails unless the host's own config.yaml has these values. */
int edit_config_prove(const json_t *values, Error **reterr) _must_check_;
