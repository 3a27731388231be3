/* SPDX-License-Identifier: LGPL-2.1-or-later */
#pragma once

#include "host/etcd-account.h"

/* Restores the owners that OwnDataDirectory changed in the call's step. Returns 1 if there were any. */
int owners_restore(const Call *c, Error **reterr) _must_check_;

/* Gives the data directory to etcd. Without `noted` the undo leaves the owners alone, as for data that the job made. */
int data_directory_give(const Call *c, const char *path, const ServiceAccount *etcd, bool noted,
                        Error **reterr) _must_check_;
