/* SPDX-License-Identifier: LGPL-2.1-or-later */
#pragma once

#define INSTALLER_OPTION                                                                                               \
        { "installer-dir", 's', .required = true }
