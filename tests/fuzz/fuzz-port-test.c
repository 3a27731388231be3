/* SPDX-License-Identifier: LGPL-2.1-or-later */

/* The replies of a Deephaven server about its connections, its endpoints and a scheduled shutdown. Whoever controls
 * that server can choose them. */

#include "fuzz.h"

#include "basic/string-util.h"
#include "deephaven/port-test.h"
#include "hooks/server-endpoints.h"
#include "systemd/scheduled-shutdown.h"

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size) {
        static const PortTarget targets[] = { { "10.0.0.1", 2379, true }, { "10.0.0.2", 2379, false } };
        _cleanup_free_ char *text = strndup((const char *) data, size);
        _cleanup_(pool_freep) Pool *pool = NULL;
        ClientServer server = {};

        MUST(text);
        port_test_judge(targets, ELEMENTSOF(targets), text, &pool, &server);
        MUST(server_endpoints_judge(targets, ELEMENTSOF(targets), &(CnfNodes){}, text, &pool, &server) == 0);
        MUST(scheduled_shutdown_parse(text) <= INT64_MAX);
        STRV_FOREACH (directory, server.directories)
                MUST(fuzz_is_printable(*directory));
        MUST(!server.unreachable || !server.not_checked);
        MUST(!server.not_checked || fuzz_is_printable(server.not_checked));
        STRV_FOREACH (endpoint, server.unreachable)
                MUST(streq(*endpoint, "10.0.0.2:2379"));
        return 0;
}
