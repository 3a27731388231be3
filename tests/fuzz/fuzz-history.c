/* SPDX-License-Identifier: LGPL-2.1-or-later */

/* Another host sends lines of a history. A checksum keeps out no sender, so the input is also read as an entry. */

#include "basic/json-util.h"
#include "disk/history/compare.h"
#include "disk/history/next-entry.h"
#include "fuzz.h"

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size) {
        _cleanup_free_ char *text = strndup((const char *) data, size);
        _cleanup_free_ Error *why = NULL;
        _cleanup_(history_entry_done) HistoryEntry sent = {},
                                                   next = { .job = "0badcafe", .kind = "add", .outcome = "failed" };
        _cleanup_(history_done) History h = {}, copy = {};
        _cleanup_json_ json_t *json = json_loads(text, 0, NULL);
        Kinship kinship;

        MUST(history_splice(&h, 0, text, &why) >= 0 || (why && h.n == 0));
        if (!json || history_entry_read(json, &sent, NULL) < 0 || history_append(&h, &sent, NULL) < 0)
                return 0;

        MUST(history_splice(&copy, 0, history_lines(&h, 0), NULL) >= 0);
        entry_begin(&next, &h, &(HistoryState){});
        entry_end(&next, &h);
        MUST(history_append(&h, &next, NULL) >= 0);
        MUST(history_compare(&h, &copy, &kinship) >= 0 && kinship == KIN_AHEAD);
        MUST(history_is_from_within(&copy, &h, NULL, NULL));
        (void) history_is_from_within(&h, &(History){}, NULL, NULL);
        return 0;
}
