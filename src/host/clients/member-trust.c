/* SPDX-License-Identifier: LGPL-2.1-or-later */

#include "member-trust.h"

#include "basic/error.h"
#include "basic/fs.h"
#include "basic/names.h"
#include "host/edit-config.h"

static int edit_trusted(const Stage *s, const char *path, const TrustEdit *edit, TrustChanges *changes,
                        Error **reterr) {
        _cleanup_free_ char *copy = NULL, *text = NULL, *edited = NULL;
        size_t size;
        int r;

        *changes = (TrustChanges){};
        if (!path || (edit->add.n == 0 && edit->n_chains == 0))
                return 0;
        r = stage_path(s, path, &copy, reterr);
        if (r < 0)
                return fail_prefix(reterr, r, "trusted-ca-file of %s", DH_ETCD_CONFIG);
        r = read_file(copy, PEM_SIZE_MAX, /* follow= */ false, &text, &size);
        if (r < 0)
                return fail_to_read(reterr, r, path, PEM_SIZE_MAX);
        if (strlen(text) != size)
                return fail(reterr, -EBADMSG, "%s is not in PEM format", path);

        r = trust_edit_apply(edit, text, &edited, changes, reterr);
        if (r < 0)
                return fail_prefix(reterr, r, "%s", path);
        if (streq(edited, text))
                return 0;
        r = replace_file_durable(copy, edited, strlen(edited));
        if (r < 0)
                return fail(reterr, r, "%s cannot be replaced: %s", path, strerror(-r));
        return 0;
}

static int edit_both(const Stage *s, const TrustEdit *peers, const TrustEdit *users, Error **reterr) {
        _cleanup_(config_yaml_freep) ConfigYaml *config = NULL;
        TrustChanges changes;
        int r;

        r = stage_read_config(s, &config, reterr);
        if (r < 0)
                return r;
        r = edit_trusted(s, config->peer.trusted_ca_file, peers, &changes, reterr);
        if (r < 0)
                return r;
        return edit_trusted(s, config->client.trusted_ca_file, users, &changes, reterr);
}

int member_trust_add(const Stage *s, const char *peers, const char *users, Error **reterr) {
        _cleanup_(trust_edit_done) TrustEdit for_peers = {}, for_users = {};
        int r;

        r = certificates_parse(peers, &for_peers.add, reterr);
        if (r < 0)
                return r;
        r = certificates_parse(users, &for_users.add, reterr);
        if (r < 0)
                return r;
        return edit_both(s, &for_peers, &for_users, reterr);
}

int member_trust_members(const Stage *s, const Membership *m, Error **reterr) {
        _cleanup_(trust_edit_done) TrustEdit for_peers = {}, for_users = {};
        int r;

        r = membership_trust_edit(m, TRUST_PEERS, &for_peers);
        if (r < 0)
                return r;
        r = membership_trust_edit(m, TRUST_USERS, &for_users);
        if (r < 0)
                return r;
        for_peers.drop = false;
        return edit_both(s, &for_peers, &for_users, reterr);
}

int member_trust_drop(const Call *c, const Stage *s, const Membership *m, Error **reterr) {
        _cleanup_(config_yaml_freep) ConfigYaml *config = NULL;
        _cleanup_(trust_edit_done) TrustEdit edit = { .drop_only = true };
        _cleanup_free_ char *peers = NULL, *users = NULL;
        TrustChanges changes;
        int r;

        /* A host without a member has nothing to drop, and a file that no job can edit has nothing of dhetcd's. */
        if (!m->certificates_known || stage_read_config(s, &config, NULL) < 0 || !config->peer.trusted_ca_file ||
            stage_path(s, config->peer.trusted_ca_file, &peers, NULL) < 0)
                return 0;
        if (config->client.trusted_ca_file && stage_path(s, config->client.trusted_ca_file, &users, NULL) >= 0 &&
            streq(peers, users))
                return 0; /* client certificates on hosts outside the job may need any of its CAs */

        r = membership_trust_edit(m, TRUST_PEERS, &edit);
        if (r < 0)
                return r;
        r = edit_trusted(s, config->peer.trusted_ca_file, &edit, &changes, reterr);
        if (r == -EBADMSG) /* etcd may be more lenient; the job does not depend on this */
                return 0;
        if (r < 0)
                return r;
        if (changes.dropped > 0)
                call_event(c, EVENT_HOST_CHANGED, LOG_NOTICE,
                           "Dropping %u certificate%s that no member needs from %s. A running etcd trusts %s until its "
                           "next restart",
                           changes.dropped, changes.dropped == 1 ? "" : "s", config->peer.trusted_ca_file,
                           changes.dropped == 1 ? "it" : "them");
        return 0;
}
