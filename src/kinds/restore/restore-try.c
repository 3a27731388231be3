/* SPDX-License-Identifier: LGPL-2.1-or-later */

/* Each member's etcd runs on a copy of the staged data, while the cluster is still untouched. */

#include <inttypes.h>

#include "basic/advice.h"
#include "basic/names.h"
#include "basic/string-util.h"
#include "deephaven/tls/member-tls.h"
#include "engine/notes.h"
#include "restore.h"

char *restore_command_without(const Work *w, const Host *h) {
        const char *earlier = w->request->options.leave_out;
        _cleanup_free_ char *option = format("leave-out=%s%s%s", earlier ?: "", earlier ? "," : "", h->address);

        return request_command(w->request, option);
}

static Error *advise_quota(const Work *w, const Host *h) {
        return error_new("",
                         advise_on(h->address, "To raise the quota, run",
                                   "sed -i -e '$a quota-backend-bytes: %" PRIu64 "' -e '/^quota-backend-bytes:/d' %s",
                                   2 * restore_backup(w)->bytes, DH_ETCD_CONFIG));
}

static Error *advise_on_fault(const Work *w, const Host *h, TrialFault fault) {
        _cleanup_free_ char *command = NULL;

        if (fault == TRIAL_FULL)
                return advise_quota(w, h);

        if (h->this_host && fault == TRIAL_OTHER && !streq(h->facts.unit.load_state, "loaded"))
                return error_new("The backup's configuration does not work on this host. Let the installer create a "
                                 "cluster, and restore into that");
        if (h->this_host)
                return NULL;

        command = restore_command_without(w, h);
        return error_new("", advise("To restore without this member", "%s", command));
}

Trial restore_trial(const Work *w, const char *staged_by) {
        return (Trial){
                .staged_by = staged_by,
                .staged_bytes = restore_backup(w)->bytes,
                .passwords = restore_passwords(w),
                .revision = NOTES(w, restore_notes).cluster->revision,
                .writes = true,
                .advice = advise_on_fault,
        };
}

/* Each etcd is alone in its trial. A member that was unpacked from the backup is trusted by restore-config. */
static int check_pair(const Work *w, const Host *h, const Host *peer, Error **reterr) {
        _cleanup_(member_tls_done) MemberTls own = {}, other = {};
        int r;

        r = member_tls_parse(h->facts.tls, &own, reterr);
        if (r < 0)
                return r;

        r = member_tls_parse(peer->facts.tls, &other, reterr);
        if (r < 0)
                return r;

        if (!own.peer.verifies || other.peer.chain.n == 0 || !streq(peer->facts.unit.load_state, "loaded") ||
            certificates_find_anchor(&own.peer.trust, &other.peer.chain))
                return 0;

        return fail(reterr, -EKEYREJECTED,
                    "%s: its trusted-ca-file does not verify the peer certificate of %s, so the two could not form a "
                    "cluster",
                    h->address, peer->address, advise_doctor(),
                    advise_option(w->request, NULL, "force", "If the other members are enough"));
}

static int restore_try_apply(Work *w, Error **reterr) {
        const Trial trial = restore_trial(w, "restore-stage");
        int r;

        r = trial_pass(w, &trial, reterr);
        if (r < 0 || w->request->force)
                return r;

        FOREACH_HOST (h, w, HOSTS_MEMBERS)
                FOREACH_HOST (peer, w, HOSTS_MEMBERS) {
                        if (peer == h)
                                continue;

                        r = check_pair(w, h, peer, reterr);
                        if (r < 0)
                                return r;
                }

        return 0;
}

static void restore_try_foresee(Work *w, StepForecast *f) {
        f->seconds = 2 + (unsigned) (restore_backup(w)->bytes >> 27);
        f->why = "the test runs on a copy, in a private network. If a member fails it, the job is refused";
}

const Step step_restore_try = {
        .name = "restore-try",
        .title = "Testing that each member starts with the restored data",
        .asks = CHANGES_MEMBERS,
        .foresee = restore_try_foresee,
        .apply = restore_try_apply,
};
