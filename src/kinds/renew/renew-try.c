/* SPDX-License-Identifier: LGPL-2.1-or-later */

/* etcd reads whom it trusts only when it starts. So each member's etcd is tried with the new files, before a restart or
 * a reboot depends on them. */

#include "basic/certificates.h"
#include "basic/error.h"
#include "basic/names.h"
#include "basic/string-util.h"
#include "engine/notes.h"
#include "engine/steps/trial.h"
#include "renew.h"

#define NAME_SIZE 256U

static const char *common_name(const TlsFacts *tls, char ret[static NAME_SIZE]) {
        _cleanup_certificates_ Certificates chain = {};

        if (!tls || certificates_parse(tls->peer.chain, &chain, NULL) < 0 || chain.n == 0 ||
            X509_NAME_get_text_by_NID(X509_get_subject_name(chain.items[0]), NID_commonName, ret, NAME_SIZE) < 0)
                return "";
        return ret;
}

/* Each etcd is alone in its trial, and sees no other member's certificate there. */
static int check_allowed_names(const Work *w, const Host *h, char **reterr) {
        const char *setting = json_get_string(h->facts.config.all_settings, "peer-transport-security.allowed-cn");
        _cleanup_json_ json_t *allowed = json_loads(setting ?: "[]", 0, NULL);
        _cleanup_(pool_freep) Pool *pool = NULL;
        _cleanup_strv_ char **refused = NULL;
        _cleanup_free_ char *names = NULL;

        FOREACH_HOST (peer, w, HOSTS_MEMBERS) {
                char old[NAME_SIZE], new[NAME_SIZE];
                const char *name = common_name(renewed_tls(w, peer->address, &pool), new);

                if (!json_has_string(allowed, common_name(peer->facts.tls, old)) || json_has_string(allowed, name) ||
                    strv_contains(refused, name))
                        continue;
                if (strv_append(&refused, strpbrk(name, "'/\\&") ? "NAME" : name) < 0)
                        return -ENOMEM;
        }
        if (!refused)
                return 0;

        names = strv_join(refused, ", ");
        if (!names)
                return -ENOMEM;

        /* With expired certificates a member that restarts alone could not rejoin. */
        text_make_printable(names);
        return fail(reterr, -EKEYREJECTED,
                    "%s: its allowed-cn would refuse the new peer certificates, whose common names are %s. Add them to "
                    "that list. If it is written in brackets, run on %s: sed -i '/^ *allowed-cn:/s/]/, %s]/' %s%s",
                    h->address, names, h->address, names, DH_ETCD_CONFIG,
                    NOTES(w, renew_notes).expired ? "" : " && systemctl restart dh-etcd");
}

int renewal_check_allowed_names(const Work *w, char **reterr) {
        int result = 0;

        FOREACH_HOST (h, w, HOSTS_MEMBERS) {
                _cleanup_free_ char *why = NULL;
                int r = check_allowed_names(w, h, &why);

                result = fail_also(reterr, result, r, why);
        }

        return result;
}

/* A member that serves has shown that its data is good, and changes it while it would be copied. */
static bool needs_own_data(const Work *w, const Host *h) {
        const HostFacts *facts = &h->facts;

        return !NOTES(w, renew_notes).no_quorum && !streq(facts->unit.active_state, "active") &&
               !facts->config.wal_dir && !facts->data_directory.link;
}

static char *advise(const Work *w, const Host *h, TrialFault fault) {
        if (fault != TRIAL_DAMAGED)
                return NULL;
        return format("Its data is damaged, which its journal does not show yet. Run on %s: systemctl start --no-block "
                      "dh-etcd. Then see: dhetcd doctor",
                      h->address);
}

static int renew_try_apply(void *world, char **reterr) {
        return trial_pass(world, &(Trial){ .has_own_data = needs_own_data, .advice = advise }, reterr);
}

static void renew_try_foresee(void *world, StepForecast *f) {
        f->seconds = 2;
        f->why = "in a private network, with the clients of its host";
}

const Step step_renew_try = {
        .name = "renew-try",
        .title = "Trying each member's etcd with the new files",
        .asks = CHANGES_MEMBERS,
        .foresee = renew_try_foresee,
        .apply = renew_try_apply,
};
