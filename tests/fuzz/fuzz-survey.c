/* SPDX-License-Identifier: LGPL-2.1-or-later */

/* Another host's answer to Survey, as the checks read it. */

#include "fuzz.h"

#include "inspect/checks/check.h"

/* Returns whether a command has a $ or a ` that is neither between single quotes nor escaped. */
static bool shell_would_expand(const char *command) {
        char quote = '\0';

        for (const char *c = command; *c; c++) {
                if (*c == quote)
                        quote = '\0';
                else if (quote == '\'')
                        continue;
                else if (*c == '$' || *c == '`')
                        return true;
                else if (*c == '\\' && c[1])
                        c++;
                else if (!quote && (*c == '\'' || *c == '"'))
                        quote = *c;
        }
        return false;
}

static void check_findings(const View *v, Moment moment) {
        _cleanup_(findings_done) Findings findings = {};
        _cleanup_(pool_freep) Pool *pool = NULL;

        checks_run(v, moment, NULL, &findings);
        for (const Finding *f = findings.first; f; f = f->next) {
                _cleanup_json_ json_t *json = NULL;
                FindingRecord record;

                MUST(fuzz_is_printable(f->evidence->text));
                MUST(!f->command || !shell_would_expand(f->command->text));

                record = finding_to_record(f, &pool);
                json = finding_record_write(&record);
                MUST(json);
        }
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size) {
        _cleanup_json_ json_t *facts = json_object(), *answer = json_loadb((const char *) data, size, 0, NULL);
        ViewMember member = { .id = 0xa1, .name = "etcd-1", .address = "10.0.0.1", .health = MEMBER_HEALTHY };
        ViewHost host = { .address = "10.0.0.1", .this_host = true, .role = ROLE_MEMBER };
        EtcdMembers list = { .cluster_id = 0xc1 };
        const View v = {
                .cluster = { .source = LIST_OF_QUORUM, .list = &list, .members = &member, .n_members = 1 },
                .hosts = &host,
                .n_hosts = 1,
        };

        if (survey_answer_read(answer, &host.survey, NULL) < 0)
                return 0;

        survey_answer_limit(&host.survey);
        MUST(host_facts_read(facts, &host.facts, NULL) >= 0);
        check_findings(&v, MOMENT_DOCTOR);
        check_findings(&v, MOMENT_PREFLIGHT);
        survey_answer_done(&host.survey);
        host_facts_done(&host.facts);
        return 0;
}
