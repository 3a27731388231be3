/* SPDX-License-Identifier: LGPL-2.1-or-later */

/* etcd reads whom it trusts only when it starts. So each member's etcd is tried with the new files, before a restart or
 * a reboot depends on them. */

#include "basic/certificates.h"
#include "basic/advice.h"
#include "basic/string-util.h"
#include "engine/notes.h"
#include "engine/steps/allowed-names.h"
#include "engine/steps/trial.h"
#include "renew.h"

/* Each etcd is alone in its trial, and sees no other member's certificate there. */
int renewal_check_allowed_names(const Work *w, Error **reterr) {
        _cleanup_(pool_freep) Pool *pool = NULL;
        _cleanup_strv_ char **names = NULL;

        FOREACH_HOST (h, w, HOSTS_MEMBERS) {
                const TlsFacts *tls = renewed_tls(w, h->address, &pool);
                _cleanup_certificates_ Certificates chain = {};

                if (!tls || certificates_parse(tls->peer.chain, &chain, NULL) < 0)
                        continue;
                allowed_names_add(&names, &chain);
        }

        /* With expired certificates a member that restarts alone could not rejoin. */
        return allowed_names_check(w, names, /* restarts= */ !NOTES(w, renew_notes).expired, reterr);
}

/* A member that serves has shown that its data is good, and changes it while it would be copied. */
static bool needs_own_data(const Work *w, const Host *h) {
        const HostFacts *facts = &h->facts;

        return !NOTES(w, renew_notes).no_quorum && !streq(facts->unit.active_state, "active") &&
               !facts->config.wal_dir && !facts->data_directory.link;
}

static Error *advise_on_fault(const Work *w, const Host *h, TrialFault fault) {
        if (fault != TRIAL_DAMAGED)
                return NULL;
        return error_new("Its data is damaged, which its journal does not show yet",
                         advise_on(h->address, "Run", "systemctl start --no-block dh-etcd"),
                         advise("Then run", "dhetcd doctor"));
}

static int renew_try_apply(Work *w, Error **reterr) {
        return trial_pass(w, &(Trial){ .has_own_data = needs_own_data, .advice = advise_on_fault }, reterr);
}

static void renew_try_foresee(Work *w, StepForecast *f) {
        f->seconds = 2;
        f->why = "each host tests its etcd and its clients in a private network";
}

const Step step_renew_try = {
        .name = "renew-try",
        .title = "Testing that each member starts with the new files",
        .asks = CHANGES_MEMBERS,
        .foresee = renew_try_foresee,
        .apply = renew_try_apply,
};
