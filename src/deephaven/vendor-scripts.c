/* SPDX-License-Identifier: LGPL-2.1-or-later */

#include "vendor-scripts.h"

#include "basic/advice.h"
#include "basic/config.h"
#include "basic/fs.h"
#include "basic/names.h"
#include "basic/string-util.h"
#include "basic/untrusted-path.h"

int vendor_scripts_check_owners(Error **reterr) {
        static const char *const trees[] = { DH_INSTALL_DIR, DH_BIN_DIR, DH_LIB_DIR };

        for (size_t i = 0; i < ELEMENTSOF(trees); i++) {
                int r;

                if (path_exists(trees[i]) == 0)
                        continue;

                r = root_owned_check(trees[i], reterr);
                if (r < 0)
                        return r;
        }
        return 0;
}

int vendor_scripts_check(Error **reterr) {
        _cleanup_(config_freep) Config *config = NULL;
        _cleanup_free_ Error *why = NULL;
        int r;

        r = config_load(NULL, &config, NULL, reterr);
        if (r < 0 || config->scripts_writable_by_others)
                return r;

        r = vendor_scripts_check_owners(&why);
        if (r < 0 && r != -EPERM)
                return fail(reterr, r, "the owners of the Deephaven scripts cannot be checked: %s", CAUSE(why, r));
        if (r < 0)
                return fail(reterr, r, "%s, and the Deephaven scripts run as root", CAUSE(why, r),
                            advise_script_trust(/* member= */ NULL, /* nodes= */ NULL));
        return 0;
}

Advice *advise_script_trust(const char *member, char *const *nodes) {
        _cleanup_free_ char *words = strv_join(nodes, " ");

        return advise_on(member, "If you trust everyone who can change the scripts with root access, run",
                         TRUST_SCRIPTS_COMMAND SHELL_TEXT SHELL_TEXT, *words ? " " : "", words);
}
