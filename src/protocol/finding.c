/* SPDX-License-Identifier: LGPL-2.1-or-later */

#include "finding.h"

#include <errno.h>
#include <string.h>

/* clang-format off */
DEFINE_RECORD(FindingFix, finding_fix,
        FIELD(initial_cluster, .key = "initial-cluster"),
        FIELD(initial_cluster_state, .key = "initial-cluster-state"),
        FIELD(job),
        FIELD(coordinator),
        FIELD(member));

DEFINE_RECORD(FindingRecord, finding_record,
        FIELD(id),
        FIELD(severity),
        FIELD(host, .empty = EMPTY_NULL),
        FIELD(subject),
        FIELD(cause),
        FIELD(evidence),
        FIELD(command, .empty = EMPTY_NULL),
        FIELD(where, .empty = EMPTY_NULL),
        FIELD(fixable),
        FIELD_RECORD(next, next_commands, .flat = true),
        FIELD_RECORD(fix, finding_fix, .empty = EMPTY_NULL));
/* clang-format on */

int finding_record_set_next(FindingRecord *finding, Pool **pool) {
        NextCommand own = { .command = finding->command, .host = finding->where, .text = "" };
        const char *comment;
        int r;

        if (finding->fixable) {
                r = next_commands_add(&finding->next, pool,
                                      (NextCommand){ .command = "dhetcd doctor --fix", .text = "" });
                if (r < 0)
                        return r;
        }
        if (!finding->command)
                return 0;

        comment = strstr(finding->command, " # ");
        if (comment) {
                own.text = comment + strlen(" # ");
                own.command = pool_take(pool, strndup(finding->command, (size_t) (comment - finding->command)));
                if (!own.command)
                        return -ENOMEM;
        }

        r = next_commands_add(&finding->next, pool, own);
        if (r < 0)
                return r;

        return next_commands_parse(&finding->next, pool, own.text);
}
