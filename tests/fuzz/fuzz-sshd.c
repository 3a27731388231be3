/* SPDX-License-Identifier: LGPL-2.1-or-later */

/* What another host's sshd says about its settings. */

#include "fuzz.h"

#include "disk/sshd.h"

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size) {
        const struct passwd user = { .pw_name = (char *) "svc", .pw_dir = (char *) "/home/svc" };
        _cleanup_free_ char *text = strndup((const char *) data, size);
        _cleanup_(sshd_done) Sshd sshd = {};
        _cleanup_strv_ char **files = NULL;
        SshdListener chosen;

        sshd_parse(text, &sshd);
        sshd_key_files(&sshd, &user, &files);
        STRV_FOREACH (path, files)
                MUST(**path == '/');

        /* The choice goes into the settings of every host. */
        if (sshd_choose(&sshd, &(SshdWish){ .address = "10.128.1.150", .port = 22 }, &chosen))
                MUST(chosen.port >= 1 && chosen.port <= 65535 &&
                     (!*chosen.address || address_check(chosen.address) >= 0));
        return 0;
}
