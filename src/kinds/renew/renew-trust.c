/* SPDX-License-Identifier: LGPL-2.1-or-later */

/* The first phase: members and clients trust the new certificates beside the old ones, and each host gets the new
 * package, which trusts both too. etcd reads what it trusts only when it starts, so the members are restarted. */

#include "basic/error.h"
#include "deephaven/tls/member-tls.h"
#include "engine/cluster/cluster.h"
#include "engine/hosts.h"
#include "engine/notes.h"
#include "engine/steps/generate.h"
#include "engine/steps/nodes.h"
#include "renew.h"

static int add_lacking(const MemberTls *own, const MemberTls *future, Lacking *l) {
        const Certificates *peer = &future->peer.chain, *users = &future->client.trust;
        int r;

        if (own->peer.verifies && peer->n > 0 && !certificates_find_anchor(&own->peer.trust, peer)) {
                r = certificates_add(&l->peers, certificates_find_anchor(&future->peer.anchor, peer) ?: peer->items[0]);
                if (r < 0)
                        return r;
        }

        for (size_t i = 0; own->client.verifies && i < users->n; i++) {
                if (certificates_contain(&own->client.trust, users->items[i]))
                        continue;

                r = certificates_add(&l->users, users->items[i]);
                if (r < 0)
                        return r;
        }
        return 0;
}

static int find_lacking(const Work *w, const Host *h, Lacking *ret, Error **reterr) {
        _cleanup_(member_tls_done) MemberTls own = {};
        int r;

        if (!host_is_member(h))
                return 0;

        r = member_tls_parse(h->facts.tls, &own, reterr);
        if (r < 0)
                return r;

        FOREACH_HOST (other, w, HOSTS_MEMBERS) {
                _cleanup_(member_tls_done) MemberTls future = {};
                _cleanup_(pool_freep) Pool *pool = NULL;

                r = member_tls_parse(renewed_tls(w, other->address, &pool), &future, reterr);
                if (r < 0)
                        return r;

                r = add_lacking(&own, &future, ret);
                if (r < 0)
                        return r;
        }
        return 0;
}

static bool lacks_trust(Work *w, const Host *h) {
        _cleanup_(lacking_done) Lacking lacking = {};

        return find_lacking(w, h, &lacking, NULL) < 0 || lacking.peers.n > 0 || lacking.users.n > 0;
}

/* The members are named with their future certificates. Nothing is dropped, since these are not all that there are. */
static int future_membership(const Work *w, MembershipRecord *ret) {
        nodes_membership(w, NODES_DURING_JOB, ret);

        FOREACH_ITEM (node, ret, members) {
                if (!json_object_get(NOTES(w, renew_notes).tls, node->address)) /* --partial has left it out */
                        continue;

                node->tls = renewed_tls(w, node->address, &ret->pool);
                if (!node->tls)
                        return -EBADMSG;
        }
        return 0;
}

int renewal_trust_host(Work *w, Host *h, bool check, Error **reterr) {
        _cleanup_free_ char *peers = NULL, *users = NULL;
        _cleanup_(lacking_done) Lacking lacking = {};
        _cleanup_(membership_record_done) MembershipRecord membership = {};
        char *const clients[] = { NULL };
        int r;

        r = find_lacking(w, h, &lacking, reterr);
        if (r < 0)
                return fail_prefix(reterr, r, "%s", h->address);

        peers = certificates_format(&lacking.peers);
        users = certificates_format(&lacking.users);

        r = future_membership(w, &membership);
        if (r < 0)
                return r;

        const ConfigureRequest request = {
                .check = check,
                .made = h->this_host ? "generate" : NULL,
                .peer_trust = *peers ? peers : NULL,
                .client_trust = *users ? users : NULL,
                .membership = &membership,
                .clients = clients,
        };
        return host_configure(h->client, w->job, w->step->name, &request, CALL_TIMEOUT, reterr);
}

static int trust_both(Work *w, Host *h, Error **reterr) {
        return renewal_trust_host(w, h, /* check= */ false, reterr);
}

/* A process that starts from now on knows the new CA, even if the job takes a while longer. */
static int note_ca_time(Work *w, Error **reterr) {
        const RenewNotes notes = NOTES(w, renew_notes);

        if (!notes.new_ca || notes.ca_usec > 0 || (notes.resumed && !notes.relearns))
                return 0;
        return NOTE(w, renew_notes, ca_usec, now_real(), reterr);
}

/* The hosts' facts are still those from before this step, and so tell which members have to be restarted. */
static int trust_apply(Work *w, Error **reterr) {
        int r;

        FOREACH_HOST (h, w, HOSTS_MEMBERS) {
                r = w->request->options.resumes && lacks_trust(w, h) ? NOTE(w, renew_notes, relearns, true, reterr) : 0;
                if (r < 0)
                        return r;
        }

        r = on_hosts(w, NULL, trust_both, reterr);
        if (r < 0)
                return r;

        r = note_ca_time(w, reterr);
        if (r < 0 || renewal_is_expired(w))
                return r;

        return cluster_rolling_restart(w, w->step->name, lacks_trust, reterr);
}

/* This runs after the client files have the new CA, so a process that starts later needs no pause. With expired
 * certificates there is no first phase; the plan has named the clients that need new files. */
static int decide_pause(Work *w, Error **reterr) {
        _cleanup_free_ char *outside = NULL, *why = NULL;
        int r;

        if (renewal_is_expired(w) || w->request->options.resumes)
                return 0;
        if (w->request->options.pauses)
                return NOTE(w, renew_notes, pauses, "only the first phase was requested", reterr);
        if (!NOTES(w, renew_notes).new_ca)
                return 0;

        outside = outside_hosts(w);
        if (outside) {
                why = format("the clients on %s need the new CA first", outside);
                return NOTE(w, renew_notes, pauses, why, reterr);
        }

        r = renewal_find_running(w, &why);
        if (r <= 0)
                return r;
        return NOTE(w, renew_notes, pauses, why, reterr);
}

static int trust_prove(Work *w, Error **reterr) {
        int r;

        r = on_hosts(w, is_member, describe_host, reterr);
        if (r < 0)
                return r;

        FOREACH_HOST (h, w, HOSTS_MEMBERS)
                if (lacks_trust(w, h))
                        return fail(reterr, -EUCLEAN, "%s: its trusted-ca-file does not have the new CA", h->address);
        return decide_pause(w, reterr);
}

static void trust_foresee(Work *w, StepForecast *f) {
        if (renewal_is_expired(w))
                return;
        if (w->request->options.resumes) {
                f->why = "a member is restarted only if its files have lost the new CA since the first phase";
                return;
        }

        f->restarts = CHANGES_MEMBERS;
        f->perhaps = true;
        f->why = "the members are restarted only if config_generator.sh creates a new CA: one at a time, the leader "
                 "last";
}

const Step step_renew_trust = {
        .name = "renew-trust",
        .title = "Making members and clients trust the new certificates as well",
        .changes = CHANGES_THIS_HOST | CHANGES_MEMBERS,
        .undoes = "every host gets its old files back, without a restart",
        .foresee = trust_foresee,
        .apply = trust_apply,
        .prove = trust_prove,
};
