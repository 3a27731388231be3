/* SPDX-License-Identifier: LGPL-2.1-or-later */
#pragma once

/* clang-format off */
#define INSTALLER_OPTIONS(is_required)                                                  \
        { "installer-dir", 's', .required = (is_required) },                            \
        { "ssh-agent", 's' }, /* the caller's SSH_AUTH_SOCK */                          \
        { "downgrade", 'b' }, /* whether the installer may be an older version */       \
        JOB_FLAG("no-ssh-check", "Do not test the installer's ssh and sudo beforehand")
/* clang-format on */
