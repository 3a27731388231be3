/* SPDX-License-Identifier: LGPL-2.1-or-later */

#include "vendor-scripts.h"

#include "basic/advice.h"
#include "basic/config.h"
#include "basic/fs.h"
#include "basic/names.h"
#include "basic/string-util.h"
#include "basic/untrusted-path.h"

int vendor_scripts_check(Error **reterr) {
        static const char *const trees[] = { DH_INSTALL_DIR, DH_BIN_DIR, DH_LIB_DIR };
        _cleanup_(config_freep) Config *config = NULL;
        _cleanup_free_ Error *why = NULL;
        int r = config_load(NULL, &config, NULL, reterr);

        if (r < 0 || config->scripts_writable_by_others)
                return r;
        for (size_t i = 0; r >= 0 && i < ELEMENTSOF(trees); i++)
                if (path_exists(trees[i]) != 0)
                        r = root_owned_check(trees[i], &why);
        if (r >= 0)
                return 0;
        return fail(reterr, r, "%s, and the Deephaven scripts run as root", CAUSE(why, r),
                    advise_text("Make it and everything below %s, %s and %s writable only by root (chown root:, chmod "
                                "go-w), or accept the risk with WritableByOthers=yes in the section [scripts] of "
                                "/etc/dhetcd/dhetcd.conf",
                                DH_INSTALL_DIR, DH_BIN_DIR, DH_LIB_DIR));
}
