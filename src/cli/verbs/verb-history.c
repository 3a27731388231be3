/* SPDX-License-Identifier: LGPL-2.1-or-later */

/* dhetcd history. */

#include "cli/cli.h"
#include "cli/pager.h"
#include "cli/table.h"
#include "kinds/kinds.h"
#include "protocol/history-change.h"

static const Column columns[] = {
        { "WHEN", "when", CELL_TIME },
        { "JOB", "job" },
        { "WHAT", "what" },
        { "RESULT", "outcome" },
        { "MEMBERS", "members", .right = true, .spare = true },
        { "HOST", "host" },
        { "REQUESTED BY", "by" },
};

/* A narrow terminal cuts the last column, which must not be the host that has the job's details. */
#define NARROW_WIDTH 120U
static const Column narrow_columns[] = {
        { "WHEN", "when", CELL_TIME },           { "JOB", "job" },   { "RESULT", "outcome" }, { "HOST", "host" },
        { "REQUESTED BY", "by", .spare = true }, { "WHAT", "what" },
};

static char *describe_change(const HistoryChange *c) {
        _cleanup_free_ char *nodes = strv_join(c->nodes, " "), *left = NULL;
        _cleanup_strv_ char **others = NULL;

        STRV_FOREACH (address, c->left)
                if (!strv_contains(c->nodes, *address))
                        strv_append(&others, *address);

        left = strv_join(others, " ");
        if (*nodes && *left)
                return format("%s %s (%s left)", c->kind, nodes, left);
        if (*left)
                return format("%s without %s", c->kind, left);
        return format("%s%s%s", c->kind, *nodes ? " " : "", nodes);
}

static char *describe_with_repetition(const HistoryChange *c) {
        _cleanup_free_ char *what = describe_change(c);

        if (c->repeats)
                return format("%s (repeats job %s)", what, c->repeats);
        if (c->repeated_by)
                return format("%s (repeated as job %s)", what, c->repeated_by);
        return TAKE_PTR(what);
}

static char *describe_requesters(const HistoryChange *c) {
        _cleanup_free_ char *first = NULL, *second = NULL;

        first = c->requested_by.reason ? requester_with_reason(&c->requested_by)
                                       : requester_to_string(&c->requested_by);
        if (c->taken_over_by)
                second = requester_to_string(c->taken_over_by);
        if (!second)
                return TAKE_PTR(first);
        return format("%s, taken over by %s", first ?: "-", second);
}

static json_t *change_to_row(const HistoryChange *c) {
        _cleanup_free_ char *what = describe_with_repetition(c), *by = describe_requesters(c);

        return json_pack("{sI ss ss ss sI ss? ss?}", "when", (json_int_t) c->usec, "job", c->job, "what", what,
                         "outcome", c->installer_unknown ? OUTCOME_ADDED : c->outcome, "members",
                         (json_int_t) strv_length(c->members), "host", c->host, "by", by);
}

int verb_history(int argc, char **argv) {
        _cleanup_(history_changes_done) HistoryChanges changes = {};
        _cleanup_json_ json_t *rows = json_array();
        size_t width = terminal_width(STDOUT_FILENO);
        json_t *json;
        int k;

        password_agent_open();
        k = client_ask_array(/* bus= */ NULL, "GetHistory", history_changes_type(), &changes, &json);
        if (k != EXIT_DONE)
                return k;

        pager_open();
        if (args.json != JSON_OFF)
                return print_json(json);

        FOREACH_ITEM (change, &changes, items)
                json_array_append_new(rows, change_to_row(change));

        if (width > 0 && width < NARROW_WIDTH)
                table_show(narrow_columns, ELEMENTSOF(narrow_columns), rows);
        else
                table_show(columns, ELEMENTSOF(columns), rows);
        if (args.legend)
                printf("\n%zu change%s.%s\n", changes.n_items, changes.n_items == 1 ? "" : "s",
                       changes.n_items > 0 ? " For details, on the job's host: dhetcd show JOB" : "");

        FOREACH_ITEM (change, &changes, items)
                if (args.legend && change->installer_unknown) {
                        puts("\"" OUTCOME_ADDED "\": the nodes joined; the installer's result is not recorded here.");
                        break;
                }
        return EXIT_DONE;
}
