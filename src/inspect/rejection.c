/* SPDX-License-Identifier: LGPL-2.1-or-later */

#include "rejection.h"

#include "basic/advice.h"
#include "etcd/etcd-log.h"
#include "protocol/deadlines.h"

#define RECENT_LINES 100U

int rejection_read_journal(HostClient *host, char ***ret) {
        _cleanup_(host_facts_done) HostFacts facts = {};
        size_t n;
        int r;

        r = host_examine(host, CALL_TIMEOUT, &facts, NULL);
        if (r == -ECANCELED)
                return r;

        n = strv_length(facts.journal);
        for (size_t i = n > RECENT_LINES ? n - RECENT_LINES : 0; i < n; i++)
                strv_append(ret, facts.journal[i]);
        return 0;
}

static bool is_address_of_a_host(const View *v, const char *address) {
        FOREACH_VIEW_HOST (h, v)
                if (streq(h->address, address) || strv_contains(h->facts.addresses, address))
                        return true;
        return false;
}

Error *rejection_describe(const char *to, char *const *journal, const char *from, const HostFacts *facts,
                          const View *v) {
        _cleanup_free_ Error *of_stranger = NULL;

        for (size_t i = strv_length(journal); i > 0; i--) {
                char source[ADDRESS_MAX];
                _cleanup_free_ char *words = etcd_log_rejection_in(journal[i - 1], source);

                if (!words)
                        continue;
                if (streq(source, from))
                        return error_new("The etcd of %s logs about %s: %s", to, source, quote(to, "etcd", words));
                if (strv_contains(facts->addresses, source))
                        return error_new("The connections of %s leave from its address %s, about which the etcd of %s "
                                         "logs: %s",
                                         from, source, to, quote(to, "etcd", words));
                if (v && !of_stranger && !is_address_of_a_host(v, source))
                        of_stranger = error_new("The etcd of %s logs about %s, which may be a NAT between the two: %s",
                                                to, source, quote(to, "etcd", words));
        }
        return TAKE_PTR(of_stranger);
}

Error *view_rejection(const View *v, const ViewHost *from, const char *url) {
        uint16_t port;
        const ViewHost *to = view_host_of_url(v, url, &port);

        if (!to)
                return NULL;

        return rejection_describe(to->address, to->journal, from->address, &from->facts, v);
}
