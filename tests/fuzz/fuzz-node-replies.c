/* SPDX-License-Identifier: LGPL-2.1-or-later */

/* What a node prints in the installer's login. The addresses go into commands for root. */

#include "fuzz.h"

#include "basic/string-util.h"
#include "site/node-replies.h"

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size) {
        _cleanup_free_ char *text = strndup((const char *) data, size);
        _cleanup_(cluster_status_done) ClusterStatus cluster = {};
        _cleanup_strv_ char **addresses = NULL;
        _cleanup_free_ Error *why = NULL;

        MUST(text);
        if (cluster_reply_parse(text, &cluster, &why) < 0)
                MUST(why && fuzz_is_printable(why->text) && cluster.n_members == 0);
        FOREACH_ITEM (member, &cluster, members)
                MUST(address_check(member->address) >= 0);

        if (address_reply_parse(text, &addresses) >= 0)
                STRV_FOREACH (address, addresses)
                        MUST(address_check(*address) >= 0);

        MUST(commands_reply_find(text, 86400, 0) <= 0);
        return 0;
}
