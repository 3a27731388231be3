/* SPDX-License-Identifier: LGPL-2.1-or-later */
#pragma once

/* Inspects the installer's folder with the rights of its owner, who runs the installer. Root may have fewer, as on NFS,
 * and usually has more. */

#include "deephaven/installer.h"

/* As installer_inspect(). */
int folder_inspect(const char *dir, bool need_jar, Installer *ret, Error **reterr) _must_check_;
