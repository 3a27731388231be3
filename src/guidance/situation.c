/* SPDX-License-Identifier: LGPL-2.1-or-later */

#include "situation.h"

#include "basic/advice.h"

char *cnf_command(const char *verb, const char *dir, char *const *hosts) {
        _cleanup_free_ char *words = strv_join(hosts, " ");

        if (!dir)
                return format("dhetcd cnf %s%s%s", verb, *words ? " " : "", words);
        return format("dhetcd cnf %s --installer-dir=%s%s%s", verb, SHELL_QUOTED(dir), *words ? " " : "", words);
}

CnfHost cnf_host(const CnfDifference *cnf, const char *name) {
        FOREACH_ITEM (host, cnf, hosts)
                if (streq(host->label, name) || streq(host->address, name))
                        return *host;
        return (CnfHost){ name, name };
}

const char *cnf_replacement(const CnfDifference *cnf) {
        if (strv_length(cnf->missing) != 1 || strv_length(cnf->others) + strv_length(cnf->undecided) != 1)
                return NULL;
        if (cnf->others)
                return cnf_host(cnf, cnf->others[0]).address;

        /* The doctor cannot ask a new node. "dhetcd replace" does so before it changes anything. */
        return cnf->indirect || address_check(cnf->undecided[0]) < 0 ? NULL : cnf->undecided[0];
}

DeephavenState deephaven_state_after_job(const DeephavenNote *note) {
        if (!note)
                return DEEPHAVEN_MAY_RUN;
        if (streq(note->extent, EXTENT_ALL) || deephaven_was_already_down(note))
                return DEEPHAVEN_IS_DOWN;
        if (note->configuration_server_down || note->running + note->recovered == 0)
                return DEEPHAVEN_MAY_RUN;
        return DEEPHAVEN_RUNS;
}
