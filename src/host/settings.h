/* SPDX-License-Identifier: LGPL-2.1-or-later */
#pragma once

/* The shared settings of config.yaml (deephaven/yaml/config-settings.h) on their way from a member to a new node. The
 * method Settings answers { "values": SETTINGS, "files": { ID: Base64 } }; Unpack takes that as "settings". */

#include "etcd-account.h"
#include "protocol/host-facts.h"
#include "stage.h"

#define SETTINGS_FILES_SIZE_MAX (640U * 1024U) /* of all together: a request may have 1 MiB */

/* ---- read-settings.c ---- */

/* Sets the facts config.all_settings and config.settings_error. */
void settings_add_facts(HostFacts *facts, const UnitState *unit, const char *config_text, size_t size);

/* Reads a file that config.yaml names. Unless only root can change config.yaml, a file that etcd may not read is
 * refused: root would otherwise fetch any secret for that account. `etcd` is NULL if the account does not exist. */
int settings_file_read(const ServiceAccount *etcd, const char *path, char **ret, size_t *ret_size,
                       Error **reterr) _must_check_;

/* ---- adopt-settings.c ---- */

/* Gives the copy of config.yaml the request's "settings", if it has any, and puts their files beside it. */
int settings_adopt(const Call *c, const Stage *s, Error **reterr) _must_check_;
