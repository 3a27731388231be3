/* SPDX-License-Identifier: LGPL-2.1-or-later */

/* The second phase: the members get their new certificates, and then the clients. etcd reads its certificate and key at
 * each handshake, so no member is restarted for that, and open connections stay. */

#include "basic/error.h"
#include "basic/fs.h"
#include "deephaven/authorities.h"
#include "engine/hosts.h"
#include "engine/notes.h"
#include "engine/retry.h"
#include "engine/steps/gate.h"
#include "renew.h"

static int swap_check(Work *w, Error **reterr) {
        const char *pause = NOTES(w, renew_notes).pauses;

        if (!pause)
                return 1;

        return skip_step(reterr, pause);
}

static int swap_on_host(Work *w, Host *h, const char *phase, Error **reterr) {
        return host_renew(h->client, w->job, w->step->name, &(RenewRequest){ .phase = phase },
                          w->config->step_timeout_usec, reterr);
}

static int swap_member(Work *w, Host *h, Error **reterr) {
        return swap_on_host(w, h, "member", reterr);
}

static int swap_clients(Work *w, Host *h, Error **reterr) {
        return swap_on_host(w, h, "clients", reterr);
}

/* Returns the path of a file with the member's new certificate alone. Caller frees. */
static int write_new_certificate(const Work *w, const Host *h, char **ret, Error **reterr) {
        _cleanup_(pool_freep) Pool *pool = NULL;
        const TlsFacts *future = renewed_tls(w, h->address, &pool);
        _cleanup_free_ char *path = format("%s/renewed.pem", w->dir), *pem = NULL;
        _cleanup_certificates_ Certificates chain = {};
        int r;

        if (!future)
                return -EBADMSG;

        r = certificates_parse(future->client.chain, &chain, reterr);
        if (r < 0)
                return r;

        pem = certificates_format(&(Certificates){ chain.items, chain.n > 0 });

        r = write_file_durable(path, pem, strlen(pem), 0600, (uid_t) -1, (gid_t) -1);
        if (r < 0)
                return fail(reterr, r, "%s cannot be written: %s", path, strerror(-r));

        *ret = TAKE_PTR(path);
        return 0;
}

/* Connects with a client that trusts nothing but the new certificate. */
static int prove_served(Work *w, void *userdata, Error **reterr) {
        _cleanup_free_ char *trusted = NULL, *cert = NULL, *key = NULL;
        _cleanup_(etcd_client_freep) EtcdClient *client = NULL;
        _cleanup_(etcd_status_done) EtcdStatus status = {};
        const Host *h = userdata;
        int r;

        r = write_new_certificate(w, h, &trusted, reterr);
        if (r < 0)
                return r;

        r = client_credentials_find(DH_ROOT_CLIENT_DIR, &cert, &key, reterr);
        if (r < 0)
                return r;

        r = etcd_client_new(&(EtcdOptions){ .ca_file = trusted,
                                            .cert_file = w->config->etcd_cert_file ?: cert,
                                            .key_file = w->config->etcd_key_file ?: key,
                                            .cancel_fd = w->cancel_fd },
                            &client, reterr);
        if (r < 0)
                return r;

        /* Newer versions of etcd give their status only after a login, and say so after the handshake. */
        r = etcd_status(client, h->client_url, ETCD_TIMEOUT, &status, reterr);
        if (r == -EACCES || r == -EREMOTEIO)
                return 0;
        if (r < 0)
                return fail_prefix(reterr, r, "%s does not serve its new certificate", h->address);
        return 0;
}

static int swap_and_check(Work *w, Host *h, Error **reterr) {
        int r;

        r = swap_member(w, h, reterr);
        if (r < 0)
                return r;

        r = work_retry(w, &(Retry){ .timeout = HOST_UNREACHABLE_USEC, .interval = USEC_PER_SEC }, prove_served, h,
                       reterr);
        if (r < 0)
                return r;

        r = gate_pass(w, MOMENT_MAINTAINED, /* survey= */ 0, reterr);
        if (r < 0)
                return r;

        work_progress_of(w, h, &(Progress){}, "%s serves its new certificate, and its peers and clients accept it",
                         h->address);
        return 0;
}

static int members_apply(Work *w, Error **reterr) {
        if (renewal_is_expired(w))
                return on_hosts(w, is_member, swap_member, reterr);

        FOREACH_HOST (h, w, HOSTS_MEMBERS) {
                int r = swap_and_check(w, h, reterr);

                if (r < 0)
                        return r;
        }
        return 0;
}

static void swap_foresee(Work *w, StepForecast *f) {
        f->skipped = w->request->options.pauses && !w->request->options.resumes;
        if (f->skipped)
                f->why = "only the first phase was requested";
}

static void members_foresee(Work *w, StepForecast *f) {
        f->seconds = 2 * (unsigned) work_members(w);
        if (!renewal_is_expired(w))
                f->why = "the members switch one at a time, without a restart. After each one, all clients and peers "
                         "are tested. A process that is missing a new CA cannot reconnect until it is restarted";
        swap_foresee(w, f);
}

const Step step_renew_members = {
        .name = "renew-members",
        .title = "Giving the members their new certificates",
        .changes = CHANGES_MEMBERS,
        .undoes = "the members get their old certificates back",
        .foresee = members_foresee,
        .check = swap_check,
        .apply = members_apply,
};

static int clients_apply(Work *w, Error **reterr) {
        return on_hosts(w, NULL, swap_clients, reterr);
}

const Step step_renew_clients = {
        .name = "renew-clients",
        .title = "Giving new certificates to the clients that have one",
        .changes = CHANGES_THIS_HOST | CHANGES_MEMBERS,
        .undoes = "the clients get their old certificates back",
        .foresee = swap_foresee,
        .check = swap_check,
        .apply = clients_apply,
};

/* With expired certificates the trial has to do. The restart ends the connections that hold the quorum
 * and so cannot be undone. */
static int gate_apply(Work *w, Error **reterr) {
        return renewal_is_expired(w) ? 0 : gate_pass(w, MOMENT_MAINTAINED, /* survey= */ 0, reterr);
}

/* Only a host that has taken the job over lacks the log, and learns the decision from the hosts. */
static int gate_happened(Work *w, Error **reterr) {
        return w->roster.decided;
}

static void gate_foresee(Work *w, StepForecast *f) {
        f->why = renewal_is_expired(w)
                         ? "with expired certificates this is possible only after the restart; the point of no return"
                         : "the point of no return: later steps are retried, not rolled back";
}

const Step step_renew_gate = {
        .name = "renew-gate",
        .title = "Checking every client and every pair of members",
        .asks = CHANGES_THIS_HOST | CHANGES_MEMBERS,
        .foresee = gate_foresee,
        .point_of_no_return = true,
        .apply = gate_apply,
        .happened = gate_happened,
};
