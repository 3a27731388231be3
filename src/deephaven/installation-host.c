/* SPDX-License-Identifier: LGPL-2.1-or-later */

#include "installation-host.h"

#include "basic/fs.h"
#include "basic/names.h"

bool on_installation_host(void) {
        return path_exists(DH_MONIT) == 0 && path_exists(DH_CLIENT_DIR) == 0 && path_exists(DH_ETCD_LATEST) == 0;
}

Advice *advise_separate_installer(void) {
        return advise_text("If the Deephaven installer is not on a member, follow "
                           "/usr/share/doc/dhetcd/installation-host.md");
}
