/* SPDX-License-Identifier: LGPL-2.1-or-later */

#include "host/certificates/renew.h"

#include "basic/error.h"
#include "host/certificates/key-pair.h"

static int prepare(const Call *c, json_t **ret, Error **reterr) {
        _cleanup_(renewal_done) Renewal renewal = {};
        int r;

        r = stage_rehearse(c, renewal_prepare, reterr);
        if (r < 0)
                return r;

        r = renewal_find(c, &renewal, reterr);
        if (r < 0)
                return r;

        *ret = renew_answer_write(&renewal.answer);
        return 0;
}

static int swap(const Call *c, const char *whose, Error **reterr) {
        _cleanup_(renewal_done) Renewal renewal = {};
        bool of_member = streq(whose, "member");
        size_t n;
        int r;

        r = renewal_find(c, &renewal, reterr);
        if (r < 0)
                return r;

        n = of_member ? renewal.n_member : renewal.n_clients;
        r = key_pairs_swap(c, of_member ? renewal.member : renewal.clients, n, reterr);
        if (r < 0)
                return r;

        if (n > 0)
                call_event(c, EVENT_HOST_CHANGED, LOG_INFO, "Replaced %zu certificate%s of this host's %s", n,
                           n == 1 ? "" : "s", whose);
        return 0;
}

static int retire(const Call *c, Error **reterr) {
        int r;

        r = stage_run(c, renewal_retire, STAGE_REPLACE, reterr);
        if (r < 0)
                return r;

        if (r > 0)
                call_event(c, EVENT_HOST_CHANGED, LOG_INFO,
                           "Dropped the old CA from %i file%s. A running etcd trusts it until its next restart", r,
                           r == 1 ? "" : "s");
        return 0;
}

int renew_run(const Call *c, json_t **ret, Error **reterr) {
        const char *phase = c->request.renew.phase;

        if (streq(phase, "prepare"))
                return prepare(c, ret, reterr);
        if (streq(phase, "member") || streq(phase, "clients"))
                return swap(c, phase, reterr);
        if (streq(phase, "retire"))
                return retire(c, reterr);
        return fail(reterr, -EINVAL, "'%s' is not one of prepare, member, clients, retire", SHORT(phase ?: ""));
}
