/* SPDX-License-Identifier: LGPL-2.1-or-later */

/* What dh_monit prints, which DH_ADMIN_USER can choose, alone or in the answer of a login. The names go into
 * commands for root. */

#include "fuzz.h"

#include "basic/string-util.h"
#include "deephaven/monit-output.h"
#include "services/login.h"

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size) {
        _cleanup_free_ char *text = strndup((const char *) data, size);
        _cleanup_(deephaven_facts_done) DeephavenFacts facts = {};
        _cleanup_json_ json_t *json = NULL;

        MUST(text);
        if ((strstr(text, "latest=") ? login_read_answer(text, &facts) : monit_output_parse(text, &facts)) >= 0)
                MUST(facts.answered == !facts.error);

        MUST(facts.n_processes <= PROCESSES_MAX);
        MUST(!facts.error || fuzz_is_printable(facts.error));
        FOREACH_ITEM (process, &facts, processes) {
                MUST(facts.answered && fuzz_is_printable(process->name) && fuzz_is_printable(process->status));
                MUST(deephaven_find_process(&facts, process->name) == process);
        }

        json = deephaven_facts_write(&facts);
        MUST(json);
        return 0;
}
