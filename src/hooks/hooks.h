/* SPDX-License-Identifier: LGPL-2.1-or-later */
#pragma once

#include "engine/hooks.h"

extern const Hooks installer_hooks;
