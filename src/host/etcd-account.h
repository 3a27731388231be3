/* SPDX-License-Identifier: LGPL-2.1-or-later */
#pragma once

/* etcd's account is the User= of dh-etcd.service. A new or reinstalled host has no unit until the vendor's script has
 * started it, so the account is a guess there, which the method Enable corrects. */

#include "basic/service-account.h"
#include "method.h"
#include "systemd/unit-state.h"

/* Without a unit, the guess is the user "etcd". */
int etcd_account_of_unit(const UnitState *unit, ServiceAccount *ret, Error **reterr) _must_check_;

/* Returns whether User= was changed while etcd runs. */
static inline bool etcd_runs_as_other_account(const UnitState *unit, const ServiceAccount *etcd) {
        return unit->uid != 0 && unit->uid != UINT32_MAX && unit->uid != etcd->uid;
}

/* Reads the unit. Without one, a method that knows DH_ADMIN_USER first guesses the owner of `config`: the vendor's
 * script gives config.yaml to root, to DH_ADMIN_USER or to etcd. */
int etcd_account_find(const Call *c, const char *config, ServiceAccount *ret, Error **reterr) _must_check_;
