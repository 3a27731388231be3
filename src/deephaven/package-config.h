/* SPDX-License-Identifier: LGPL-2.1-or-later */
#pragma once

/* The layout of the package's server half is not documented, so a member's configuration is known by its content. */

#include "package-archive.h"
#include "yaml/config-yaml.h"

/* Returns the configuration if the entry is one, else NULL. A template, whose URLs are placeholders, is none. */
ConfigYaml *package_entry_read_config(const PackageEntry *e) _must_check_;
